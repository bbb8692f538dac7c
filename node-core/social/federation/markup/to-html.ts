/** Renders Markdown for other servers and feed readers. The result is sanitized after rendering, and loads nothing. */

import { micromark } from 'micromark'
import { gfmHtml } from 'micromark-extension-gfm'
import sanitize from 'sanitize-html'
import { splitText, type TextPiece } from '../../../contract/social/post-text.ts'
import { standInLikeLink } from '../../../contract/social/stand-ins.ts'
import { linksBeforeText, targetOf } from '../../../text/links.ts'
import { spansIn } from '../../../text/markdown-spans.ts'
import { markdownSyntax } from '../../../text/markdown-syntax.ts'
import { Markup, markup } from './html.ts'

const syntax = { extensions: markdownSyntax, htmlExtensions: [gfmHtml()] }
const policy: sanitize.IOptions = {
  allowedTags: 'p br hr a pre code blockquote ul ol li strong em del h3 table thead tbody tr th td sup span'.split(' '),
  allowedAttributes: { a: ['href', 'rel'], ol: ['start'] },
  allowedClasses: { code: ['language-*'] },
  transformTags: {
    ...Object.fromEntries(['h1', 'h2', 'h4', 'h5', 'h6'].map((name) => [name, 'h3'])),
    a: (_name, { href = '' }) =>
      /^(?:https?:\/\/|mailto:)/i.test(href)
        ? { tagName: 'a', attribs: { href, rel: 'nofollow noopener noreferrer ugc' } }
        : { tagName: 'span', attribs: {} },
    img: (_name, { alt = '' }) => ({ tagName: 'span', attribs: {}, text: alt }),
    input: (_name, attributes) => ({ tagName: 'span', attribs: {}, text: 'checked' in attributes ? '☑' : '☐' }),
  },
}
const MAX_DELIMITERS = 1500

/** Writes out the links whose end the parser would not find, and escapes the stand-ins that it would take for links. */
function withExplicitLinks(markdown: string): string {
  const prose = markdown.replace(/(```|~~~)[\s\S]*?(?:\1|$)|`[^`\n]*`|\n\n {4}.*/g, (code) => '`'.repeat(code.length))
  const links = linksBeforeText(prose)
    .filter(({ start }) => markdown[start - 1] !== '[')
    .map(({ start, end }) => ({ start, end, text: `<${targetOf(markdown.slice(start, end))}>` }))
  const escapes = [...prose.matchAll(standInLikeLink)].map(({ index }) => ({ start: index, end: index, text: '\\' }))
  let [written, from] = ['', 0]
  for (const { start, end, text } of [...links, ...escapes].sort((a, b) => a.start - b.start)) {
    if (start < from) continue
    written += markdown.slice(from, start) + text
    from = end
  }
  return written + markdown.slice(from)
}

/**
 * Markdown parsing is superlinear in the number of delimiters, so text with more than `MAX_DELIMITERS` of them outside code
 * blocks is shown as written.
 */
export function markdownToHtml(markdown: string): Markup {
  const prose = markdown.replace(/^```\w*\n[^`]*\n```$/gm, '')
  if ((prose.match(/[*_~[\]>]|[-+][ \t]|\d[.)][ \t]/g)?.length ?? 0) > MAX_DELIMITERS) return markup`<pre>${markdown}</pre>`
  // Formulas are shown as their source, which Markdown would otherwise take apart.
  let [source, from] = ['', 0]
  for (const { kind, start, end, content } of spansIn(markdown)) {
    if (kind === 'code' || content.includes('`')) continue
    source += `${markdown.slice(from, start)}\`${content.replace(/\s+/g, ' ').trim()}\``
    from = end
  }
  source += markdown.slice(from)
  const html = sanitize(micromark(withExplicitLinks(source), syntax), policy)
  return new Markup(html.replace(/<p>[\s\S]*?<\/p>/g, (paragraph) => paragraph.replace(/(?:<br \/>)?\n/g, '<br />')))
}

/** Most Fediverse servers drop tables but keep preformatted text. */
export const withoutTables = ({ text }: Markup): Markup =>
  new Markup(
    text.replace(/<table>[\s\S]*?<\/table>/g, (table) => {
      const rows = table
        .replaceAll('\n', '')
        .replace(/<\/t[dh]><t[dh]>/g, ' | ')
        .replaceAll('</tr>', '\n')
      return `<pre><code>${rows.replace(/<[^>]*>/g, '').trimEnd()}</code></pre>`
    }),
  )

/** Links each `#tag` and `@user@host` outside code and other links for which `urlOf` returns a URL. */
export function renderComment(markdown: string, urlOf: (name: string) => string | undefined): Markup {
  // An entity keeps `user@host` from becoming an e-mail link.
  const source = markdown.replace(/```[\s\S]*?(?:```|$)|`[^`\n]*`|(?<![\w/])([@＠][\w.-]{1,64})@/g, (all, user?: string) =>
    user ? `${user}&#64;` : all,
  )
  const link = ({ kind, text: name }: TextPiece): string => {
    const isName = kind === 'tag' || (kind === 'mention' && name.includes('@', 1))
    const url = isName && urlOf((kind === 'tag' ? '#' : '@') + name.slice(1))
    if (!url) return name
    return kind === 'tag'
      ? markup`<a href="${url}" class="mention hashtag" rel="tag">${name}</a>`.text
      : markup`<span class="h-card"><a href="${url}" class="u-url mention">${name}</a></span>`.text
  }
  const pieces = markdownToHtml(source).text.split(/(<a [\s\S]*?<\/a>|<code[\s\S]*?<\/code>|<[^>]*>)/)
  return new Markup(pieces.map((piece, index) => (index % 2 ? piece : splitText(piece).map(link).join(''))).join(''))
}

/** The distinct hashtags and mentions of a comment, each with its `#` or `@`. */
export function namesIn(markdown: string): string[] {
  const names = new Set<string>()
  if (/[#＃@]/.test(markdown)) renderComment(markdown, (name) => void names.add(name))
  return [...names]
}
