/**
 * Applies deletions to this device's stored events (docs/reference/protocol.md, Sync). Content is erased. Signed envelopes remain, so the
 * chain can be resent to a node that lost it.
 */
import { notes } from '../../node-core/contract/api/library/notes.ts'
import type { SignedEvent } from '../../node-core/contract/api/sync.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Call } from '../client.ts'
import type { ChainEvent, Signer } from './chain.ts'
import { type Deletions, isDeleted, noteIn, recordDeletions } from './deletions.ts'
import { readEvent } from './incoming.ts'
import type { Outbox } from './outbox.ts'

export interface EraseDeps {
  readonly call: Call
  readonly outbox: Outbox
  readonly signer: Signer
  readonly signal: AbortSignal
}

/** Erases own events that `events` delete, or whose parts the node has dropped. Throws the node's errors. */
export async function eraseDeleted(parts: EraseDeps, events: readonly SignedEvent[]): Promise<void> {
  const { outbox, signer } = parts
  const ended: Deletions = new Map()
  const gone = new Set<number>()
  for (const event of events) {
    const { device, seq, type, time } = readEvent(event)
    if (device !== signer.did) recordDeletions(ended, type, time, event.chunks)
    else if (event.chunks.includes(null)) {
      const own = await outbox.at(seq)
      if (own && !(await noteStillExists(parts, own))) gone.add(seq)
    }
  }
  if (ended.size + gone.size > 0) await outbox.erase((event) => gone.has(event.seq) || isDeleted(event, ended))
}

/** The node also drops note parts that another event duplicates. Keep those, in case it loses that event. */
async function noteStillExists({ call, signal }: EraseDeps, event: ChainEvent): Promise<boolean> {
  const note = noteIn(event)
  if (!note) return false
  try {
    await call(notes['notes.get'], { note }, signal)
    return true
  } catch (error) {
    if (isVivimError(error, 'not-found')) return false
    throw error
  }
}
