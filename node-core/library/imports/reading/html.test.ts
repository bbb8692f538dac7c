import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { collect } from './collect.ts'
import { exportFile, memoryFile } from './export-file.ts'
import { htmlCells } from './html.ts'

const cellsOf = async (html: string): Promise<string[]> => await collect(htmlCells(memoryFile('My.html', html), 'cell'))

describe('htmlCells', () => {
  it('yields the raw inner HTML of each outermost element that has the given CSS class', async () => {
    const page =
      '<html><DIV class="a cell b"><div>in<div class="cell">x</div></div>1<br/>&amp;é</DIV><p class="cells">no</p><div class=cell>2</div>'
    expect(await cellsOf(page)).toEqual(['<div>in<div class="cell">x</div></div>1<br/>&amp;é', '2'])
  })

  it('ignores tags that appear inside comments, scripts and attribute values', async () => {
    const page =
      '<!-- <div class="cell">a</div> --><script>"<div class=cell>b</div>"</script><p title=\'<div class="cell">\'>c</p><div class=\'cell\' title="</div>">d<!-- </div> --></div>'
    expect(await cellsOf(page)).toEqual(['d<!-- </div> -->'])
  })

  it('yields the same inner HTML however the file’s bytes are split into chunks', async () => {
    const inner = fc.string({
      unit: fc.constantFrom('a', '<p>', '</p>', '<div a="<">', 'é', ' ', '&lt;', '<!-- x -->'),
      maxLength: 12,
    })
    await fc.assert(
      fc.property(fc.array(inner, { maxLength: 5 }), fc.integer({ min: 1, max: 13 }), async (inners, size) => {
        const balanced = inners.map((text) => text + '</div>'.repeat(text.split('<div a="<">').length - 1))
        const bytes = Buffer.from(`<body>${balanced.map((text) => `<div class="cell">${text}</div>\n`).join('')}</body>`)
        const file = exportFile('My.html', bytes.length, async function* () {
          for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
        })
        expect(await collect(htmlCells(file, 'cell'))).toEqual(balanced)
      }),
      { numRuns: 200 },
    )
  })

  it('throws when a page is empty, or an element with the requested CSS class is unclosed or over the size limit', async () => {
    await expect(cellsOf('<div class="cell">a')).rejects.toMatchObject({ code: 'import-damaged' })
    await expect(cellsOf('')).rejects.toMatchObject({ code: 'import-empty' })
    const endless = htmlCells(memoryFile('My.html', `<div class="cell">${'x'.repeat(1000)}`), 'cell', { limit: 100 })
    await expect(collect(endless)).rejects.toMatchObject({ code: 'import-too-large' })
  })
})
