/** Real-time editing of a note across a user's devices. */
import { z } from 'zod'
import { updateLimits } from '../../../text/yjs-update.ts'
import { defineMethods } from '../../method.ts'
import { count, noteId, nothing } from '../fields.ts'

const base64url = /^[A-Za-z0-9_-]*$/
const update = z
  .string()
  .regex(base64url)
  .max(Math.ceil((updateLimits.bytes * 4) / 3))
  .describe('An update of the document, in Yjs’s format (version 1), base64url.')
const vector = z.string().regex(base64url).describe('A state vector of Yjs, base64url.')
const peer = z
  .string()
  .regex(/^[A-Za-z0-9_-]{22}$/)
  .describe('A subscriber id from the “opened” event.')
const place = z.string().regex(base64url).min(1).max(80).describe('A relative position of Yjs, base64url.')
const caret = z.object({ anchor: place, head: place }).nullable()
const seen = z.object({ peer, name: z.string().nullable().describe('The subscriber’s session name.'), caret })
const event = <Name extends string, Data extends z.ZodType>(name: Name, data: Data) => z.object({ event: z.literal(name), data })

/**
 * Client messages on the `note` channel. `follow` yields the events of `notes.follow`, each tagged with its `note`. Other
 * messages with an `id` get an empty acknowledgement. A replicating node follows with its state `vector`, logs its own
 * changes, and relays its clients' carets with `see` and `lose`.
 */
export const noteMessage = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('follow'), note: noteId, vector: vector.optional() }),
  z.strictObject({ do: z.literal('leave'), note: noteId }),
  z.strictObject({ do: z.literal('change'), note: noteId, update: update.optional(), save: z.boolean().optional() }),
  z.strictObject({ do: z.literal('point'), note: noteId, caret }),
  z.strictObject({ do: z.literal('see'), note: noteId, seen }),
  z.strictObject({ do: z.literal('lose'), note: noteId, peer }),
])

/** A placeholder peer id, used by offline devices and rejected by the node. */
export const OFFLINE_PEER = 'A'.repeat(22)

export const liveNotes = defineMethods({
  'notes.follow': {
    http: 'GET /api/v1/notes/{note}/live',
    summary:
      'Subscribes to a note. “changed” events before “opened” carry its current state. Later events carry others’ edits ' +
      'and carets.',
    kind: 'events',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ note: noteId }),
    output: z.discriminatedUnion('event', [
      event('changed', z.object({ update })),
      event(
        'opened',
        z.object({
          peer: peer.describe('Names this stream, for “notes.change” and “notes.point”.'),
          vector: vector.describe('The node’s state vector. Send any updates that it lacks.'),
          others: z.array(seen),
        }),
      ),
      event('saved', z.object({ count: count.describe('The number of this stream’s changes that are saved.') })),
      event('unsaved', z.object({ code: z.string().describe('Why saving failed. The node will retry.') })),
      event('seen', seen),
      event('left', z.object({ peer })),
      event('deleted', z.object({})),
    ]),
    errors: ['not-found'],
  },
  'notes.change': {
    http: 'POST /api/v1/notes/{note}/changes',
    summary: 'Applies and broadcasts an update. It is saved after a short pause, or before the response if `save` is set.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ note: noteId, peer, update: update.optional(), save: z.boolean().optional() }),
    output: nothing,
    errors: ['not-found', 'conflict', 'storage-full', 'quota-exceeded'],
  },
  'notes.point': {
    http: 'POST /api/v1/notes/{note}/caret',
    summary: 'Shares the caller’s caret position; null clears it.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ note: noteId, peer, caret }),
    output: nothing,
    errors: ['not-found'],
  },
})
