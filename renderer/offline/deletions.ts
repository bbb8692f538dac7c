/** Matches deletions by other devices against this device's events. */
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import type { SignedEvent } from '../../node-core/contract/api/sync.ts'
import { compareHlc, type Hlc } from '../../node-core/contract/envelope.ts'
import { type NoteId, toBase32 } from '../../node-core/contract/ids.ts'
import { fromBase64url, toBase64url } from '../base64url.ts'
import type { ChainEvent, Intent } from './chain.ts'

/** Maps a deleted subject to the time before which its events are deleted too. */
export type Deletions = Map<string, Hlc>

const bytes = z.instanceof(Uint8Array)
const place = z.looseObject({ conversation: bytes, incarnation: z.int().default(0) })
const subjectSchema = z.looseObject({
  ...place.partial().shape,
  target: place.nullish(),
  note: bytes.optional(),
  tag: z.string().optional(),
  on: z.boolean().optional(),
})
/** A contribution's first element identifies its subject. */
const part = z.union([z.tuple([subjectSchema], z.unknown()).transform(([first]) => first), subjectSchema])
type EventSubject = z.output<typeof part>

/** The subjects of a part, broadest first. */
function subjectsOf({ conversation, incarnation = 0, target, note, tag }: EventSubject): string[] {
  const whole = target ?? (conversation && { conversation, incarnation })
  return [
    ...(whole ? [`conversation ${toBase32(whole.conversation)} ${whole.incarnation}`] : []),
    ...(note ? [`note ${toBase32(note)}`] : []),
    // Same tag normalization as the node.
    ...(tag !== undefined && target
      ? [`tag ${toBase64url(encode(target))} ${tag.normalize('NFC').toLowerCase().normalize('NFC')}`]
      : []),
  ]
}

/** Permanent deletion wins regardless of timestamps. */
const always: Hlc = [Number.MAX_SAFE_INTEGER, 0]

/** Records the conversations, notes and tags that a remote event removes. */
export function recordDeletions(ended: Deletions, type: string, time: Hlc, chunks: SignedEvent['chunks']): void {
  const deletes = type === 'library.conversation-deleted' || type === 'library.note-deleted'
  if (!deletes && type !== 'library.tagged') return
  for (const chunk of chunks) {
    const value = z.tuple([z.unknown(), part]).safeParse(chunk && decode(chunk)).data?.[1]
    const subject = value && subjectsOf(value).at(-1)
    if (subject !== undefined && (deletes || value?.on === false)) ended.set(subject, deletes ? always : time)
  }
}

const timed = z.looseObject({ time: z.tuple([z.int(), z.int()]) })
const parseSubjects = ({ parts }: Intent): EventSubject[] =>
  parts.map((one) => part.safeParse(decode(fromBase64url(one))).data).filter((value) => value !== undefined)

/** Whether the subject of an own event was deleted. */
export function isDeleted(event: ChainEvent, ended: Deletions): boolean {
  const { time } = timed.parse(decode(fromBase64url(event.envelope)))
  return parseSubjects(event)
    .flatMap(subjectsOf)
    .some((subject) => compareHlc(time, ended.get(subject) ?? [0, 0]) < 0)
}

/** The note that an own event writes. */
export const noteIn = (event: Intent): NoteId | undefined => {
  const [first] = parseSubjects(event)
  return first?.note && (toBase32(first.note) as NoteId)
}
