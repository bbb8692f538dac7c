/** Builds the first event of a newly authorized device. */
import type { KeyObject } from 'node:crypto'
import type { Grant } from '../../contract/events.ts'
import { grantSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'
import { chunkOf, encodeValue } from '../../log/encoding/chunk.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { signEnvelope } from '../../log/encoding/envelope.ts'
import type { RandomBytes } from '../../ports/clock.ts'

/** The event has no dependencies, so a node that is behind can still accept it and let the device sign in. */
export function firstDeviceEvent(grant: Grant, key: KeyObject, random: RandomBytes): IncomingEvent {
  const chunk = chunkOf(encodeValue(grantSchema.parse(grant)), random)
  const { account: owner, device, notBefore } = grant as Grant & { account: Did; device: Did }
  const { bytes } = signEnvelope(
    { owner, device, seq: 1, prev: null, deps: [], time: [notBefore, 0], type: 'device.granted', chunks: [digestOf(chunk)] },
    key,
  )
  return { envelope: bytes, chunks: [chunk] }
}
