/** Handlers for `doctor`: verify the store, rebuild projections and fix timestamps. */

import type { OpenAccount } from '../../base/accounts.ts'
import { knownBlobs } from '../../base/files/index.ts'
import type { Writer } from '../../base/writer.ts'
import type { store } from '../../contract/api/store.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Callers, Handlers } from '../../contract/method.ts'
import { limits } from '../../log/encoding/envelope.ts'
import { verifyLog } from '../../log/verify.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Clock } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { createAsyncQueue } from '../../util/async-queue.ts'

export interface DoctorDeps {
  reader: Reader
  writer: Pick<Writer, 'check' | 'rebuild' | 'projections' | 'redate'>
  keysOf: KeysOf
  blobs: Blobs
  clock: Clock
  accounts(): readonly OpenAccount[]
  /** A cluster has more accounts than those that are open here. */
  isCluster?: boolean
  /** Rebuilds an account's outdated projections. */
  remake(account: number): Promise<void>
  /** Clears all caches. */
  forget(): void
}
/** Bytes between progress events. Each file also counts a fixed overhead. */
const PROGRESS_BYTES = 64 * 1024 * 1024
const FILE_OVERHEAD_BYTES = 1024 * 1024
type Steps = Pick<Handlers<typeof store>, 'doctor.verify' | 'doctor.rebuild' | 'doctor.redate'>

export function doctorHandlers(parts: DoctorDeps): Steps {
  const { reader, writer, keysOf, blobs, clock } = parts
  /** On a multi-account node, only local callers may run node-wide operations. */
  const only = (caller: Callers) => {
    if (caller !== 'local' && (parts.isCluster || parts.accounts().length > 1))
      throw new VivimError('forbidden', 'This node hosts several accounts, so only its operator can do this.')
  }
  return {
    async *'doctor.verify'(_, { caller, signal }) {
      only(caller)
      const started = clock.monotonic()
      const counts = { problems: 0, events: 0, chunks: 0, files: 0 }
      const problem = (where: string, what: string) => {
        counts.problems++
        return { event: 'problem' as const, data: { where, what } }
      }
      yield step('Database pages', 0, null)
      for (const what of await writer.check()) yield problem('store', what)
      for (const account of parts.accounts()) {
        const { sealer } = keysOf(account.id)
        const total = (await reader.get<{ n: number }>('SELECT count(*) AS n FROM event WHERE account = ?', [account.id]))?.n ?? 0
        const stage = 'Signatures, hashes and payloads'
        yield step(stage, 0, total)
        const found = yield* withProgress(
          (tell) => verifyLog(reader, account, sealer, signal, tell),
          (done) => step(stage, done, total),
        )
        counts.events += found.events
        counts.chunks += found.chunks
        for (const { event, code, detail } of found.problems) yield problem(event, `${code}: ${detail}`)
        const files = await knownBlobs(reader, account.id, keysOf(account.id))
        yield step('Files', 0, files.length)
        let unsaid = 0
        for (const [n, { id }] of files.entries()) {
          signal.throwIfAborted()
          const { bytes, fault } = await readAll(blobs, account, id, signal)
          if (fault) yield problem(id, fault)
          counts.files++
          unsaid += bytes + FILE_OVERHEAD_BYTES
          if (unsaid < PROGRESS_BYTES && n < files.length - 1) continue
          unsaid = 0
          yield step('Files', n + 1, files.length)
        }
      }
      yield { event: 'done' as const, data: { ...counts, seconds: (clock.monotonic() - started) / 1000 } }
    },
    async *'doctor.rebuild'({ projections }, { caller }) {
      only(caller)
      const started = clock.monotonic()
      const known = await writer.projections()
      const wanted = projections ?? known
      for (const name of wanted)
        if (!known.includes(name))
          throw new VivimError('bad-request', `There is no projection “${name}”. Available: ${known.join(', ')}.`)
      let events = 0
      for (const account of parts.accounts()) {
        const total =
          (await reader.get<{ n: number }>('SELECT max(position) AS n FROM event WHERE account = ?', [account.id]))?.n ?? 0
        for (const name of wanted) {
          yield step(`Rebuilding ${name}`, 0, total)
          await writer.rebuild(account.id, name, true)
          yield step(`Rebuilding ${name}`, total, total)
        }
        events += total
      }
      parts.forget()
      yield { event: 'done' as const, data: { events, seconds: (clock.monotonic() - started) / 1000 } }
    },
    async 'doctor.redate'(_, { caller }) {
      only(caller)
      let events = 0
      for (const { id } of parts.accounts()) {
        const redated = await writer.redate(id, clock.now() + 2 * limits.clockAheadMs)
        if (redated > 0) await parts.remake(id)
        events += redated
      }
      return { events }
    },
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

/** Reads a whole blob and returns its size and any fault. */
async function readAll(
  blobs: Blobs,
  account: OpenAccount,
  id: Parameters<Blobs['read']>[1],
  signal: AbortSignal,
): Promise<{ bytes: number; fault?: string }> {
  let bytes = 0
  try {
    for await (const piece of blobs.read(account.did, id, undefined, signal)) bytes += piece.length
    return { bytes }
  } catch (error) {
    if (!isVivimError(error, 'blob-not-found', 'seal-broken', 'storage-corrupt')) throw error
    return { bytes, fault: error.message }
  }
}
