/** The account's latest restore, and which steps of its recovery are done. */
import type { ContextWith } from '../../base/feature.ts'
import { LATEST_ANSWER_MS } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { MAX_HOLD_MS } from './list-state.ts'
import type { Recovery } from './types.ts'

/** `restoredLinkStates.held`, which a later feature defines. */
const HELD = 3

interface Restore {
  /** When the backup was made, or 0 after recovery from the phrase alone. */
  backup: number
  /** The first start after the restore. */
  started: number | null
  /** The groups that are no longer held, and the recovery steps that are done. */
  done: Set<string>
}

export function createRestores(context: ContextWith<'clock' | 'storage'>) {
  const { reader, writer, clock } = context
  const restores = new Map<Did, Restore>()
  const exclusive = createLocks()
  const sealerOf = (account: Did) => context.keysOf(context.accountOf(account).id).sealer
  const ageOf = (account: Did): number => clock.now() - (restores.get(account)?.started ?? Infinity)
  const recent = (account: Did): Restore | undefined => (ageOf(account) < LATEST_ANSWER_MS ? restores.get(account) : undefined)

  const recovery: Recovery = {
    restoredFrom: (account) => recent(account)?.backup,
    startedAt: (account) => recent(account)?.started ?? null,
    isJustRestored: (account) => restores.has(account) && ageOf(account) < MAX_HOLD_MS,
    needsRecovery: (account, step) => recent(account)?.done.has(step) === false,
    async markRecovered(account, ...steps) {
      const restore = recent(account)
      if (!restore || steps.length === 0) return
      for (const step of steps) restore.done.add(step)
      await exclusive(account, async () => {
        const sealed = sealerOf(account).seal(`restored/${account}`, Buffer.from(JSON.stringify([...restore.done])))
        const sql = 'UPDATE restored SET started = ?, sealed = ? WHERE account = ?'
        await writer.execute([{ sql, parameters: [restore.started, new Uint8Array(sealed), context.accountOf(account).id] }])
      })
    },
  }

  return {
    recovery,
    close: (account: Did): void => void restores.delete(account),
    async heldBackup(account: Did): Promise<number | undefined> {
      if (!restores.has(account)) return undefined
      const sql = `SELECT backup FROM restored WHERE account = ? AND backup > 0 AND links = ${HELD}`
      return (await reader.get<Pick<Restore, 'backup'>>(sql, [context.accountOf(account).id]))?.backup
    },
    async load(account: Did): Promise<void> {
      const row = await reader.get<Pick<Restore, 'backup' | 'started'> & { sealed: Uint8Array | null }>(
        'SELECT backup, started, sealed FROM restored WHERE account = ?',
        [context.accountOf(account).id],
      )
      const done = row?.sealed && Buffer.from(sealerOf(account).open(`restored/${account}`, row.sealed)).toString()
      if (row) restores.set(account, { backup: row.backup, started: row.started, done: new Set(JSON.parse(done ?? '[]')) })
    },
    /** For a store that turns out to be an earlier copy while the node runs. */
    async restart(account: Did, backup: number): Promise<void> {
      const started = clock.now()
      restores.set(account, { backup, started, done: new Set() })
      // Its shares wait until the user has checked them, as after a restore.
      const sql = `INSERT INTO restored (account, backup, started, links) VALUES (?, ?, ?, ${HELD})
        ON CONFLICT (account) DO UPDATE SET backup = excluded.backup, started = excluded.started, sealed = NULL, links = ${HELD}`
      await exclusive(account, () => writer.execute([{ sql, parameters: [context.accountOf(account).id, backup, started] }]))
    },
    /** Notes the first start after a restore. */
    async begin(account: Did): Promise<void> {
      const restore = restores.get(account)
      if (restore?.started !== null) return
      restore.started = clock.now()
      await recovery.markRecovered(account, 'started')
    },
  }
}
