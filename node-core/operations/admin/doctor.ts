/** Handlers for `doctor`: verify the store, rebuild projections and fix timestamps. */

import type { AccountHost, OpenAccount } from '../../base/accounts.ts'
import { knownBlobs } from '../../base/files/index.ts'
import type { Writer } from '../../base/writer.ts'
import type { store } from '../../contract/api/store.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Callers, Handlers } from '../../contract/method.ts'
import { positionOfChunk } from '../../log/chunk-place.ts'
import { allDamage, heldBy, listQuery, openDamage, unlistQuery } from '../../log/damage/rows.ts'
import { limits } from '../../log/encoding/envelope.ts'
import { type Verification, verifyLog } from '../../log/verify.ts'
import type { Clock } from '../../ports/clock.ts'
import type { DatabaseWorker } from '../../ports/cluster.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { createAsyncQueue } from '../../util/async-queue.ts'
import { type DamageChecks, describeDamage } from '../damage/index.ts'

export interface DoctorDeps {
  reader: Reader
  writer: Pick<Writer, 'write' | 'rebuild' | 'projections' | 'redate'>
  keysOf: KeysOf
  damage: Pick<DamageChecks, 'checkFile' | 'checkPages' | 'inspect' | 'markChecked' | 'settle'>
  clock: Clock
  accounts(): readonly OpenAccount[]
  host: Pick<AccountHost, 'task'>
  /** A cluster has more accounts than those that are open here. */
  isCluster?: boolean
  workers?: { list(): Promise<DatabaseWorker[]> } | undefined
  /** Rebuilds an account's outdated projections. */
  remake(account: number): Promise<void>
  /** Clears all caches. */
  forget(): void
}
/** Bytes between progress events. Each file also counts a fixed overhead. */
const PROGRESS_BYTES = 64 * 1024 * 1024
const FILE_OVERHEAD_BYTES = 1024 * 1024
const unverifiedLog = { kind: 'log', pauses: 0 } as const
type Steps = Pick<Handlers<typeof store>, 'doctor.verify' | 'doctor.rebuild' | 'doctor.redate' | 'doctor.workers'>

type Step = ReturnType<typeof step>
interface Skipped {
  account: Did
  reason: string
}
/** What was done to one account. It may travel between the processes of a cluster. */
interface Result {
  events: number
  chunks?: number
  files?: number
  problems?: { where: string; what: string }[]
}

