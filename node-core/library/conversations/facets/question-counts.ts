/** The number of questions in each conversation. It is encrypted, so it is read on first use and then kept up to date. */
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { mapInSteps } from '../../../util/in-steps.ts'
import { createLocks } from '../../../util/lock.ts'
import { headOf, loadState, rowsAt, type StoredRow } from '../store/load.ts'
import { states } from '../store/tables.ts'
import { viewOf } from '../store/view.ts'

export interface QuestionCounts {
  /** Local ids of the conversations with this many questions, both ends included. Some may have been deleted. */
  asking(account: number, least?: number, most?: number): Promise<number[]>
  release(): void
}

const ROWS_PER_STEP = 200
const selectChanged = `SELECT id, version FROM conversation
  WHERE account = ? AND state = ${states.shown} AND document = 0 AND version > ?`

export function createQuestionCounts(reader: Reader, keysOf: KeysOf): QuestionCounts {
  const known = new Map<number, { version: number; counts: Map<number, number> }>()
  const inTurn = createLocks()

  async function questionsIn(account: number, row: StoredRow): Promise<number> {
    const stored = headOf(account, keysOf(account), row)?.questions
    if (stored !== undefined) return stored
    const state = await loadState(reader, account, keysOf(account), row)
    return state ? viewOf(state).questions : 0
  }

  return {
    asking: (account, least = 0, most = Number.POSITIVE_INFINITY) =>
      inTurn(account, async () => {
        const state = known.getOrInsertComputed(account, () => ({ version: -1, counts: new Map<number, number>() }))
        const changed = await reader.all<{ id: number; version: number }>(selectChanged, [account, state.version])
        await mapInSteps(changed, ROWS_PER_STEP, async (some) => {
          const locals = some.map(({ id }) => id)
          for (const row of await rowsAt(reader, account, locals)) state.counts.set(row.id, await questionsIn(account, row))
          return []
        })
        state.version = changed.reduce((last, { version }) => Math.max(last, version), state.version)
        return [...state.counts].flatMap(([local, count]) => (count >= least && count <= most ? local : []))
      }),
    release: () => known.clear(),
  }
}
