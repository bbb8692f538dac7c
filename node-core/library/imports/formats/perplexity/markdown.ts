/** Imports Perplexity's Markdown, where each question is a heading. */
import { markdownLines } from '../../../../text/markdown-lines.ts'
import type { Format } from '../format.ts'
import { fileFormat } from '../shared/file-format.ts'
import { linearConversation } from '../shared/linear.ts'
import { markdownText, plainLine } from '../shared/markdown-lines.ts'
import type { Turn } from '../transcript/copied.ts'
import { messageOf } from '../transcript/turns.ts'

const logo = /^<img [^>\n]{0,200}pplx-full-logo.*/m

export const perplexity: Format = fileFormat({
  source: 'perplexity',
  endings: ['.md'],
  matches: (head) => logo.test(head.slice(0, 2000)),
  async *read(file, context) {
    const sourceText = await markdownText(file, context.signal)
    const [preamble = '', ...body] = sourceText.split(logo)
    const turns: Turn[] = []
    let previous = '---'
    for (const { line, fenced } of markdownLines(body.join(''))) {
      // Answers have headings too. A question comes first or follows a rule.
      if (!fenced && previous === '---' && plainLine(line).startsWith('# '))
        turns.push(
          { role: 'user', lines: [line.startsWith('# ') ? line.slice(2) : plainLine(line).slice(2)] },
          { role: 'assistant', lines: [] },
        )
      else if (turns.length === 0 && line.trim()) turns.push({ role: 'assistant', lines: [line] })
      else if (!/^<div [^>]*>⁂<\/div>/.test(line)) turns.at(-1)?.lines.push(line)
      previous = line.trim() || previous
    }
    const conversation = linearConversation('perplexity', turns.map(messageOf), {
      extra: preamble.trim() ? { preamble } : undefined,
    })
    yield conversation && { type: 'conversation', ref: file.path, conversation, sourceText }
  },
})
