/** Removes credentials from whole messages. Their parts keep their number and order. */
import { partsWithTexts, textsOfParts } from '../../contract/library/part-texts.ts'
import { type Position, positionsByGroup, withoutPositions } from '../../text/found-credentials.ts'
import { bareSecretsIn, type Messages } from './bare-secrets.ts'
import { findCredentials } from './credentials.ts'

/**
 * The messages are read together, so a password also goes where it recurs without its label.
 * They are not read if `stored` has the positions for each of them.
 */
export async function messagesWithoutCredentials<Message extends Messages[number]>(
  messages: readonly Message[],
  stored?: (message: Message) => Position[] | undefined,
): Promise<Message[]> {
  const texts = messages.map(({ parts }) => textsOfParts(parts))
  const known = messages.map((message) => stored?.(message))
  const positions = known.includes(undefined)
    ? positionsByGroup(texts, (await findCredentials(texts.flat(), bareSecretsIn(messages))).positions)
    : known
  return messages.map((message, at) => ({
    ...message,
    parts: partsWithTexts(message.parts, withoutPositions(texts[at] ?? [], positions[at] ?? [])),
  }))
}
