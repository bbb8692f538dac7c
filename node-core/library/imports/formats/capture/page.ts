/** Reads a conversation from a page's HTML or from copied text. Pages unmount old turns, so either may be incomplete. */

import { Parser } from 'htmlparser2'
import type { Role } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { htmlToMarkdown } from '../../../../text/html-to-markdown.ts'
import { labelsToConfirm } from '../../../../text/speaker-labels.ts'
import { fallbackTitle } from '../../titles.ts'
import { claudeCodeText } from '../claude-code/text-export.ts'
import { put } from '../message-builders.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { markdownLines } from '../shared/markdown-lines.ts'
import { copiedTurns } from '../transcript/copied.ts'
import { separateExported } from '../transcript/exporters.ts'
import { markdown, transcriptOf } from '../transcript/markdown.ts'
import { importFile, type Parsed, type Reader, readChatgpt } from './sites.ts'

/** `either`: the site marks messages but not their speakers, who then alternate. */
function speakerOf(tag: string, attributes: Readonly<Record<string, string>>): Role | 'either' | undefined {
  const marks = `${tag} ${attributes['data-testid'] ?? ''} ${attributes['class'] ?? ''}`.split(/\s+/)
  const has = (...names: string[]): boolean => names.some((name) => marks.includes(name))
  const role = attributes['data-message-author-role']
  if (role === 'user' || has('user-query', 'user-message')) return 'user'
  if (role === 'assistant' || has('message-content', 'assistant-message', 'font-claude-response', 'font-claude-message'))
    return 'assistant'
  return has('ds-message', 'message-bubble') ? 'either' : undefined
}

function scan(html: string): { turns: { role: Role; html: string }[]; title: string } {
  const turns: { role: Role; html: string }[] = []
  let open: { role: Role; depth: number; start: number } | undefined
  let [depth, title, inTitle] = [0, '', false]
  const parser = new Parser({
    onopentag(tag, attributes) {
      depth++
      inTitle = tag === 'title' && title === ''
      const speaker = open ? undefined : speakerOf(tag, attributes)
      const next = turns.at(-1)?.role === 'user' ? 'assistant' : 'user'
      if (speaker) open = { role: speaker === 'either' ? next : speaker, depth, start: parser.endIndex + 1 }
    },
    ontext(text) {
      if (inTitle) title += text
    },
    onclosetag() {
      inTitle = false
      if (open?.depth !== depth--) return
      if (open) turns.push({ role: open.role, html: html.slice(open.start, parser.startIndex) })
      open = undefined
    },
  })
  parser.end(html)
  return { turns, title: title.trim().slice(0, 200) }
}

function partial(turns: readonly { role: Role; text: string }[], url?: string, title?: string): Parsed | undefined {
  const messages = turns.filter(({ text }) => text !== '').map(({ role, text }) => buildMessage(role, [{ type: 'text', text }]))
  const conversation = linearConversation('transcript', messages, {
    // A site's front page shows a different conversation each time.
    key: url && URL.parse(url)?.pathname !== '/' ? `page:${url}` : undefined,
    title: title || undefined,
    extra: url ? { url } : undefined,
  })
  return conversation && { conversation, incomplete: true }
}

export const readPage: Reader = async ({ replies, url, title, shared }, context) => {
  const [html = ''] = replies
  const embedded = await readChatgpt({ site: 'chatgpt', replies, shared: true }, context)
  if (embedded) return embedded
  const page = scan(html)
  const turns = page.turns.map((turn) => ({ role: turn.role, text: htmlToMarkdown(turn.html).trim() }))
  // A share page without turns is the empty shell that the site fills by script.
  if (turns.length === 0 && !shared) turns.push({ role: 'user', text: htmlToMarkdown(html).trim() })
  return partial(turns, url, title ?? page.title)
}

export const readText: Reader = async (captured, context) => {
  const [text = ''] = captured.replies
  if (/^\s*<(?:!doctype html|html|!-- saved from)/i.test(text)) return await readPage({ ...captured, shared: true }, context)
  const whole = partial([{ role: 'user', text: text.trim() }])
  const labels = labelsToConfirm(text)
  const assistant = labels?.includes(captured.me ?? '') ? labels.find((label) => label !== captured.me) : undefined
  const conversation =
    captured.me && assistant
      ? transcriptOf(copiedTurns(markdownLines(text, { findsStray: true }), { user: captured.me, assistant }))
      : (
          (await importFile(claudeCodeText, 'pasted.txt', text, context)) ??
          (await importFile(markdown, 'pasted.md', text, context))
        )?.conversation
  if (!conversation)
    return whole && labels
      ? { ...whole, warning: importReason('labels-unknown', { first: labels[0], second: labels[1] }) }
      : whole
  if (assistant) separateExported(conversation, text)
  // The same text may be stored as one message. That becomes a branch, and keeps its notes.
  if (whole && (await context.find?.('transcript', whole.conversation.key))) {
    conversation.source = whole.conversation.source
    conversation.key = whole.conversation.key
    put(conversation, 'title', conversation.title ?? fallbackTitle(conversation, undefined))
  }
  return { conversation, incomplete: true }
}
