/**
 * The parts of a post. Each begins with a numbered heading, which is an ordinary unit of the author's, so every release, link and
 * file shows it. Pure.
 */
import { plainLine } from '../../text/strip-markdown.ts'
import { assistantName } from '../library/assistant-name.ts'
import { highlightLimits, type PartsSummary, type PostUnit } from './post.ts'

const PART_HEADING = 'part-heading'
/**
 * Only closing square brackets are escaped, because `\[` begins a formula. A stand-in stays as it is, so that it is shown as a chip,
 * and a bracket after it is escaped, because the two would make a link.
 */
const syntax = /(\[redacted[a-z\d ]*\])|[\\`*_\]<>$~|#&]|(?<=\[redacted[a-z\d ]*\])\(/g

type Named = { readonly kind: string; readonly name?: string | undefined }
export const isPartHeading = ({ kind, name }: Named): boolean => kind === 'heading' && name === PART_HEADING

/** A heading whose text is still plain. `headingMarkdown` gives its final text. */
export const headingUnit = (text: string): PostUnit => ({ role: 'user', kind: 'heading', text, name: PART_HEADING, first: true })

export function headingMarkdown(number: number, text: string): string {
  const escaped = text.replace(syntax, (found, standIn) => standIn ?? `\\${found}`)
  return `${`## ${number}. ${escaped}`.trimEnd()}\n\n`
}

/** A heading with its number, as plain text. */
export const headingLine = ({ text }: Pick<PostUnit, 'text'>): string => text.replace(/^## /, '').replace(/\\(.)/g, '$1').trim()

/** A heading as its author wrote it. */
export const headingTextOf = (unit: Pick<PostUnit, 'text'>): string => headingLine(unit).replace(/^\d+\. ?/, '')

interface Part {
  /** The index of its heading. */
  unit: number
  heading: string
  /** The first assistant that answers in the part. */
  assistant: string | undefined
}

function partsOf(units: readonly (Named & Pick<PostUnit, 'text' | 'model'>)[]): Part[] {
  const parts: Part[] = []
  for (const [index, unit] of units.entries()) {
    const last = parts.at(-1)
    if (isPartHeading(unit)) parts.push({ unit: index, heading: headingTextOf(unit), assistant: undefined })
    else if (last && unit.model) last.assistant ??= assistantName(unit.model)
  }
  return parts
}

/** The summary of a post's parts on its card. A part without a heading is named by its first words. */
export function summarizeParts(units: readonly PostUnit[]): PartsSummary | undefined {
  const parts = partsOf(units)
  if (parts.length === 0) return undefined
  const short = (text: string): string => text.slice(0, highlightLimits.heading).toWellFormed()
  return {
    count: parts.length,
    headings: parts
      .slice(0, highlightLimits.parts)
      .map(({ unit, heading }) => short(heading || plainLine(units[unit + 1]?.text ?? '', highlightLimits.question))),
    assistants: [...new Set(parts.flatMap(({ assistant }) => (assistant ? short(assistant) : [])))].slice(
      0,
      highlightLimits.parts,
    ),
  }
}
