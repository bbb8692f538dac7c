/** Corrects the kinds of blocks where CommonMark misreads a model's fences. The blocks keep their ranges, and so their unit ids. */
import { codeBlocksIn } from '../../../text/markdown-fences.ts'
import type { Block } from './markdown.ts'

/**
 * A `markdown` block with code in it spans several blocks, so it is shown formatted. If a block's first fence was not meant to
 * open code, the block becomes prose, and `withoutOuterFences` hides that fence.
 */
export function asMeant(text: string, blocks: Block[]): Block[] {
  const found = blocks.length > 1 ? codeBlocksIn(text) : undefined
  const wrappers = found?.blocks.filter(({ nested }) => nested.length > 0) ?? []
  if (!found || wrappers.length + found.strays.length === 0) return blocks
  const code = found.blocks.flatMap((block) => (block.nested.length > 0 ? block.nested : block))
  const openNothing = new Set(
    [...found.strays, ...wrappers.map(({ open }) => open), ...[...wrappers, ...code].map(({ close }) => close)].map(
      (fence) => fence?.start,
    ),
  )
  let at = 0
  return blocks.map((block) => {
    const { start, end } = block
    const own = text.slice(start, end)
    if (block.kind === 'code' && openNothing.has(start + own.search(/\S/)))
      return { kind: 'prose', start, end, language: 'markdown' }
    while ((code[at]?.close?.start ?? Number.POSITIVE_INFINITY) < start) at++
    const { open, close } = code[at] ?? {}
    const isWithin = open && open.end < start && (close?.start ?? text.length) >= end
    return isWithin ? { kind: 'code', start, end, code: own.trimEnd() } : block
  })
}
