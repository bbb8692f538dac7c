/** A share for a link host's own page. It is rendered as a file is, and then rewritten into what that page accepts. */
import { createContext, Fragment, createElement as h, type ReactNode, use } from 'react'
import { createIntl } from 'react-intl'
import { type FootnoteProps, type FormulaProps, type Kit, type Text, useText } from '../../view/kit.ts'
import type { SvgImage } from '../../view/made/svg.ts'
import { ExternalLink } from '../../view/markdown/elements.ts'
import { Article } from '../../view/page.ts'
import type { HostOptions, PostBlock, RenderedPage, RenderJob } from '../job.ts'
import { pageMessages } from '../language.ts'
import { plainMathml } from '../mathml.ts'
import { createKit, markupOf, PageText, TexSource } from '../static-page.ts'
import { formulaPicture } from './formula-picture.ts'
import { formulaText } from './formula-text.ts'
import { hostMarkup } from './markup.ts'

/** The longest data URLs for one drawing and for a page. A host takes about 7 MB, including the share and its files. */
const drawingLimits = { one: 1_500_000, page: 8_000_000 } as const

/** In characters. A longer conversation pushes the reply box off the screen. */
const ONE_SCREEN = 1500

/** The parts that one page has shown so far, by source. The card and a fold can repeat a part. */
const newTally = () => ({
  formulas: new Set<string>(),
  drawings: new Set<string>(),
  pages: new Set<string>(),
  notDrawn: new Set<string>(),
  hasTables: false,
  room: drawingLimits.page as number,
})
type Tally = ReturnType<typeof newTally>
const TallyContext = createContext(newTally())

/** Takes the room for an image. Returns false if there is none. */
function reserve(tally: Tally, { url }: SvgImage): boolean {
  if (url.length > Math.min(tally.room, drawingLimits.one)) return false
  tally.room -= url.length
  return true
}

function Formula({ source, display = false }: FormulaProps): ReactNode {
  const tally = use(TallyContext)
  tally.formulas.add(source)
  const math = plainMathml(source, display)
  const text = math && !display ? formulaText(math) : undefined
  if (text) return text
  const picture = math && formulaPicture(math, display)
  if (picture && reserve(tally, picture)) {
    const image = h('img', { src: picture.url, alt: source })
    return display ? h('span', { className: 'v-display' }, image) : image
  }
  tally.notDrawn.add(source)
  return display ? h('span', { 'data-shape': 'formula' }, h('pre', null, source)) : h(TexSource, { source })
}

/** `hostMarkup` moves each source to the end of its turn. */
function Footnote({ label, address, children }: FootnoteProps): ReactNode {
  if (!address) return h('sup', null, label)
  const source = h('span', { 'className': 'v-source', 'data-label': label }, children)
  return h('sup', null, h(ExternalLink, { address }, `[${label}]`), source)
}

const hostKit = {
  Footnote,
  Code: ({ code, name }) => h(Fragment, null, name && h('small', null, name), h('pre', null, code)),
  TableBox({ children }) {
    use(TallyContext).hasTables = true
    return h('table', null, children)
  },
  Page(props) {
    use(TallyContext).pages.add(props.source)
    return h(PageText, props)
  },
  useHighlight: () => undefined,
} satisfies Partial<Kit>

/** Counts each drawing once. A page asks for the same drawing several times, and must get the same answer. */
const tallied =
  (draw: Kit['useDrawing'], tally: Tally): Kit['useDrawing'] =>
  (shape, source) => {
    const image = draw(shape, source)
    if (!tally.drawings.has(source) && (typeof image !== 'object' || !reserve(tally, image))) tally.notDrawn.add(source)
    tally.drawings.add(source)
    return tally.notDrawn.has(source) ? 'failed' : image
  }

function HostArticle({ block, hasReplies, hasFiles, invite }: { block: PostBlock } & HostOptions): ReactNode {
  const text = useText()
  const { content, files, author } = block
  const name = author?.name ?? ''
  function file(index: number): ReactNode {
    const [attachment, src] = [content.attachments[index], files[index]]
    if (!attachment) return null
    if (src) return h('img', { src, alt: attachment.alt || attachment.name })
    return h('p', null, h('i', null, text(hasFiles ? 'content.link.file' : 'content.link.left-out', { name: attachment.name })))
  }
  const howToReply = hasReplies && h('p', null, h('b', null, text('content.link.reply', { name })))
  // The page removes links that are not for the web.
  const invitation = invite?.startsWith('http')
    ? h('a', { href: invite }, text('content.page.invite', { name }))
    : invite && text('content.link.invite', { name })
  const isLong = content.units.reduce((sum, unit) => sum + unit.text.length, 0) > ONE_SCREEN
  return h(
    Fragment,
    null,
    h(Article, { ...block, file, reply: isLong && howToReply }),
    h('hr'),
    howToReply,
    h('p', null, h('small', null, text('content.page.about'))),
    h('p', null, invitation),
  )
}

export function hostPage({ language, blocks: [block], plain = false }: RenderJob, options: HostOptions): RenderedPage {
  if (block?.kind !== 'article') throw new TypeError('A host’s page shows one article.')
  const [base, tally] = [createKit(plain), newTally()]
  const kit = { ...base, ...hostKit, ...(!plain && { Formula }), useDrawing: tallied(base.useDrawing, tally) }
  const intl = createIntl({ locale: language, messages: pageMessages[language] })
  const text: Text = (id, values) => intl.formatMessage({ id }, values)
  const page = h(TallyContext, { value: tally }, h(HostArticle, { block, ...options }))
  const html = hostMarkup(markupOf(language, kit, page), text)
  const { formulas, drawings, pages, notDrawn, hasTables } = tally
  const counts = { formulas: formulas.size, drawings: drawings.size, pages: pages.size, notDrawn: notDrawn.size }
  return { html, parts: { ...counts, hasTables, unformatted: plain ? block.content.units.length : 0 } }
}
