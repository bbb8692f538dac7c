/** A snippet is user-written text, stored as a conversation with one message. */

import type { snippets } from '../api/library/snippets.ts'
import type { PartOf } from '../events.ts'
import { fromBase32 } from '../ids.ts'
import type { Input } from '../method.ts'
import { titleFromText } from './title.ts'

/**
 * A conversation id is the first 16 bytes of this string's SHA-256. Including the owner keeps different users' ids
 * unrelated.
 */
export const conversationSeed = (owner: string, source: string, key: string): string =>
  `vivim/v1/conversation\0${owner}\0${source}\0${key}`
/** A message id is the first 8 bytes of this string's SHA-256. */
export const messageSeed = (id: string): string => `vivim/v1/message\0${id}`

/** A snippet's source, key prefix and message id. */
export const snippet = { source: 'vivim', beginning: 'snippet-', message: 'text' } as const

/**
 * Builds a snippet's event payload. `key` is 26 caller-chosen characters, `conversation` the id derived from it, and `time`
 * epoch milliseconds.
 */
export function snippetPart(
  conversation: Uint8Array,
  key: string,
  { text, title = titleFromText(text), folder, withSessions }: Omit<Input<(typeof snippets)['library.capture']>, 'tags' | 'key'>,
  time: number,
): PartOf<'library.conversations-imported'> {
  const { source, beginning, message } = snippet
  const parts = [{ type: 'text', text: text.toWellFormed() }]
  const origins = { ...(folder && { folders: [folder.toWellFormed()] }), ...(withSessions && { withSessions }) }
  return [
    { conversation, incarnation: 0, import: fromBase32(key), source, key: `${beginning}${key}`, updated: time },
    {
      fields: {
        ...(title === undefined ? {} : { title: title.toWellFormed() }),
        ...((folder || withSessions) && { origins }),
        created: time,
        updated: time,
      },
      messages: [{ id: message, parent: null, role: 'user', time, parts: parts }],
      orders: [0],
    },
  ]
}
