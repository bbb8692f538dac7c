/** Typesets MathML as an SVG image, for a page that drops MathML. */
import { MathJaxTexFont } from '@mathjax/mathjax-tex-font/js/svg.js'
import type { LiteElement } from '@mathjax/src/js/adaptors/lite/Element.js'
import { liteAdaptor } from '@mathjax/src/js/adaptors/liteAdaptor.js'
import { RegisterHTMLHandler } from '@mathjax/src/js/handlers/html.js'
import { MathML } from '@mathjax/src/js/input/mathml.js'
import { mathjax } from '@mathjax/src/js/mathjax.js'
import { SVG } from '@mathjax/src/js/output/svg.js'
import { attempt } from '../../contract/attempt.ts'
import type { SvgImage } from '../../view/made/svg.ts'
import { PHONE_WIDTH } from './fitting.ts'

/** In pixels. A longer formula is broken into lines, so that it stays legible on a phone. */
const LINE_WIDTH = PHONE_WIDTH
const FONT_SIZE = 17
/** MathJax draws in thousandths of the font size. `axis` is the height of a fraction's bar above the baseline. */
const units = { perPixel: 1000 / FONT_SIZE, margin: 180, axis: 250 } as const
/** MathJax leaves the lines of tables and boxes to the page's stylesheet. */
const lineStyles = '[data-line],[data-frame]{stroke-width:70px;fill:none}.mjx-dashed{stroke-dasharray:140}use{stroke-width:3}'

const adaptor = liteAdaptor()
RegisterHTMLHandler(adaptor)
const typesetter = mathjax.document('', {
  InputJax: new MathML(),
  OutputJax: new SVG({
    fontData: MathJaxTexFont,
    displayOverflow: 'linebreak',
    displayAlign: 'left',
    linebreaks: { inline: false, lineleading: 0.4 },
  }),
})

/** KaTeX puts a formula's number in a table of the page's width, and an image has no such width. */
const withoutPageWidth = (math: string): string => math.replaceAll('<mtd width="50%"></mtd>', '').replaceAll(' width="100%"', '')

/** Undefined if MathJax cannot set it. */
export function formulaPicture(math: string, display: boolean): SvgImage | undefined {
  const metrics = { display, em: FONT_SIZE, ex: FONT_SIZE * 0.442, containerWidth: LINE_WIDTH }
  const container = attempt(() => typesetter.convert(withoutPageWidth(math), metrics) as LiteElement)
  const svg = container && adaptor.tags(container, 'svg')[0]
  if (!svg) return undefined
  const [left = 0, top = 0, wide = 0, high = 0] = String(adaptor.getAttribute(svg, 'viewBox')).split(' ').map(Number)
  const drawing = adaptor.childNodes(svg).map((child) => adaptor.serializeXML(child as LiteElement))
  if (!(wide > 0 && high > 0) || drawing.some((markup) => markup.includes('data-mml-node="merror"'))) return undefined
  // The page centres an inline image on its line. Centring the math axis in the image therefore aligns the baselines.
  const reach = Math.max(-top - units.axis, top + high + units.axis)
  const [from, span] = display ? [top, high] : [-units.axis - reach, 2 * reach]
  const box = [left - units.margin, from - units.margin, wide + 2 * units.margin, span + 2 * units.margin].map(Math.round)
  const [width = 0, height = 0] = box.slice(2).map((length) => Math.ceil(length / units.perPixel))
  // MathJax puts a counter in each glyph's id. Without the counter, equal glyphs in different formulas compress well.
  const inside = drawing
    .join('')
    .replaceAll(/(id="|href="#)MJX-\d+-TEX-/g, '$1')
    .replaceAll(/ data-(?:mml-node|c)="[^"]*"/g, '')
    .replaceAll(' xlink:href=', ' href=')
  const markup = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="${box.join(' ')}"><style>${lineStyles}</style>${inside}</svg>`
  return { url: `data:image/svg+xml,${encodeURIComponent(markup.toWellFormed())}`, width, height }
}
