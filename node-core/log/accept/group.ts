/** Groups incoming events into short transactions. */
import type { Did } from '../../contract/ids.ts'
import { type IncomingEvent, prepareEvent, type ReadyEvent } from './check.ts'
import type { AcceptContext } from './validate.ts'

/** Size limits for one transaction. */
export interface BatchLimits {
  readonly events: number
  readonly bytes: number
}

/** Returns the next batch, with at least one event. Never splits a run that shares one signature. */
export function nextEventBatch(
  { account, sealer }: AcceptContext,
  incoming: readonly IncomingEvent[],
  from: number,
  most: BatchLimits,
): Attempt<ReadyEvent>[] {
  const group: Attempt<ReadyEvent>[] = []
  const open = new Set<Did>()
  let bytes = 0
  for (let at = from; at < incoming.length; at++) {
    const event = incoming[at] as IncomingEvent
    bytes += event.envelope.length + event.chunks.reduce((sum, chunk) => sum + (chunk?.length ?? 0), 0)
    if (group.length > 0 && open.size === 0 && (group.length >= most.events || bytes > most.bytes)) break
    const one = attempt(() => prepareEvent(account, event, sealer))
    group.push(one)
    if (!one.value) continue
    const { sig, envelope } = one.value.signed
    if (sig.length > 0) open.delete(envelope.device)
    else open.add(envelope.device)
  }
  return group
}

type Attempt<T> = { value: T; error?: undefined } | { value?: undefined; error: unknown }
function attempt<T>(work: () => T): Attempt<T> {
  try {
    return { value: work() }
  } catch (error) {
    return { error }
  }
}
