/** The parts of a share that a reader without VIVIM may not get as its preview shows it. */
import { z } from 'zod'
import { count } from '../api/fields.ts'
import type { PostContent } from './post.ts'

export const pageParts = z.object({
  formulas: count,
  drawings: count.describe('Diagrams and SVG pictures.'),
  pages: count.describe('Web pages and components. They run only in VIVIM.'),
  hasTables: z.boolean(),
  notDrawn: count.describe('The formulas and drawings that are broken or too large. Their source is shown instead.'),
  unformatted: count.describe('The units that are too large to format. They are shown as plain text.'),
})
export type PageParts = z.output<typeof pageParts>

/** In characters. Less text than this is always formatted. */
const SMALL = 12_000
export const hasDrawnMarkup = (markdown = ''): boolean =>
  /\$[^$]*\$|\\[([]|(?:```|~~~) *(?:mermaid|svg|xml|html)|-:? *\|/i.test(markdown)

/** False only if every count of `pageParts` would be zero, so that plain text need not be rendered to find that out. */
export const mayHaveParts = ({ comment, units }: PostContent): boolean =>
  hasDrawnMarkup(comment) ||
  units.some(({ kind, text }) => kind === 'artifact' || kind === 'math' || kind === 'table' || hasDrawnMarkup(text)) ||
  units.some(({ language = '' }) => /^(?:mermaid|svg|xml|html)$/i.test(language)) ||
  units.reduce((sum, { text }) => sum + text.length, 0) > SMALL
