/** Reads the page as a PrivateBin does: through Showdown, with that page's options. */
import * as fc from 'fast-check'
import { DomUtils, parseDocument } from 'htmlparser2'
import showdown from 'showdown'
import { expect, it } from 'vitest'
import { unitKinds } from '../../contract/api/library/conversations.ts'
import type { PostContent, PostUnit } from '../../contract/social/post.ts'
import { PHONE_WIDTH } from './fitting.ts'
import { hostPage } from './host-page.ts'

const converter = new showdown.Converter({ strikethrough: true, tables: true, tablesHeaderId: true, simplifiedAutoLink: true })
const unit = (kind: PostUnit['kind'], text: string, more = {}): PostUnit => ({ role: 'assistant', kind, text, ...more })

function pageOf(units: PostUnit[], more: Partial<PostContent> = {}, name = 'Ada') {
  const content = { units, attachments: [], ...more }
  const { html, parts } = hostPage(
    { language: 'en', blocks: [{ kind: 'article', published: 0, files: [], author: { name }, content }] },
    { hasReplies: true, hasFiles: true },
  )
  const shown: string = converter.makeHtml(html)
  const all = DomUtils.findAll(() => true, parseDocument(shown))
  const images = all
    .filter((one) => one.name === 'img' && one.attribs['alt'])
    .map(({ attribs }) => decodeURIComponent(attribs['src'] ?? ''))
  const open = DomUtils.textContent(parseDocument(shown.replace(/<\/summary>.*?<\/details>/g, '')))
  return { html, shown, all, images, open, parts }
}

