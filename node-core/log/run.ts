/**
 * Verifies one signature per run of consecutive events (docs/reference/protocol.md, Events). Each event includes its predecessor's hash, so
 * the last signature authenticates the whole run. Unverified signatures are discarded.
 * Invariant: a device's last event in each {@link endOfPeriod period} keeps its signature, so a log truncated there is still
 * verifiable.
 */

import type { ReadyEvent } from './accept/check.ts'
import { limits, verifyEnvelopeAsync } from './encoding/envelope.ts'
import { isAuthority } from './stored-authority.ts'

/** The last millisecond of the epoch-aligned five-minute period containing a time. */
export const endOfPeriod = (milliseconds: number): number =>
  milliseconds - (milliseconds % limits.clockAheadMs) + limits.clockAheadMs - 1

/**
 * Sets each event's `proof`, using the thread pool. Checks the last signature of each run and steps back while it is
 * invalid. Authority events and each period's last event are always checked individually. `barred` events will not be
 * stored, so they authenticate no others.
 */
export async function verifyRuns(events: readonly ReadyEvent[], barred: ReadonlySet<ReadyEvent> = new Set()): Promise<void> {
  // Keyed by predecessor id, because the branches of a fork may be interleaved.
  const followers = new Map<string, ReadyEvent>()
  const backwards = events.toReversed()
  for (const event of backwards) {
    const { id, envelope } = event.signed
    const next = followers.get(id.toHex())
    if (envelope.prev && !barred.has(event)) followers.set(envelope.prev.toHex(), event)
    event.proof = { holds: false, own: false, next: next && continues(event, next) ? next : undefined }
  }
  let alone = events.filter((event) => barred.has(event) || needsOwnSignature(event))
  while (alone.length > 0) {
    await Promise.all(alone.map(verifyOne))
    for (const { proof } of backwards) if (!proof.own && proof.next) proof.holds = proof.next.proof.holds
    alone = events.filter(({ proof: { own, holds, next } }) => !own && !holds && next?.proof.own)
  }
}

function needsOwnSignature({ proof: { next }, signed: { envelope } }: ReadyEvent): boolean {
  return !next || isAuthority(envelope.type) || next.signed.envelope.time[0] > endOfPeriod(envelope.time[0])
}

async function verifyOne({ proof, signed }: ReadyEvent): Promise<void> {
  proof.own = true
  proof.holds = await verifyEnvelopeAsync(signed)
}

const continues = ({ signed: { envelope: before } }: ReadyEvent, { signed: { envelope } }: ReadyEvent): boolean =>
  envelope.device === before.device && envelope.seq === before.seq + 1

/** Whether every event belongs to a run, within the set, that ends in a checked signature. */
export const isCoveredBySignatures = (events: ReadonlySet<ReadyEvent>): boolean =>
  [...events].every(({ proof: { own, next } }) => own || (next !== undefined && events.has(next)))
