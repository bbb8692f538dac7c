/** Renders the shared components to HTML that works without script. Slow, so only the render thread calls it. */

import { Fragment, createElement as h, type ReactNode, Suspense } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import { IntlProvider } from 'react-intl'
import { cardOf } from '../contract/social/card.ts'
import type { PostAttachment } from '../contract/social/post.ts'
import { CardView } from '../view/card.ts'
import { CodeFrame, coloured, LONG_CODE_LINES, LONGEST_HIGHLIGHTED } from '../view/code/frame.ts'
import { highlight } from '../view/code/highlight.ts'
import { type CodeProps, type FormulaProps, type Kit, KitContext, type PageProps, useKit, useText } from '../view/kit.ts'
import { Note } from '../view/made/result.ts'
import { ExternalLink } from '../view/markdown/elements.ts'
import { Article, Byline, Frame, HowToReply } from '../view/page.ts'
import { createDrawer } from './drawing.ts'
import { type Block, isImage, type RenderJob } from './job.ts'
import { type PageLanguage, pageMessages } from './language.ts'
import { linesOf } from './limits.ts'
import { mathml } from './mathml.ts'
import { pageText } from './page-text.ts'

function Code({ code, language, name, wrapped = false }: CodeProps): ReactNode {
  const text = useText()
  const runs = useKit().useHighlight(code, language)
  const count = linesOf(code)
  const labels = [h('span', null, text('content.code.more', { count })), h('span', null, text('content.code.less'))]
  return h(
    CodeFrame,
    { label: name ?? language ?? '' },
    // Without script nothing can measure overflow, so every block that may scroll takes the focus.
    h('pre', { 'className': 'v-code', 'data-wrap': wrapped, 'dir': 'ltr', 'tabIndex': 0 }, h('code', null, coloured(code, runs))),
    count > LONG_CODE_LINES && h('details', { className: 'v-more' }, h('summary', null, ...labels)),
  )
}

export const TexSource = ({ source }: FormulaProps): ReactNode => h('code', { className: 'v-tex', dir: 'ltr' }, source)

function Formula({ source, display = false }: FormulaProps): ReactNode {
  const html = mathml(source, display)
  if (!html) return h(TexSource, { source })
  const props = display ? { className: 'v-display', tabIndex: 0 } : { className: 'v-formula' }
  return h('span', { ...props, dir: 'ltr', dangerouslySetInnerHTML: { __html: html } })
}

/** A page without script cannot run another page, so it shows that page's text. */
export function PageText({ shape, source, title }: PageProps): ReactNode {
  const lines = pageText(shape, source).filter(({ text }) => text !== title)
  const shown = lines.flatMap(({ text, isHeading }, index) => [index > 0 && h('br'), isHeading ? h('b', null, text) : text])
  return h(
    Fragment,
    null,
    h(Note, null, useText()('content.artifact.elsewhere')),
    lines.length > 0 && h('div', { className: 'v-document' }, h('p', { dir: 'auto' }, ...shown)),
  )
}

const fullKit: Omit<Kit, 'useDrawing' | 'useHighlight'> = {
  Code,
  Formula,
  Page: PageText,
  Footnote: ({ label, address }) => h('sup', null, address ? h(ExternalLink, { address }, `[${label}]`) : label),
  TableBox: ({ dir, children }) => h('div', { className: 'v-table', dir, tabIndex: 0 }, h('table', null, children)),
  // On a server, React shows the fallback of the nearest `Suspense` for a component that throws.
  Guard: Suspense,
  longestMarkdown: 1_000_000,
  // The source of a page stays folded, even where the app opens it.
  useOpen: (id, initial) => [initial && !id.endsWith(' source open')],
}
const plainKit: Kit = {
  ...fullKit,
  useDrawing: () => 'failed',
  Formula: TexSource,
  longestMarkdown: 0,
  useHighlight: () => undefined,
}

/** In characters. A page's later code stays plain, because each coloured word takes an element. */
const HIGHLIGHTED_PER_PAGE = 500_000

function createHighlighter(): Kit['useHighlight'] {
  let room = HIGHLIGHTED_PER_PAGE
  return (code, language) => {
    if (!language || code.length > Math.min(room, LONGEST_HIGHLIGHTED)) return undefined
    room -= code.length
    return highlight(code, language.toLowerCase())
  }
}

export const createKit = (isPlain = false): Kit =>
  isPlain ? plainKit : { ...fullKit, useDrawing: createDrawer(), useHighlight: createHighlighter() }

export const markupOf = (language: PageLanguage, kit: Kit, page: ReactNode): string =>
  renderToStaticMarkup(
    h(IntlProvider, { locale: language, messages: pageMessages[language], timeZone: 'UTC' }, h(KitContext, { value: kit }, page)),
  )

/** An import finds a shared file's attachments by `data-file`, which directly follows their URL. */
function File({ file: { name, mime, alt }, url, index }: { file: PostAttachment; url: string; index: number }): ReactNode {
  const text = useText()
  return isImage(mime)
    ? h('img', { 'className': 'v-picture', 'alt': alt || name, 'loading': 'lazy', 'src': url, 'data-file': index })
    : h('p', null, h('a', { 'download': name, 'href': url, 'data-file': index }, text('content.file.save', { name })))
}

// biome-ignore lint/security/noDangerouslySetInnerHtml: callers build this HTML with a template that escapes every value.
const raw = (html: string): ReactNode => h('div', { dangerouslySetInnerHTML: { __html: html } })

function BlockView({ block, invite }: { block: Block } & Pick<RenderJob, 'invite'>): ReactNode {
  if (block.kind === 'html') return raw(block.html)
  const { kind, content, files, hashtags, after, replyTo, author, published, url: page } = block
  function file(index: number): ReactNode {
    const [attachment, url] = [content.attachments[index], files[index]]
    if (attachment && url === null) return h('p', { dir: 'auto' }, `📎 ${attachment.name}`)
    return attachment && url && h(File, { file: attachment, url, index })
  }
  if (kind === 'article') return h(Article, { ...block, file, reply: h(HowToReply, { invite, address: replyTo }) })
  const card = cardOf(block)
  const media = card.highlight && file(card.pictures?.[0] ?? -1)
  return h(
    'article',
    { className: 'v-card' },
    h(Byline, { author, published, url: page }),
    h(CardView, { card, media, hashtags, link: page ? (label) => h('a', { href: page }, label) : undefined }),
    !content.warning && !card.highlight && !block.extent?.units && file(0),
    after && raw(after),
  )
}

/** The content of the page's `body`. */
export function staticPage({ language, blocks, plain, home, invite, site }: RenderJob): string {
  const page = h(
    Frame,
    { home, invite, site },
    blocks.map((block, key) => h(BlockView, { key, block, invite })),
  )
  return markupOf(language, createKit(plain), page)
}
