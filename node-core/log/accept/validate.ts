/** Validates a received event against the stored log. */
import { type ErrorCode, isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Transaction } from '../../ports/storage.ts'
import { isEventValid } from '../authority.ts'
import { advanceChain, checkNext, findPredecessor } from '../chain.ts'
import { limits } from '../encoding/envelope.ts'
import { eventsAt, loadDependencies, type StoredChains, segmentsOf } from './chains.ts'
import type { ReadyEvent } from './check.ts'

/** The result for one received event. No `code` means that it is stored. */
export interface Outcome {
  /** Absent if the envelope could not be parsed. */
  event?: { id: Uint8Array; device: Did; seq: number }
  code?: ErrorCode
  detail?: string
  /** True for a duplicate. */
  known?: boolean
  /** True if the event was rejected but stored as evidence of a fork. */
  kept?: boolean
}
/**
 * Which events the sender authored itself: one device's, all or none. Events after a revocation or fork are accepted only
 * when relayed by another device, whose own events may already depend on them. `revoked` is for the waiting mail of a revoked
 * device: it may add events that have no effect, but no branch of a fork, which could have effect below the cut.
 */
export type EventOrigin = Did | 'any' | 'none' | 'revoked'
/** Context shared by all steps of one `accept` call. */
export interface AcceptContext {
  account: number
  sealer: Sealer
  origin: EventOrigin
}

/** Whether an event may be stored now. */
export async function validateIncoming(
  tx: Transaction,
  { account, origin }: AcceptContext,
  stored: StoredChains,
  { signed, proof, parts: [first] }: ReadyEvent,
  now: number,
): Promise<Outcome & { forks?: boolean }> {
  const { envelope, id } = signed
  const { device, seq, prev } = envelope
  const event = { id, device, seq }
  const known = segmentsOf(stored, device)
  for (const there of await eventsAt(tx, account, known, seq))
    if (Buffer.compare(there.id, id) === 0) return { event, known: true }
  if (envelope.time[0] > now + limits.clockAheadMs && !hasEventAsLateAs(stored, envelope.time[0]))
    return { event, code: 'event-clock-ahead' }
  if (seq > known.reduce((most, one) => Math.max(most, one.seq), 0) + 1)
    return { event, code: 'event-missing-cause', detail: 'Earlier events are missing.' }
  await loadDependencies(tx, account, stored, envelope, first?.value)
  const { chains } = stored
  let forks = false
  try {
    const verified = proof.holds
    if (verified && prev && known.length > 0 && chains.events.get(prev.toHex()) === undefined)
      return { event, code: 'event-fork', detail: 'Its predecessor differs from the stored event.' }
    forks = verified && envelope.owner === stored.owner && findPredecessor(chains, envelope).forks
    const carried =
      origin === 'revoked'
        ? !forks && !chains.forked.has(device) && !isEventValid(chains.authority, event)
        : origin !== 'any' && origin !== device
    // Keep one event sent by the forked device itself: that is enough to prove the fork.
    const kept = forks && !carried && origin !== 'revoked' && !chains.forked.has(device) && isEventValid(chains.authority, event)
    const grant = checkNext(chains, signed, first?.value, { carried: carried || kept, verified })
    if (!forks) advanceChain(chains, signed, grant, first?.value)
    return { event, forks, ...(kept ? { code: 'event-fork', kept } : {}) }
  } catch (error) {
    if (!isVivimError(error)) throw error
    // A fork takes precedence over most other errors.
    const second = forks && !isVivimError(error, 'event-missing-cause', 'event-revoked')
    return { event, ...toRejection(error), ...(second ? { code: 'event-fork' } : {}) }
  }
}

/** Whether a stored event is at least this late. Devices that saw it cannot use an earlier timestamp. */
const hasEventAsLateAs = ({ devices }: StoredChains, time: number): boolean =>
  [...devices.values()].some(({ milliseconds }) => milliseconds >= time)

/** Maps an error to an outcome. Unexpected errors become `internal`, so the sender retries. */
export const toRejection = (error: unknown): Pick<Outcome, 'code' | 'detail'> =>
  isVivimError(error) ? { code: error.code, ...(error.detail ? { detail: error.detail } : {}) } : { code: 'internal' }
