/** Renders message parts as readable Markdown. The JSON export is the lossless form. Pure. */
import type { Attachment, Json, Part } from '../../contract/content.ts'
import { describeDoubt } from '../../contract/library/document-doubt.ts'
import { documentLanguage } from '../../contract/library/document-language.ts'
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import { sourceList, withSourceLinks } from '../../contract/library/source-links.ts'
import { citationsOf } from '../conversations/index.ts'

/** Relative path to an attachment's file, or undefined if it is unavailable. */
export type LinkOf = (attachment: Attachment) => string | undefined

/**
 * Renders one part without surrounding line breaks. `folded` means it is inside a `<details>` element that it must not
 * close.
 */
export function partMarkdown(part: Part, linkOf: LinkOf, folded = false): string {
  switch (part.type) {
    case 'text':
      return withSources(part, (text) => (folded ? escapeDetails(text) : closeOpenFence(text).trim()))
    case 'reasoning':
      return details(part.summary ?? 'Reasoning', escapeDetails(part.text))
    case 'code':
      return fenced(part.text, part.language)
    case 'tool-call':
      return details(`Tool call: ${part.name}`, fenced(typeof part.input === 'string' ? part.input : pretty(part.input), 'json'))
    case 'tool-result':
      return details(`${part.error ? 'Tool error' : 'Tool result'}${part.name ? `: ${part.name}` : ''}`, fenced(part.text, ''))
    case 'artifact': {
      const language = documentLanguage(part.kind, part.language)
      const body = withSources(part, (text) => fenced(text, language), language === 'markdown')
      const doubt = part.doubt ? `; ${describeDoubt(part.doubt)}` : ''
      return `**Artifact: ${inline(part.title ?? part.id)}** (${inline(part.kind)}${doubt})\n\n${body}`
    }
    case 'quote':
      return quoted(folded ? escapeDetails(part.text) : closeOpenFence(part.text).trim(), part.title, part.url)
    case 'attachment':
      return attached(part, linkOf)
    case 'unknown':
      return details(`Unsupported content: ${part.kind}`, fenced(pretty(part.raw), 'json'))
  }
}

/** Numbers each cited passage, and lists the sources after the text. The export is the user's own, so private sources are named too. */
function withSources(
  part: { text: string; citations?: readonly Json[] },
  write: (text: string) => string,
  isMarkdown = true,
): string {
  const citations = citationsOf(part.text, part.citations)
  const text = isMarkdown ? withoutMarkers(withSourceLinks(part.text, citations, () => true).text) : part.text
  return citations.length > 0 ? `${write(text)}\n\n*Sources*\n\n${sourceList(citations)}` : write(text)
}

function attached(part: Attachment, linkOf: LinkOf): string {
  const name = inline(part.name)
  const link = linkOf(part)
  const line = link ? `${part.kind === 'image' ? '!' : ''}[${name}](${encodeURI(link)})` : `*${name} (file unavailable)*`
  return part.text ? `${line}\n\n${details('File contents', fenced(part.text, ''))}` : line
}

function quoted(text: string, title: string | undefined, url: string | undefined): string {
  const body = text.replace(/^/gm, '> ')
  if (!url) return title ? `${body}\n>\n> — ${inline(title)}` : body
  return `${body}\n>\n> — [${inline(title ?? url)}](<${url.replace(/[<>\n\r]/g, (bad) => encodeURIComponent(bad))}>)`
}

/** A collapsed section. */
export const details = (summary: string, body: string): string =>
  `<details>\n<summary>${escapeHtml(oneLine(summary))}</summary>\n\n${body}\n\n</details>`

/** Escapes text so that it cannot close its enclosing `<details>`. */
const escapeDetails = (text: string): string =>
  closeOpenFence(text)
    .trim()
    .replace(/<(?=\/?details)/gi, '&lt;')

/** A code block whose fence is longer than any backtick run in `text`. */
export function fenced(text: string, language: string): string {
  const longest = (text.match(/`{3,}/g) ?? []).reduce((most, run) => Math.max(most, run.length), 2)
  const fence = '`'.repeat(longest + 1)
  return `${fence}${/^[\w+#.-]{1,40}$/.test(language) ? language : ''}\n${text}${text.endsWith('\n') || text === '' ? '' : '\n'}${fence}`
}

/** Closes an unterminated code fence so that it does not swallow the following text. */
export function closeOpenFence(text: string): string {
  let open: string | undefined
  for (const [, fence, rest] of text.matchAll(/^ {0,3}(`{3,}|~{3,})(.*)$/gm)) {
    if (fence === undefined) continue
    if (open === undefined) open = fence.startsWith('`') && rest?.includes('`') ? undefined : fence
    else if (fence[0] === open[0] && fence.length >= open.length && rest?.trim() === '') open = undefined
  }
  return open === undefined ? text : `${text}${text.endsWith('\n') ? '' : '\n'}${open}`
}

/** Escapes text for use within one Markdown line. */
export const inline = (text: string): string => oneLine(text).replace(/[\\`*_[\]<>#|~$]|&(?=#?\w+;)/g, '\\$&')

const oneLine = (text: string): string => text.replace(/\s+/g, ' ').trim().slice(0, 500)
const escapeHtml = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
const pretty = (value: Json): string => JSON.stringify(value, undefined, 2)
