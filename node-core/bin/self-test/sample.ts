/** The conversation that the self-test imports, as a Claude export. */
import { hash } from 'node:crypto'

export const SAMPLE_WORD = 'marmalade'
export const SAMPLE_ADDRESS = 'cook@example.org'
const MESSAGES = 40
const WORDS_PER_MESSAGE = 1000

/** Letters that compress badly, so that the share needs a package and many frames on the wire. */
const filler = (message: number): string =>
  Array.from({ length: WORDS_PER_MESSAGE }, (_, word) =>
    String.fromCharCode(
      ...hash('sha256', `${message} ${word}`, 'buffer')
        .subarray(0, 7)
        .map((byte) => 97 + (byte % 26)),
    ),
  ).join(' ')

export const SAMPLE_ENDING = filler(MESSAGES - 1).slice(-40)

export function sampleExport(): string {
  const created = '2026-01-01T00:00:00Z'
  const opening = `How do I make ${SAMPLE_WORD}? Write to ${SAMPLE_ADDRESS}.\n\n$$x^2$$\n\n\`\`\`js\nconst jars = 2\n\`\`\``
  const messages = Array.from({ length: MESSAGES }, (_, index) => ({
    uuid: `message-${index}`,
    sender: index % 2 === 0 ? 'human' : 'assistant',
    text: index === 0 ? opening : filler(index),
    created_at: created,
  }))
  return JSON.stringify([
    { uuid: 'self-test', name: 'Self-test', created_at: created, updated_at: created, chat_messages: messages },
  ])
}
