/** Who other people are, and whether the account hides them. Notifications and the people feature both build on this. */

import type { ContextWith } from '../../base/feature.ts'
import type { Collection } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import { blocked, muted } from './collections.ts'
import { createDirectory, type DirectoryDeps } from './directory.ts'
import type { HandlesContext } from './handles.ts'

export type Profiles = ReturnType<typeof createProfiles>

export function createProfiles(
  context: ContextWith<'after' | 'clock' | 'config' | 'failed' | 'pubsub' | 'random' | 'records' | 'sharedRows' | 'storage'> &
    HandlesContext,
  deps: DirectoryDeps,
) {
  const { start, stop, ...directory } = createDirectory(context, deps)

  // Every received message asks about its sender.
  async function has(account: Did, collection: Collection<unknown>, id: string): Promise<boolean> {
    const records = context.records(account)
    return await records.cached([collection], `has ${id}`, async () => (await records.get(collection, id)) !== undefined)
  }

  return {
    directory,
    has,
    start,
    stop,
    person: directory.person,
    isBlocked: (account: Did, id: string) => has(account, blocked, id),
    isHidden: async (account: Did, id: string) => (await has(account, muted, id)) || (await has(account, blocked, id)),
  }
}
