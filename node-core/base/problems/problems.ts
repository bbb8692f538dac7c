/**
 * The list of what needs the user's attention. A reported problem outlives the node, until a feature has evidence to clear it.
 * Invariant: no call fails. The disk may be full or the store damaged, so an entry that cannot be written stays in memory.
 */
import { attempt } from '../../contract/attempt.ts'
import type { Did } from '../../contract/ids.ts'
import { type ProblemKindName, problemKinds, type UserProblem } from '../../contract/problem-kinds.ts'
import type { Clock } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { createLock } from '../../util/lock.ts'
import { decodeStored, encodeStored } from '../../util/stored-value.ts'

export interface OpenProblem extends UserProblem {
  readonly since?: number | undefined
}
type Check = (account: Did) => Promise<readonly OpenProblem[]>

export interface Problems {
  /** Repeating a report writes nothing. */
  report(account: Did, problem: UserProblem): Promise<void>
  /** Without `subject`, clears every problem of the kind. */
  clear(account: Did, kind: ProblemKindName, subject?: string): Promise<void>
  /** Adds problems that follow from state which is stored elsewhere, and so need no clearing. `check` runs for each listing. */
  derive(check: Check): void
  /** Tells open windows to read the list again. Needed only when the state behind a derived problem changes. */
  changed(account: Did): void
  reported(account: Did): Promise<OpenProblem[]>
  /** The reported and the derived problems, most urgent first. */
  list(account: Did): Promise<OpenProblem[]>
}

interface ProblemsDeps {
  readonly reader: Reader
  readonly clock: Pick<Clock, 'now'>
  readonly keysOf: KeysOf
  accountOf(did: Did): { readonly id: number }
  write(queries: readonly Query[]): Promise<unknown>
  onClose(listener: (account: { readonly id: number }) => void): void
  changed(account: Did): void
  failed(task: string): (error: unknown) => void
}
/** By the row's name in hex. */
type Entries = Map<string, { problem: OpenProblem; isStored: boolean }>

const MAX_PER_KIND = 50
const urgency = Object.keys(problemKinds)
const placeOf = (account: number, name: string): string => `problem/${account}/${name}/sealed`

export function createProblems({ reader, clock, keysOf, accountOf, write, onClose, changed, failed }: ProblemsDeps): Problems {
  const accounts = new Map<number, Entries>()
  const checks: Check[] = []
  const exclusive = createLock()
  const log = failed('keeping the list of problems')
  onClose(({ id }) => accounts.delete(id))

  async function load(id: number): Promise<Entries> {
    const rows = await reader
      .all<{ name: Uint8Array; kind: ProblemKindName; since: number; sealed: Uint8Array }>(
        'SELECT name, kind, since, sealed FROM problem WHERE account = ? ORDER BY since',
        [id],
      )
      .catch(log)
    const entries: Entries = new Map()
    for (const { name, kind, since, sealed } of rows ?? []) {
      // A damaged row still says what kind of problem there is.
      const details = attempt(() => decodeStored<UserProblem>(keysOf(id).sealer.open(placeOf(id, name.toHex()), sealed)))
      if (urgency.includes(kind)) entries.set(name.toHex(), { problem: { ...details, kind, since }, isStored: true })
    }
    accounts.set(id, entries)
    return entries
  }

  const withEntries = <T>(account: Did, work: (entries: Entries, id: number) => Promise<T>): Promise<T | undefined> =>
    exclusive(async () => {
      const { id } = accountOf(account)
      return await work(accounts.get(id) ?? (await load(id)), id)
    }).catch((error: unknown) => void log(error))
  const nameOf = (id: number, kind: string, subject: string): string => keysOf(id).keyed('problem', `${kind}\0${subject}`).toHex()
  const namesOf = (entries: Entries, kind: string): string[] =>
    [...entries].filter(([, { problem }]) => problem.kind === kind).map(([name]) => name)
  const reported: Problems['reported'] = async (account) =>
    (await withEntries(account, async (entries) => [...entries.values()].map(({ problem }) => problem))) ?? []

  return {
    changed,
    reported,
    derive: (check) => void checks.push(check),
    report: (account, { kind, subject = '', cause = '' }) =>
      withEntries(account, async (entries, id) => {
        const name = nameOf(id, kind, subject)
        const before = entries.get(name)
        if (before ? before.isStored && before.problem.cause === cause : namesOf(entries, kind).length >= MAX_PER_KIND) return
        const since = before?.problem.since ?? clock.now()
        const entry = { problem: { kind, subject, cause, since }, isStored: false }
        entries.set(name, entry)
        changed(account)
        const sealed = keysOf(id).sealer.seal(placeOf(id, name), encodeStored({ subject, cause }))
        const sql = `INSERT INTO problem (account, name, kind, since, sealed) VALUES (?, ?, ?, ?, ?)
          ON CONFLICT (account, name) DO UPDATE SET sealed = excluded.sealed`
        await write([{ sql, parameters: [id, Buffer.from(name, 'hex'), kind, since, sealed] }])
        entry.isStored = true
      }),
    clear: (account, kind, subject) =>
      withEntries(account, async (entries, id) => {
        const names = namesOf(entries, kind).filter((name) => subject === undefined || name === nameOf(id, kind, subject))
        if (names.length === 0) return
        for (const name of names) entries.delete(name)
        changed(account)
        const sql = 'DELETE FROM problem WHERE account = ? AND name = ?'
        await write(names.map((name) => ({ sql, parameters: [id, Buffer.from(name, 'hex')] })))
      }),
    async list(account) {
      const found = await Promise.all([reported, ...checks].map((check) => check(account).catch(log)))
      return found.flatMap((some) => some ?? []).sort((a, b) => urgency.indexOf(a.kind) - urgency.indexOf(b.kind))
    },
  }
}
