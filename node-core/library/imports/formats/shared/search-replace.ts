/** Reads the SEARCH and REPLACE blocks in which Aider, Cline and Roo Code have a model write its edits. */
import { replacementLines } from '../../../../text/tools/changes.ts'

/** Each block as lines of a diff, with the text between it and the block before. */
export function replacementBlocks(text: string): { above: string; lines: string[] }[] {
  const [first = '', ...pieces] = text.split(/^[<-]{3,9} SEARCH>? *\r?\n/m)
  let next = first
  return pieces.flatMap((piece) => {
    const [block = '', rest] = piece.split(/^[>+]{3,9} REPLACE.*/m)
    const [before = '', after] = block.replace(/^(?::(?:start|end)_line:.*\n)+-{7}\r?\n/, '').split(/^={7} *\r?\n/m)
    const above = next
    next = rest ?? ''
    return after === undefined || rest === undefined ? [] : { above, lines: replacementLines(before, after) }
  })
}
