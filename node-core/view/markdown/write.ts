/** Serializes every Markdown file and copied text, as CommonMark with GitHub's extensions and formulas between dollar signs. Pure. */
import { gfmToMarkdown } from 'mdast-util-gfm'
import { mathToMarkdown } from 'mdast-util-math'
import { type Options, toMarkdown } from 'mdast-util-to-markdown'
import { type Block, codeBlock, type Written } from '../../text/markdown-nodes.ts'
import { type Footnotes, portableBlocks } from './portable.ts'

const options: Options = {
  bullet: '-',
  rule: '-',
  extensions: [gfmToMarkdown({ tablePipeAlign: false }), mathToMarkdown()],
  // The default, a backslash, is hard to read where the text is pasted. A second break would end the paragraph.
  handlers: { break: (_node, _parent, _state, { before }) => (before.endsWith('\n') ? '' : '  \n') },
  unsafe: [
    // Obsidian hides what follows `%%`, and pandoc takes code before `{=html}` for HTML.
    { character: '%', after: '%', inConstruct: 'phrasing' },
    { character: '{', after: '=', inConstruct: 'phrasing' },
  ],
}

const expanded = (blocks: readonly Block[], expand: (node: Written) => Block[]): Block[] =>
  blocks.flatMap((block) => {
    if (block.type === 'written') return expand(block)
    return block.type === 'blockquote' ? { ...block, children: expanded(block.children, expand) } : block
  })

/** To write a file in several calls, pass each the same `footnotes`. */
export const writeMarkdown = (blocks: readonly Block[], footnotes: Footnotes = { count: 0 }): string =>
  toMarkdown({ type: 'root', children: expanded(blocks, (node) => portableBlocks(node, footnotes)) }, options)

/** Writes people's text as code blocks, without parsing it. */
export const writeUnparsed = (blocks: readonly Block[]): string =>
  toMarkdown({ type: 'root', children: expanded(blocks, ({ pieces }) => [codeBlock(pieces.join('\n\n'))]) }, options)
