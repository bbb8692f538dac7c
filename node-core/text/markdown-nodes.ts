/** Builds the tree of a Markdown file. Strings become text, whatever they hold. `view/markdown/write.ts` serializes the tree. Pure. */
import type { BlockContent, Code, DefinitionContent, Heading, Link, List, Node, Paragraph, PhrasingContent } from 'mdast'

/** Markdown that someone wrote. It is parsed as the reader parses it, and cannot affect the blocks around it. */
export interface Written extends Node {
  type: 'written'
  /** Each is parsed separately. They share their link and footnote definitions. */
  pieces: readonly string[]
  /** The address of each file that a `sandbox:` link may name, by the file's name. */
  files?: ReadonlyMap<string, string> | undefined
}
declare module 'mdast' {
  interface BlockContentMap {
    written: Written
  }
  interface RootContentMap {
    written: Written
  }
}

export type Block = BlockContent | DefinitionContent
export type Inline = PhrasingContent | string

const LONGEST_LINE = 500

const oneLine = (text: string): string => text.replace(/\s+/g, ' ').slice(0, LONGEST_LINE).toWellFormed()
const inline = (content: readonly Inline[]): PhrasingContent[] =>
  content.map((one) => (typeof one === 'string' ? { type: 'text', value: oneLine(one) } : one))

export const written = (...pieces: string[]): Written => ({ type: 'written', pieces })
export const heading = (depth: Heading['depth'], text: string): Heading => ({
  type: 'heading',
  depth,
  children: inline([text.trim()]),
})
export const paragraph = (...content: Inline[]): Paragraph => ({ type: 'paragraph', children: inline(content) })
export const italic = (text: string): Paragraph => paragraph({ type: 'emphasis', children: inline([text.trim()]) })
export const strong = (text: string): PhrasingContent => ({ type: 'strong', children: inline([text.trim()]) })
export const quotation = (children: Block[]): Block => ({ type: 'blockquote', children })
export const bullets = (items: readonly Paragraph[]): List => ({
  type: 'list',
  spread: false,
  children: items.map((item) => ({ type: 'listItem', children: [item] })),
})

/** The address of a file beside the Markdown file. */
export const fileAddress = (path: string): string => path.split('/').map(encodeURIComponent).join('/')
export const link = (label: string, url: string): Link => ({ type: 'link', url, children: inline([label]) })
export const fileLink = (label: string, path: string): Link => link(label, fileAddress(path))
export const picture = (alt: string, path: string): PhrasingContent => ({
  type: 'image',
  url: fileAddress(path),
  alt: oneLine(alt),
})

/** Viewers draw a Mermaid block, and an address or a tag with attributes could make it load a picture. */
const loadsPicture = /https?:|\/\/|<(?!br\b)[a-z]+[\s/]|\bimg["']?\s*:|url\s*\(/i

export function codeBlock(text: string, language = ''): Code {
  const isNamed = /^[\w+#.-]{1,40}$/.test(language) && !(/^mermaid/i.test(language) && loadsPicture.test(text))
  return { type: 'code', lang: isNamed ? language : null, value: text.replace(/\r?\n$/, '') }
}

/** A collapsed section. Its summary is HTML, in which some viewers also read Markdown. */
export function details(summary: string, body: readonly Block[]): Block[] {
  const label = oneLine(summary.trim()).replace(/[&<>[`$]/g, (sign) => `&#${sign.charCodeAt(0)};`)
  return [{ type: 'html', value: `<details>\n<summary>${label}</summary>` }, ...body, { type: 'html', value: '</details>' }]
}
