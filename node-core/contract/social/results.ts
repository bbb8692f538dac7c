/** What a conversation made, and how a card presents it. Pure. */
import { breakWithin } from '../../text/markdown-slice.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { stepOf } from '../../text/tools/steps.ts'
import { fencedShape } from '../library/document-language.ts'
import type { PostContent, PostResult, PostUnit } from './post.ts'
import { isMadeFile } from './post-facts.ts'
import { escapeMarkdown } from './post-messages.ts'

type Content = Pick<PostContent, 'units' | 'attachments' | 'stepsNotShared'>

const TITLE_CHARACTERS = 120
/** A longer document is not read for its opening. */
const OPENING_CHARACTERS = 8000
/** A shorter paragraph of a page is a label, and says less than the assistant's words about the page. */
const SHORTEST_PARAGRAPH = 60
const PAGE_CHARACTERS = 50_000
const kindsByLanguage = new Map<string, PostResult['kind']>([
  ['markdown', 'document'],
  ['svg', 'diagram'],
  ['mermaid', 'diagram'],
  ['html', 'page'],
  ['jsx', 'page'],
  ['tsx', 'page'],
])

function kindOf({ kind, language, code = '' }: PostUnit): PostResult['kind'] | undefined {
  // A share from before 0.8.0 may not state a document's kind.
  if (kind === 'artifact') return language ? (kindsByLanguage.get(language) ?? 'code') : undefined
  // A fence usually holds an example. It is a result only if it can be shown by itself.
  const shape = kind === 'code' ? fencedShape(language, code) : undefined
  return shape === 'picture' ? 'diagram' : shape
}

/** A title that is written as an identifier, such as `seed_list` or `seed-list-v2`. File names do not match. */
const identifier = /^(?:[\p{L}\d]+(?:_[\p{L}\d]+)+|[a-z\d]+(?:-[a-z\d]+)+)$/u

/** An identifier's words. Undefined if it is a serial number. */
function wordsOf(name: string | undefined): string | undefined {
  if (!name || /(?=[a-f]*\d)[\da-f]{8}/i.test(name)) return undefined
  const words = name.replace(/[_-]/g, ' ')
  return words.charAt(0).toUpperCase() + words.slice(1)
}

/** The unit at `index` as a result, whoever made it. Undefined for ordinary text. */
export function resultAt({ units, attachments }: Content, index: number): PostResult | undefined {
  const unit = units[index]
  if (!unit) return undefined
  const file = attachments[unit.attachment ?? -1]
  if (file) return file.kind === 'image' ? { kind: 'picture' } : { kind: 'file', title: plainLine(file.name, TITLE_CHARACTERS) }
  const kind = kindOf(unit)
  const written = kind === 'page' ? /<title>([^<]{1,300})</i.exec(unit.text)?.[1] : undefined
  const stated = unit.title && !identifier.test(unit.title) ? unit.title : (written ?? wordsOf(unit.title))
  const title = stated?.replace(/\s+/g, ' ').trim() ?? ''
  return kind && { kind, ...(title && { title: title.slice(0, breakWithin(title, TITLE_CHARACTERS)) }) }
}

/** The index of the last unit that the assistant made. */
export function lastResult(content: Content): number | undefined {
  const { units, stepsNotShared } = content
  const isSession =
    Boolean(stepsNotShared) || units.some((unit) => unit.kind === 'tool-call' && ['edit', 'shell'].includes(stepOf(unit).kind))
  const index = units.findLastIndex((unit, at) => {
    if (unit.role === 'user' || unit.role === 'system' || unit.step) return false
    // Audio is a spoken answer.
    if (unit.attachment !== undefined)
      return isMadeFile(content, unit.attachment) && content.attachments[unit.attachment]?.kind !== 'audio'
    const kind = unit.text.trim() ? resultAt(content, at)?.kind : undefined
    // A coding session's plans and sketches lead to its result, which its report tells.
    return isSession ? kind === 'page' && unit.kind === 'artifact' : kind !== undefined
  })
  return index < 0 ? undefined : index
}

/** The first blocks of a Markdown document as units, without its front matter and the heading that names it. */
export function openingOf(text: string): { heading?: string; blocks: PostUnit[] } {
  const body = text.slice(0, OPENING_CHARACTERS).replace(/^---\n[\s\S]*?\n---\n/, '')
  const blocks = body
    .replace(/^(```|~~~)[\s\S]*?(?:^\1|(?![\s\S]))/gm, '')
    .split(/\n\s*\n|(?<=^#{1,6} .{0,300})\n/m)
    .filter((block) => block.trim())
    .map((block): PostUnit => {
      const start = block.trimStart()
      const kind = /^#{1,6} /.test(start)
        ? 'heading'
        : start.startsWith('|')
          ? 'table'
          : /^(?:[-*+]|\d+[.)]) /.test(start)
            ? 'list'
            : 'prose'
      return { role: 'assistant', kind, text: `${block.trim()}\n\n` }
    })
  const [first, ...rest] = blocks
  return first?.kind === 'heading' ? { heading: plainLine(first.text, TITLE_CHARACTERS), blocks: rest } : { blocks }
}

/** The first paragraph of prose in an HTML page, as Markdown. Empty if it has none. */
export function paragraphIn(page: string): string {
  const body = page
    .slice(0, PAGE_CHARACTERS)
    .replace(/<(script|style|template|footer)\b[\s\S]*?(?:<\/\1|$)|<!--[\s\S]*?(?:-->|$)/gi, '')
  const paragraphs = body.split(/<p(?:\s[^<>]{0,500})?>/i).slice(1)
  const words = paragraphs
    .map(
      (rest) =>
        rest
          .split(/<\/p>/i, 1)[0]
          ?.replace(/<(?!br)[^<>]*>/gi, '')
          .replace(/(?:<[^<>]*>|\s)+/g, ' ') ?? '',
    )
    .find((text) => text.trim().length >= SHORTEST_PARAGRAPH && !/\{[{%]|lorem ipsum/i.test(text))
  // Markdown decodes the character references.
  return (words ?? '')
    .trim()
    .split(/(&#?\w{2,8};)/)
    .map((piece, at) => (at % 2 ? piece : escapeMarkdown(piece)))
    .join('')
}