it('draws a formula as a picture on a white background', () => {
  const { images, open, parts } = pageOf([unit('math', '$$M = P\\frac{r}{1-(1+r)^{-n}}$$')])
  expect(images).toEqual([expect.stringMatching(/^data:image\/svg\+xml,<svg[^>]*><style>:root\{background:#fff\}.*<path/)])
  expect(open).not.toContain('frac')
  expect(parts).toMatchObject({ formulas: 1, notDrawn: 0 })
})

it.each([
  ['a long sum', Array.from({ length: 30 }, (_, n) => `a_{${n}}`).join(' + ')],
  ['a numbered formula', '\\frac{a}{b} = c \\tag{1}'],
])('fits %s into a phone’s width', (_, source) => {
  const [image = ''] = pageOf([unit('math', `$$${source}$$`)]).images
  expect(Number(/ width=["'](\d+)/.exec(image)?.[1])).toBeLessThanOrEqual(PHONE_WIDTH)
})

it('writes a simple inline formula as text', () => {
  const { shown, images } = pageOf([unit('prose', 'So $x^2 = -y_i$.')])
  expect(shown.replaceAll('&nbsp;', ' ')).toContain('So <i>x</i><sup>2</sup> = −<i>y</i><sub><i>i</i></sub>.')
  expect(images).toEqual([])
})

it.each([
  ['a broken formula', unit('math', '$$\\nope{x}$$'), 'nope'],
  ['a broken picture', unit('artifact', '<svg><rect', { language: 'svg' }), '<rect'],
  [
    'a picture that is too large',
    unit('artifact', `<svg><text>${'é'.repeat(300_000)}</text></svg>`, { language: 'svg' }),
    '<text',
  ],
])('shows %s as folded source that counts as not drawn', (_, part, source) => {
  const { shown, open, images, parts } = pageOf([part])
  expect(DomUtils.textContent(parseDocument(shown))).toContain(source)
  expect(open).not.toContain(source)
  expect([images, parts?.notDrawn]).toEqual([[], 1])
})

const page =
  '<!doctype html><html><title>Seeds</title><style>b{color:red}</style><h1>Harvest</h1><p>Pick <b>beans</b></p><p hidden>No</p><script>grow()</script></html>'
it.each([
  ['a page', unit('artifact', page, { language: 'html' }), 'SeedsHarvestPick beansView source'],
  ['a page in a fence', unit('code', '', { code: page, language: 'html' }), 'SeedsHarvestPick beansView source'],
  [
    'a component',
    unit(
      'artifact',
      'const beds = [{ id: "b1", title: "North bed" }]\nexport default ({ n }: Props) => <div><h1>Harvest</h1>{n > 1 && <p>Pick {n} beans</p>}</div>',
      {
        language: 'tsx',
      },
    ),
    'HarvestPick … beansNorth bedView source',
  ],
])('shows %s as its visible text, above its folded source', (_, part, text) => {
  const { open, parts } = pageOf([part])
  expect(open).toContain(`This page runs only in the VIVIM app.${text}`)
  expect(parts?.pages).toBe(1)
})

it('folds long code and steps, but not short code', () => {
  const edit = JSON.stringify({ file_path: 'a.txt', old_string: 'rye', new_string: 'spelt' })
  const { open, shown } = pageOf([
    unit('code', '', { code: 'short()' }),
    unit('code', '', { code: 'long()\n'.repeat(50) }),
    unit('tool-call', edit, { name: 'Edit' }),
  ])
  expect(open).toMatch(/short\(\)Show all 51 lines/)
  expect(open).not.toMatch(/long|spelt/)
  expect(shown).toContain('-rye&#10;+spelt')
})

it('lists the titles of an answer’s sources once', () => {
  const cited = '[[1]](https://soil.example/lime "Liming")'
  const { open } = pageOf([
    unit('prose', `Lime ${cited} helps ${cited}`),
    unit('list', '- [[2]](https://soil.example/clay "Clay") Clay'),
  ])
  expect(open).toContain('Lime [1] helps [1][2] ClaySources[1] LimingTo reply')
})

it('sets a prompt apart from its answer', () => {
  expect(pageOf([unit('prose', 'Why?', { role: 'user' }), unit('prose', 'Because.')]).shown).toMatch(
    /<hr><blockquote><p><mark><b>Prompt<\/b><\/mark><\/p><p>Why\?<\/p><\/blockquote><hr>.*<b>Answer<\/b>.*Because/,
  )
})

it('keeps list numbers and text direction without attributes that the host drops', () => {
  expect(pageOf([unit('list', '3. Third'), unit('prose', 'مرحبا!')]).shown).toMatch(/<li value="3">.*<bdi>مرحبا!/)
})

const tableOf = (...rows: string[][]) =>
  unit('table', [rows[0], rows[0]?.map(() => '-'), ...rows.slice(1)].map((row) => `|${row?.join('|')}|`).join('\n'))
const sentence = 'Rye needs a long and cool rest'
it.each([
  ['a narrow table as it is', tableOf(['Grain', 'Note'], ['Rye', sentence]), /(?<!<pre>)<table>.*Grain.*cool rest/],
  ['a wide table of short cells in a box that scrolls', tableOf([...'abcdef'], Array(6).fill('1,250')), /<pre><table>.*1,250/],
  [
    'a wide table of sentences as lists',
    tableOf(['Grain', 'Rest', 'Taste', 'Use'], ['Rye', sentence, sentence, sentence]),
    /<b><i>Grain:<\/i> Rye<\/b><ul><li><i>Rest:<\/i> Rye needs/,
  ],
])('writes %s', (_, table, written) => expect(pageOf([table]).html).toMatch(written))

it('lets a long word break without changing its text', () => {
  const word = 'a&b/é\u0301'.repeat(12)
  const { html, open } = pageOf([unit('prose', word)])
  expect([html.split('<wbr>').length, open.includes(word)]).toEqual([6, true])
})

it('says how to reply before a long conversation too', () => {
  expect(pageOf([unit('prose', 'A long question. '.repeat(100), { role: 'user' })]).open).toMatch(/To reply.*Prompt.*To reply/)
})

const pieces = [
  ...[
    '<img src=//x.example/a>',
    '</div>',
    '<div markdown="1">',
    '<style>',
    '<a id="x">',
    '![a](https://x.example/a)',
    '[a]: //x.example',
  ],
  ...[
    '\n',
    '\r',
    '\u2028',
    '\n```\n',
    '\n<pre><code>',
    '\t',
    '"',
    '`',
    '$',
    '$&',
    '¨K0K',
    '¨E60E',
    '&#60;',
    '[x](javascript:go())',
  ],
]
it('lets no text add markup to the page, or make it load anything', async () => {
  const allowed =
    /^(?:a|b|bdi|blockquote|br|code|details|div|em|h[3-6]|hr|i|img|li|p|pre|small|span|strong|sub|summary|sup|ul|dl|dt|dd|table|tbody|tr|td|center|mark|wbr)$/
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 8 }), (chosen) => {
      const text = chosen.join('')
      const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
      const units = [
        ...unitKinds.map((kind) => unit(kind, text, { name: text, title: text, language: text, model: text })),
        unit('artifact', `<h1>${escaped}</h1>${text}`, { language: 'html', title: text }),
        unit('artifact', `<svg><text>${escaped}</text></svg>`, { language: 'svg', title: text }),
        unit('math', `$$\\frac{1}{\\text{${text}}}$$`),
        unit('prose', `[[1]](https://soil.example "${text}")`),
      ]
      const { html, shown, all } = pageOf(units, { title: text, comment: text }, text)
      expect(shown.trim()).toBe(html.replaceAll('\u00a0', '&nbsp;'))
      for (const { name, attribs } of all) {
        const { src = 'data:image/', href = 'https://', alt: _alt, rel: _rel, ...others } = attribs
        expect([name, src, href, others]).toEqual([
          expect.stringMatching(allowed),
          expect.stringMatching(/^data:image\//),
          expect.stringMatching(/^https?:/),
          {},
        ])
      }
    }),
    { numRuns: 25 },
  )
})

it('lets a wide flowchart scroll sideways instead of shrinking it to a phone’s width', () => {
  const scrolls = (steps: number) => {
    const source = `flowchart LR\n${Array.from({ length: steps }, (_, n) => `s${n}[Step number ${n}]`).join(' --> ')}`
    const { html, images } = pageOf([unit('artifact', source, { language: 'mermaid' })])
    expect(images).not.toEqual([])
    return html.includes('<pre><img')
  }
  expect([scrolls(1), scrolls(7)]).toEqual([false, true])
})
