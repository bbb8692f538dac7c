import { describe, expect, it } from 'vitest'
import type { Attachment, Part } from '../../contract/content.ts'
import { writeMarkdown } from '../../view/markdown/write.ts'
import { partBlocks } from './markdown-parts.ts'

const file: Attachment = { type: 'attachment', kind: 'file', name: 'a [1].pdf', mime: 'application/pdf', pointer: 'p' }
const write = (parts: Part[], path?: string): string => writeMarkdown(partBlocks(parts, () => path)).trimEnd()

describe('message parts exported as Markdown', () => {
  it('cannot close the <details> element around them', () => {
    expect(write([{ type: 'reasoning', text: 'a</details><DETAILS>', summary: '<b>' }])).toBe(
      '<details>\n<summary>&#60;b&#62;</summary>\n\na\\</details>\\<DETAILS>\n\n</details>',
    )
  })
  it('link to an attachment’s file, or say that it is missing', () => {
    expect(write([file], '../blobs/x y.pdf')).toBe('[a \\[1\\].pdf](../blobs/x%20y.pdf)')
    expect(write([{ ...file, kind: 'image', text: 'seen' }], '../b')).toContain('![a \\[1\\].pdf](../b)\n\n<details>')
    expect(write([file])).toBe('*a \\[1].pdf (file unavailable)*')
  })
  it('lead a sandbox link to its file, or show its text', () => {
    const parts: Part[] = [
      { type: 'text', text: '[Get it](sandbox:/mnt/data/a%20b.csv)' },
      { ...file, name: 'a b.csv' },
    ]
    expect(write(parts, '../blobs/1.csv')).toMatch(/^\[Get it\]\(\.\.\/blobs\/1\.csv\)\n/)
    expect(write(parts)).toMatch(/^Get it\n/)
  })
  it('keep their formatting when they are longer than the parser takes at once', () => {
    const text = `See [this][a].\n\n${`${'word '.repeat(400)}\\(x\\)\n\n`.repeat(40)}[a]: https://example.org/`
    const written = write([{ type: 'text', text }])
    expect(written).toMatch(/^See \[this\]\(https:\/\/example\.org\/\)/)
    expect(written.split('$x$')).toHaveLength(41)
  })
  it('say that a document may differ from the original', () => {
    expect(write([{ type: 'artifact', id: 'a', kind: 'document', text: 'x', doubt: 'cut-off' }])).toContain(
      '(document; may differ from the original: the text stops early)',
    )
  })
  it('render a quotation as a block quote followed by a link to its source', () => {
    expect(write([{ type: 'quote', text: 'a\nb', title: 'T', url: 'https://x/>y' }])).toBe(
      '> a  \n> b\n>\n> — [T](https://x/%3Ey)',
    )
  })
})
