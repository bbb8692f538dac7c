/** Writing the sample's conversations down without repeating what all of them have. */
import type { Conversation, Message, Part, Role } from '../../node-core/contract/content.ts'

/** One piece of a message: plain text, or a part. */
type Piece = string | Part
type SampleMessage = Omit<Message, 'time'>

const partOf = (piece: Piece): Part => (typeof piece === 'string' ? { type: 'text', text: piece.trim() } : piece)
const makeMessage = (role: Role, id: string, parent: string | null, pieces: readonly Piece[]): SampleMessage => ({
  id,
  parent,
  role,
  parts: pieces.map(partOf),
})
/** A user's message. `parent`: the message that it follows. */
export const ask = (id: string, parent: string | null, ...pieces: Piece[]): SampleMessage =>
  makeMessage('user', id, parent, pieces)
/** A model's answer. */
export const answer = (id: string, parent: string, ...pieces: Piece[]): SampleMessage =>
  makeMessage('assistant', id, parent, pieces)
/** A tool's result. */
export const tool = (id: string, parent: string, ...pieces: Piece[]): SampleMessage => makeMessage('tool', id, parent, pieces)

const minute = 60_000

/** A conversation of the sample; its messages are a minute or two apart. `startTime`: ISO, in UTC. */
export function talk(
  key: string,
  title: string,
  startTime: string,
  messages: readonly SampleMessage[],
  more: Partial<Conversation> = {},
) {
  const created = Date.parse(startTime)
  const timed = messages.map((message, index): Message => ({ ...message, time: created + index * 1.5 * minute }))
  return {
    source: 'vivim',
    key: `sample-${key}`,
    title,
    created,
    updated: timed.at(-1)?.time ?? created,
    project: { id: 'vivim-sample', name: 'Sample' },
    ...more,
    messages: timed,
  } satisfies Conversation
}
