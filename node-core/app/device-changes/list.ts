/** Turns a revoked device's events into a list that a person can decide on. */
import type { ApiCall } from '../../assistants/host.ts'
import type { ContextWith } from '../../base/feature.ts'
import { type DeviceChange, describeChange, MAX_LISTED_CHANGES } from '../../contract/api/device-changes.ts'
import { isManagement } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { eventIdOf } from '../../log/encoding/cid.ts'
import type { StoredEvent } from '../../log/projection.ts'
import { readVoid } from '../../log/read.ts'
import { createDescriber, type Line } from './describe.ts'

/** Small, because import events are large. */
const PAGE = 16

/** A device's events that have no effect, oldest first. */
export async function* voidEventsOf(
  { reader, accountOf, keysOf }: ContextWith<'accountOf' | 'keysOf' | 'reader'>,
  account: Did,
  device: Did,
): AsyncIterable<StoredEvent> {
  const { id } = accountOf(account)
  for (let position = 0; ;) {
    const page = await readVoid(reader, id, keysOf(id).sealer, { device, position, limit: PAGE })
    yield* page
    if (page.length < PAGE) return
    position = page.at(-1)?.position ?? position
  }
}

/** An update of records is an event with the new versions, and one that erases the old ones. They are kept together or not at all. */
async function* updatesIn(events: AsyncIterable<StoredEvent>): AsyncIterable<StoredEvent[]> {
  let update: StoredEvent[] = []
  for await (const event of events) {
    if (update.length > 0 && !(event.type === 'social.erased' && update.at(-1)?.type === 'social.recorded')) {
      yield update
      update = []
    }
    update.push(event)
  }
  if (update.length > 0) yield update
}

const isSame = (a: Line, b: Line): boolean => a.kind === b.kind && a.subject === b.subject && a.group === b.group

/** Bookkeeping gets no line of its own: it belongs to the change before it. */
export async function listChanges(
  context: ContextWith<'accountOf' | 'keysOf' | 'reader' | 'records'>,
  call: ApiCall,
  account: Did,
  device: Did,
): Promise<{ changes: DeviceChange[]; more: boolean }> {
  const describe = createDescriber(context, call, account)
  const steps: { id: string; time: number; lines: Line[] }[] = []
  let listed = 0
  let more = false
  for await (const update of updatesIn(voidEventsOf(context, account, device))) {
    const [first, last] = [update[0], update.at(-1)] as [StoredEvent, StoredEvent]
    const lines = await describe(update)
    const step = steps.at(-1)
    if (step && lines.every((line) => step.lines.some((one) => isSame(one, line)))) {
      step.id = eventIdOf(last.id)
      for (const line of step.lines) line.count += lines.find((one) => isSame(one, line))?.count ?? 0
      continue
    }
    if (lines.length === 0 && isManagement(first.type)) continue
    more = listed >= MAX_LISTED_CHANGES
    if (more) break
    if (lines.length === 0) lines.push({ kind: 'other', subject: '', group: '', count: 0 })
    listed += lines.length
    steps.push({ id: eventIdOf(last.id), time: first.time[0], lines })
  }
  const changes = steps.flatMap(({ id, time, lines }) => lines.map((line) => ({ id, time, ...line, text: describeChange(line) })))
  return { changes, more }
}
