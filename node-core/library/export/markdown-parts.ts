/** Message parts as blocks of a Markdown file. The JSON export is the lossless form. Pure. */
import type { Attachment, Json, Part } from '../../contract/content.ts'
import { describeDoubt } from '../../contract/library/document-doubt.ts'
import { documentLanguage } from '../../contract/library/document-language.ts'
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import { sourceList, withSourceLinks } from '../../contract/library/source-links.ts'
import { withoutOuterFences } from '../../text/markdown-fences.ts'
import {
  type Block,
  codeBlock,
  details,
  fileAddress,
  fileLink,
  italic,
  link,
  paragraph,
  picture,
  quotation,
  strong,
  type Written,
} from '../../text/markdown-nodes.ts'
import { citationsOf, unitsOf } from '../conversations/index.ts'

/** Relative path to an attachment's file, or undefined if it is unavailable. */
export type LinkOf = (attachment: Attachment) => string | undefined

/** A longer text is parsed unit by unit, because the parser limits the length. */
const LONGEST_WHOLE = 50_000

export const prose = (text: string): Written => ({
  type: 'written',
  pieces: text.length <= LONGEST_WHOLE ? [text] : unitsOf({ parts: [{ type: 'text', text }] }).map(withoutOuterFences),
})

export function partBlocks(parts: readonly Part[], linkOf: LinkOf): Block[] {
  const files = new Map<string, string>()
  for (const part of parts) {
    const path = part.type === 'attachment' && linkOf(part)
    if (path) files.set(part.name, fileAddress(path))
  }
  return parts.flatMap((part) => blocksOf(part, linkOf, files))
}

function blocksOf(part: Part, linkOf: LinkOf, files: Written['files']): Block[] {
  switch (part.type) {
    case 'text':
      return part.text.trim() === '' ? [] : withSources(part, (text) => ({ ...prose(text), files }))
    case 'reasoning':
      return details(part.summary ?? 'Reasoning', [prose(part.text)])
    case 'code':
      return [codeBlock(part.text, part.language)]
    case 'tool-call':
      return details(`Tool call: ${part.name}`, [
        codeBlock(typeof part.input === 'string' ? part.input : pretty(part.input), 'json'),
      ])
    case 'tool-result':
      return details(`${part.error ? 'Tool error' : 'Tool result'}${part.name ? `: ${part.name}` : ''}`, [codeBlock(part.text)])
    case 'artifact': {
      const language = documentLanguage(part.kind, part.language)
      const doubt = part.doubt ? `; ${describeDoubt(part.doubt)}` : ''
      return [
        paragraph(strong(`Artifact: ${part.title ?? part.id}`), ` (${part.kind}${doubt})`),
        ...withSources(part, (text) => codeBlock(text, language), language === 'markdown'),
      ]
    }
    case 'quote': {
      const { title, url } = part
      const name = title || url
      const href = url && /^https?:\/\//.test(url) && URL.parse(url)?.href
      const source = name ? [paragraph('— ', href ? link(name, href) : name)] : []
      return [quotation([prose(part.text), ...source])]
    }
    case 'attachment':
      return attached(part, linkOf(part))
    case 'unknown':
      return details(`Unsupported content: ${part.kind}`, [codeBlock(pretty(part.raw), 'json')])
  }
}

/** Numbers each cited passage, and lists the sources after the text. The export is the user's own, so private sources are named too. */
function withSources(
  part: { text: string; citations?: readonly Json[] },
  write: (text: string) => Block,
  isMarkdown = true,
): Block[] {
  const citations = citationsOf(part.text, part.citations)
  const text = isMarkdown ? withoutMarkers(withSourceLinks(part.text, citations, () => true).text) : part.text
  return [write(text), ...(citations.length > 0 ? [italic('Sources'), prose(sourceList(citations))] : [])]
}

function attached({ name, kind, text }: Attachment, path: string | undefined): Block[] {
  const line = path ? paragraph((kind === 'image' ? picture : fileLink)(name, path)) : italic(`${name} (file unavailable)`)
  return [line, ...(text ? details('File contents', [codeBlock(text)]) : [])]
}

const pretty = (value: Json): string => JSON.stringify(value, undefined, 2)
