/** A unit's Markdown as a tree: CommonMark, GFM and formulas, as models write them. Positions are those of the source. Pure. */
import type { Root } from 'mdast'
import { fromMarkdown } from 'mdast-util-from-markdown'
import { gfmFromMarkdown } from 'mdast-util-gfm'
import { mayHaveAddress, syntaxFor } from '../../text/markdown-syntax.ts'
import { mask } from './mask.ts'
import { pieceSyntax, piecesToTree } from './pieces.ts'
import { hasOnlyInlineTags, tidy } from './tidy.ts'

/** Longer text is shown unparsed, because crafted input takes superlinear time. */
const LONGEST = 60_000
/** Detects extreme nesting, which takes quadratic time. */
const deep = /^(?:[ \t]*(?:>|[-*+]|\d{1,9}[.)])){50}/m

const toTree = gfmFromMarkdown()
/** The only transform searches the whole tree for addresses. */
const toTreeWithoutAddresses = toTree.filter(({ transforms }) => !transforms)

/**
 * Parses `text`. Returns undefined if it is too long or too deeply nested.
 * @param definitions link and footnote definitions from the rest of the message; see `definitionsIn`
 */
export function parseMarkdown(text: string, definitions = '', longest = LONGEST): Root | undefined {
  if (text.length > longest || deep.test(text)) return undefined
  try {
    const masked = mask(definitions ? `${text}\n\n${definitions}` : text)
    const tree = fromMarkdown(masked.text, {
      // HTML blocks are shown as source. Turn them off if all tags are formatting tags, or a line such as `<br>` would start one.
      extensions: [...syntaxFor(masked.text), pieceSyntax, hasOnlyInlineTags(text) ? { disable: { null: ['htmlFlow'] } } : {}],
      mdastExtensions: [mayHaveAddress(masked.text) ? toTree : toTreeWithoutAddresses, piecesToTree(masked.pieces)],
    })
    tidy(tree, masked)
    return tree
  } catch {
    // Parser limits, such as a stack overflow.
    return undefined
  }
}

/** Strips the `$$` or `\[` delimiters of a math unit. */
export function formulaIn(text: string): string {
  const whole = text.trim()
  return /^\$\$(.*)\$\$$/s.exec(whole)?.[1] ?? /^\\\[(.*)\\\]$/s.exec(whole)?.[1] ?? whole
}

const definition = /^ {0,3}\[[^\]\n]{1,200}\]: ?\S.*$/gm
/** Extracts link and footnote definitions for other units of the message. */
export const definitionsIn = (text: string): string =>
  text.includes(']:') ? (text.match(definition) ?? []).slice(0, 200).join('\n\n') : ''

const reference = /\[\^([^\]\s[^]{1,100})\](?!:)/g
/** Creates empty definitions for undefined footnotes, so their references still render as numbers. */
export function missingNotes(text: string, definitions: string): string {
  const labels = new Set<string>()
  for (const [, label] of text.matchAll(reference)) if (label && labels.size < 200) labels.add(label)
  return [...labels]
    .filter((label) => !text.includes(`[^${label}]:`) && !definitions.includes(`[^${label}]:`))
    .map((label) => `[^${label}]:`)
    .join('\n\n')
}

/** Pays the parser's first-run compile cost (about 15 ms) in advance. */
export const warmUpParser = (): void =>
  void parseMarkdown('# a\n\n- **b** `c` [d](e)\n1. $f$ www.g.example\n\n> h,\ni\n\n| j |\n| - |\n| k |')
