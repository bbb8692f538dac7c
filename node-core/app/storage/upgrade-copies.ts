/** Lists the copies of the database that upgrades have kept, and removes them when they expire. */

import { removeStore } from '../../adapters/storage-sqlite/files.ts'
import { listUpgradeCopies } from '../../adapters/storage-sqlite/upgrade-copies.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { upgradeCopies } from '../../contract/api/upgrade-copies.ts'
import { HOUR } from '../../contract/durations.ts'

/** Timers stand still while a computer sleeps, so one long timer could be days late. */
const CHECK_MS = HOUR

export async function createUpgradeCopies({
  clock,
  config,
  failed,
  host,
  scheduler,
}: ContextWith<'clock' | 'config' | 'failed' | 'host' | 'scheduler'>): Promise<Feature<typeof upgradeCopies>> {
  const tasks = scheduler.scope('removing the copy from an upgrade')
  const list = () => listUpgradeCopies(config.dataDirectory)

  async function removeExpired(): Promise<void> {
    const copies = await list()
    if (copies.length > 0) tasks.later('expire', CHECK_MS, removeExpired)
    for (const { path, expires } of copies) if (expires <= clock.now()) await removeStore(path)
  }
  await removeExpired().catch(failed('removing the copy from an upgrade'))

  return {
    stop: tasks.stop,
    handlers: {
      async 'upgrade-copies.list'(_, { caller, account, capabilities }) {
        const mayRemove = caller === 'local' || (account === host.first && capabilities.includes('admin'))
        const items = (await list()).map(({ created, expires, path, bytes }) => ({
          created,
          expires,
          ...(mayRemove && { file: { path, bytes } }),
        }))
        return { items, next: null }
      },
      async 'upgrade-copies.remove'() {
        const copies = await list()
        for (const { path } of copies) await removeStore(path)
        return { removed: copies.length }
      },
    },
  }
}
