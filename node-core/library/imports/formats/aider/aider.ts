/**
 * Imports `.aider.chat.history.md`. A heading starts each session. Prompts start with `####` and Aider's own output with
 * `>`; the rest is the model's.
 */

import type { Message, Role } from '../../../../contract/content.ts'
import { markdownLines } from '../../../../text/markdown-lines.ts'
import { repositoryOf } from '../../reading/beside.ts'
import { time } from '../fields.ts'
import type { Format } from '../format.ts'
import { projectAt } from '../message-builders.ts'
import { fileFormat } from '../shared/file-format.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { markdownText } from '../shared/markdown-lines.ts'

const sessionStart = /^# aider chat started at (.+)$/m

export const aider: Format = fileFormat({
  source: 'aider',
  endings: ['.md'],
  matches: (head) => sessionStart.test(head),
  async *read(file, context) {
    const pieces = ['', ...(await markdownText(file, context.signal)).split(sessionStart)]
    for (let at = 0; at < pieces.length; at += 2) {
      const messages = readSession(pieces[at + 1] ?? '')
      // A session with only startup output is not a conversation.
      if (messages.every(({ role }) => role === 'tool')) continue
      // Aider writes the computer's local time. The key reads it as UTC, so that it is the same in every time zone.
      const written = pieces[at]?.trim() ?? ''
      yield linearConversation('aider', messages, {
        created: time(Date.parse(written.replace(' ', 'T'))),
        project: projectAt(repositoryOf(file)),
        key: digestOf([time(written), messages.find(({ role }) => role !== 'tool')?.parts]),
      })
    }
  },
})

function readSession(markdown: string): Message[] {
  const turns: { role: Role; lines: string[] }[] = []
  // Aider ends its own lines with two spaces, which tells them from the model's headings and quotes unless an editor trimmed them.
  const marked = /^#### .* {2}$/m.test(markdown)
  for (const { line, fenced } of markdownLines(markdown)) {
    const prefix = (marked ? line.endsWith('  ') : !fenced) ? /^(?:####|>)(?: |$)/.exec(line)?.[0] : undefined
    const role = prefix === undefined ? 'assistant' : prefix.startsWith('>') ? 'tool' : 'user'
    const content = prefix ? line.slice(prefix.length).trimEnd() : line
    const last = turns.at(-1)
    if (last?.role === role || line.trim() === '') last?.lines.push(content)
    else turns.push({ role, lines: [content] })
  }
  return turns.map(({ role, lines }, at) =>
    buildMessage(role, [{ type: 'text', text: lines.join('\n').trim() }], { id: `turn-${at}` }),
  )
}
