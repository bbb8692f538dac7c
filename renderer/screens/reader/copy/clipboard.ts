/** Copies content in two forms: a mail program pastes the HTML, and an editor the Markdown. */
import { type Block, written } from '../../../../node-core/text/markdown-nodes.ts'
import { writeMarkdown } from '../../../../node-core/view/markdown/write.ts'
import { PIECE, piecesOf, type SelectedUnit } from '../markdown-text.ts'
import { htmlOf } from './html.ts'

export interface RichText {
  readonly markdown: string
  readonly html: string
}

/** The page responds between the pieces of a long text. */
export async function richTextOf(blocks: readonly Block[]): Promise<RichText> {
  const footnotes = { count: 0 }
  const texts: string[] = []
  let [html, parsed] = ['', 0]
  for (const block of blocks) {
    if (parsed > PIECE) {
      await new Promise((resolve) => setTimeout(resolve))
      parsed = 0
    }
    const markdown = writeMarkdown([block], footnotes)
    if (markdown) texts.push(markdown)
    html += htmlOf(block.type === 'written' ? block.pieces.join('\n\n') : markdown)
    parsed += markdown.length
  }
  return { markdown: texts.join('\n'), html }
}

export const blocksOf = (units: readonly SelectedUnit[]): Block[] => piecesOf(units).map((piece) => written(piece))

/** Returns whether it worked, and rejects if `content` does. Safari allows the write only if it begins during the user's action. */
export async function copyRich(content: Promise<RichText>): Promise<boolean> {
  function blobOf(form: keyof RichText, type: string): Promise<Blob> {
    const blob = content.then((rich) => new Blob([rich[form]], { type }))
    // The error is reported once, through `content`.
    blob.catch(() => {})
    return blob
  }
  try {
    await navigator.clipboard.write([
      new ClipboardItem({ 'text/plain': blobOf('markdown', 'text/plain'), 'text/html': blobOf('html', 'text/html') }),
    ])
    return true
  } catch {
    return copyByCommand(await content)
  }
}

/** For where the Clipboard API is denied or missing, as on plain HTTP. */
function copyByCommand({ markdown, html }: RichText): boolean {
  function fill(event: ClipboardEvent): void {
    event.preventDefault()
    event.stopPropagation()
    event.clipboardData?.setData('text/plain', markdown)
    event.clipboardData?.setData('text/html', html)
  }
  window.addEventListener('copy', fill, true)
  const done = document.execCommand('copy')
  window.removeEventListener('copy', fill, true)
  return done
}
