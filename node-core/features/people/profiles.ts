/** Who other people are, and whether the account hides them. Notifications and the people feature both build on this. */
import { LRUCache } from 'lru-cache'
import type { Did } from '../../contract/ids.ts'
import type { FeatureContext } from '../feature.ts'
import type { Collection } from '../records/index.ts'
import { blocked, muted } from './collections.ts'
import { createDirectory, type DirectoryDeps } from './directory.ts'

export type Profiles = ReturnType<typeof createProfiles>

export function createProfiles(context: FeatureContext, deps: DirectoryDeps) {
  const { start, stop, ...directory } = createDirectory(context, deps)

  // Every received message asks about its sender. An answer holds until the next commit to a log.
  const answers = new LRUCache<string, { commit: number; found: boolean }>({ max: 2000 })
  let commits = 0
  context.onCommit(() => commits++)
  async function has(account: Did, collection: Collection<unknown>, id: string): Promise<boolean> {
    const key = `${account} ${collection.name} ${id}`
    const commit = commits
    const known = answers.get(key)
    if (known?.commit === commit) return known.found
    const found = (await context.records(account).get(collection, id)) !== undefined
    answers.set(key, { commit, found })
    return found
  }

  return {
    directory,
    has,
    start,
    stop,
    person: directory.person,
    isHidden: async (account: Did, id: string) => (await has(account, muted, id)) || (await has(account, blocked, id)),
  }
}