export function doctorHandlers(parts: DoctorDeps): Steps {
  const { reader, writer, keysOf, damage, clock } = parts
  /** On a multi-account node, only local callers may run node-wide operations. */
  const only = (caller: Callers) => {
    if (caller !== 'local' && (parts.isCluster || parts.accounts().length > 1))
      throw new VivimError('forbidden', 'This node hosts several accounts, so only its operator can do this.')
  }

  /** Defines work on every stored account. In a cluster, it runs in the process that holds the account. */
  function forEveryAccount<Input>(
    name: string,
    work: (account: OpenAccount, input: Input, signal: AbortSignal) => AsyncGenerator<Step, Result>,
  ) {
    const inHolder = parts.host.task(name, (account, input: Input) => finish(work(account, input, new AbortController().signal)))
    return async function* (input: Input, signal: AbortSignal) {
      const stored = await reader.all<{ did: Did }>('SELECT did FROM account ORDER BY id')
      const results: Result[] = []
      const skipped: Skipped[] = []
      for (const [done, { did }] of stored.entries()) {
        signal.throwIfAborted()
        const open = !parts.isCluster && parts.accounts().find((account) => account.did === did)
        if (!open) yield step('Accounts', done, stored.length)
        try {
          results.push(open ? yield* work(open, input, signal) : await inHolder(did, input))
        } catch (error) {
          if (open) throw error
          skipped.push({
            account: did,
            reason: isVivimError(error) ? error.message : 'The process that holds it did not answer.',
          })
        }
      }
      const sum = (field: 'events' | 'chunks' | 'files'): number =>
        results.reduce((total, result) => total + (result[field] ?? 0), 0)
      return { results, sum, summary: { events: sum('events'), ...(skipped.length > 0 && { skipped }) } }
    }
  }

  /** Returns the log's problems that no damaged part explains, and keeps them on the list of damage until the log verifies. */
  async function explain(account: OpenAccount, found: Verification['problems']): Promise<{ where: string; what: string }[]> {
    if (found.length > 0) await damage.inspect(account, { withSignatures: true })
    const parts = (await allDamage(reader, account.id)).filter(({ kind }) => kind === 'chunk' || kind === 'event')
    const positions = new Set(parts.map(({ kind, place }) => (kind === 'event' ? place : positionOfChunk(account.id, place))))
    // Without a grant or a tombstone, other events fail too.
    const others = parts.some(({ pauses }) => pauses) ? [] : found.filter(({ position }) => !positions.has(position))
    await writer.write([(others.length > 0 ? listQuery : unlistQuery)(account.id, unverifiedLog)])
    return others.map(({ event, code, detail }) => ({ where: event, what: `${code}: ${detail}` }))
  }

  const verify = forEveryAccount('doctor.verify', async function* (account, _: null, signal) {
    const { sealer } = keysOf(account.id)
    const total = (await reader.get<{ n: number }>('SELECT count(*) AS n FROM event WHERE account = ?', [account.id]))?.n ?? 0
    const stage = 'Signatures, hashes and payloads'
    yield step(stage, 0, total)
    const isRebuilt = await damage.inspect(account, {})
    const found = yield* withProgress(
      (tell) => verifyLog(reader, account, sealer, signal, tell),
      (done) => step(stage, done, total),
    )
    const problems = await explain(account, found.problems)
    if (isRebuilt) problems.push({ where: 'store', what: 'An index was damaged, and has been rebuilt.' })
    const files = await knownBlobs(reader, account.id, keysOf(account.id))
    yield step('Files', 0, files.length)
    let unsaid = 0
    for (const [n, { id }] of files.entries()) {
      signal.throwIfAborted()
      const { bytes, fault, isDamaged } = await damage.checkFile(account, id)
      if (fault && !isDamaged) problems.push({ where: id, what: fault })
      unsaid += bytes + FILE_OVERHEAD_BYTES
      if (unsaid < PROGRESS_BYTES && n < files.length - 1) continue
      unsaid = 0
      yield step('Files', n + 1, files.length)
    }
    await damage.settle(account)
    await damage.markChecked(account)
    for (const row of await openDamage(reader, account.id)) {
      const where = heldBy(account.id, keysOf(account.id), row).file ?? 'store'
      if (row.kind !== 'log')
        problems.push({ where, what: `Damaged: ${describeDamage(account.id, keysOf(account.id), row).text}` })
    }
    return { events: found.events, chunks: found.chunks, files: files.length, problems }
  })

  const rebuild = forEveryAccount('doctor.rebuild', async function* (account, projections: readonly string[]) {
    const { id } = account
    const events = (await reader.get<{ n: number }>('SELECT max(position) AS n FROM event WHERE account = ?', [id]))?.n ?? 0
    for (const name of projections) {
      yield step(`Rebuilding ${name}`, 0, events)
      await writer.rebuild(id, name, true)
      yield step(`Rebuilding ${name}`, events, events)
    }
    parts.forget()
    await damage.settle(account)
    return { events }
  })

  const redate = forEveryAccount('doctor.redate', async function* ({ id }, _: null) {
    yield step('Dates', 0, null)
    const events = await writer.redate(id, clock.now() + 2 * limits.clockAheadMs)
    if (events > 0) await parts.remake(id)
    return { events }
  })

  return {
    async *'doctor.verify'(_, { caller, signal }) {
      only(caller)
      const started = clock.monotonic()
      yield step('Database pages', 0, null)
      const damaged = await damage.checkPages()
      for (const what of damaged) yield { event: 'problem' as const, data: { where: 'store', what } }
      const { results, sum, summary } = yield* verify(null, signal)
      const problems = results.flatMap((result) => result.problems ?? [])
      for (const data of problems) yield { event: 'problem' as const, data }
      const counts = { problems: damaged.length + problems.length, chunks: sum('chunks'), files: sum('files') }
      yield { event: 'done' as const, data: { ...counts, ...summary, seconds: (clock.monotonic() - started) / 1000 } }
    },
    async *'doctor.rebuild'({ projections }, { caller, signal }) {
      only(caller)
      const started = clock.monotonic()
      const known = await writer.projections()
      const wanted = projections ?? known
      for (const name of wanted)
        if (!known.includes(name))
          throw new VivimError('bad-request', `There is no projection “${name}”. Available: ${known.join(', ')}.`)
      await damage.checkPages()
      const { summary } = yield* rebuild(wanted, signal)
      yield { event: 'done' as const, data: { ...summary, seconds: (clock.monotonic() - started) / 1000 } }
    },
    'doctor.workers': async () => ({ items: (await parts.workers?.list()) ?? [], next: null }),
    async 'doctor.redate'(_, { caller, signal }) {
      only(caller)
      return (await finish(redate(null, signal))).summary
    },
  }
}

/** Runs the steps without reporting their progress. */
async function finish<T>(steps: AsyncGenerator<Step, T>): Promise<T> {
  for (;;) {
    const next = await steps.next()
    if (next.done) return next.value
  }
}

const step = (stage: string, done: number, total: number | null) => ({ event: 'progress' as const, data: { stage, done, total } })

/** Yields the latest progress while `work` runs, then returns its result. */
async function* withProgress<T, E>(
  work: (tell: (done: number) => void) => Promise<T>,
  toEvent: (done: number) => E,
): AsyncGenerator<E, T> {
  const latest = createAsyncQueue<number>(1, 'drop-oldest')
  const result = work(latest.put)
  result.then(latest.end, latest.end)
  for await (const done of latest.read()) yield toEvent(done)
  return await result
}
