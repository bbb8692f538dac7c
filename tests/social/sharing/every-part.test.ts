/** Takes every kind of part through every surface. A new kind of part fails here until it has a row. */
import { Readable } from 'node:stream'
import { text as textOfStream } from 'node:stream/consumers'
import { DomUtils, parseDocument } from 'htmlparser2'
import { afterAll, describe, expect, it } from 'vitest'
import { exportedConversation } from '../../../node-core/contract/library/export.ts'
import { openLinkPackage } from '../../../node-core/contract/social/share-package.ts'
import { readShareFile } from '../../../node-core/library/share-file/index.ts'
import { importTurns, painting, said, version, webPage } from '../../kit/exports/made-chats.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf } from '../../kit/social/feed.ts'
import { hostPageOf, linkHost, visit } from '../../kit/social/link-host.ts'

const artifact = (id: string, kind: string, text: string, more = {}) => version(text, { id, kind, title: `The ${id}`, ...more })
const soil = 'https://soil.example/lime'

/**
 * `unit` is in a post, `drawn` in a page's HTML, `exported` in the Markdown export, and `saved` in the friend's library. `source` must not
 * be visible in a page until a fold is opened. `onHost` replaces `drawn` for a link host's page.
 */
const rows = [
  {
    part: said('Lime sweetens soil.', { citations: [webPage(soil, 'Liming', 19)] }),
    unit: { kind: 'prose', text: `Lime sweetens soil. [[1]](${soil} "Liming")` },
    drawn: new RegExp(`Lime sweetens soil.*href="${soil}"`, 's'),
    onHost: new RegExp(`Lime sweetens soil.*Sources.*href="${soil}"[^>]*>Liming`, 's'),
    source: '[[1]]',
    exported: `- [\\[1\\]](${soil} "Liming") Liming`,
    saved: { type: 'text', text: expect.stringContaining(soil) },
  },
  {
    part: said('$$\n\\frac{seeds}{rows}\n$$'),
    unit: { kind: 'math' },
    drawn: /<mfrac>/,
    onHost: /<img[^>]*alt="[^"]*frac[^>]*src="data:image\/svg\+xml[^>]*path/,
    source: '\\frac',
    exported: '\\frac{seeds}{rows}',
    saved: { type: 'text', text: expect.stringContaining('\\frac') },
  },
  {
    part: said('| Crop | Row |\n|-|-|\n| Kale | 2 |'),
    unit: { kind: 'table' },
    drawn: /<td[^>]*>Kale</,
    onHost: /<td>&#160;Kale&#160;</,
    source: '| Kale',
    exported: '| Kale | 2 |',
  },
  {
    part: { type: 'reasoning', text: 'Clay is sour.' },
    unit: { kind: 'reasoning', text: 'Clay is sour.' },
    drawn: /<details.*Clay is sour/s,
    exported: 'Clay is sour.',
  },
  {
    part: { type: 'code', text: 'sow(beans)', language: 'python' },
    unit: { kind: 'code', language: 'python', code: 'sow(beans)' },
    drawn: /<code.*sow.*beans/s,
    exported: '```python\nsow(beans)\n```',
  },
  {
    part: { type: 'tool-call', name: 'almanac', input: 'frost dates' },
    unit: { kind: 'tool-call', name: 'almanac' },
    drawn: /almanac/,
    exported: 'Tool call: almanac',
    saved: { type: 'tool-call', name: 'almanac' },
  },
  {
    part: { type: 'tool-result', name: 'almanac', text: 'No frost after May' },
    unit: { kind: 'tool-result', text: 'No frost after May' },
    drawn: /No frost after May/,
    source: 'No frost',
    exported: 'No frost after May',
  },
  {
    part: { type: 'quote', text: 'Dig in autumn.' },
    unit: { kind: 'quote', text: 'Dig in autumn.' },
    drawn: /<blockquote.*Dig in autumn/s,
    exported: '> Dig in autumn.',
    saved: { type: 'text', text: 'Dig in autumn.' },
  },
  {
    part: { type: 'unknown', kind: 'weather-widget', raw: { sky: 'overcast' } },
    unit: { kind: 'unknown', name: 'weather-widget' },
    drawn: /weather-widget/,
    exported: 'Unsupported content: weather-widget',
    saved: { type: 'text', text: expect.stringContaining('overcast') },
  },
  {
    part: painting,
    unit: { kind: 'attachment', attachment: 0 },
    drawn: /<img[^>]*alt="painting.png"/,
    exported: 'painting.png',
    saved: { type: 'attachment', name: 'painting.png', origin: 'made' },
  },
  {
    part: artifact('plan', 'text/markdown', 'Sow **leeks** in April.', { doubt: 'unmatched-edit' }),
    unit: { kind: 'artifact', language: 'markdown', title: 'The plan', doubt: 'unmatched-edit' },
    drawn: /The plan.*<strong>leeks<\/strong>/s,
    source: '**leeks**',
    exported: '```markdown\nSow **leeks** in April.',
    saved: { type: 'artifact', kind: 'text/markdown', title: 'The plan', doubt: 'unmatched-edit' },
  },
  {
    part: artifact('map', 'image/svg+xml', '<svg viewBox="0 0 9 9"><circle r="4"/></svg>'),
    unit: { kind: 'artifact', language: 'svg', title: 'The map' },
    drawn: /<img(?=[^>]*alt="The map")[^>]*src="data:image\/svg\+xml[^>]*circle/,
    source: '<circle',
    exported: '```svg\n<svg',
    saved: { type: 'artifact', kind: 'image/svg+xml', title: 'The map' },
  },
  {
    part: artifact('rotation', 'application/vnd.ant.mermaid', 'graph LR\n  Beans --> Cabbage'),
    unit: { kind: 'artifact', language: 'mermaid', title: 'The rotation' },
    drawn: /<img(?=[^>]*alt="The rotation")[^>]*src="data:image\/svg\+xml[^>]*Cabbage/,
    source: 'graph LR',
    exported: '```mermaid\ngraph LR',
    saved: { type: 'artifact', kind: 'application/vnd.ant.mermaid', title: 'The rotation' },
  },
  {
    part: artifact('calendar', 'text/html', '<h1>Harvest days</h1>'),
    unit: { kind: 'artifact', language: 'html', title: 'The calendar' },
    drawn: /The calendar.*runs only in the VIVIM app.*<b>Harvest days<\/b>/s,
    source: '<h1>',
    exported: '```html\n<h1>Harvest days',
    saved: { type: 'artifact', kind: 'text/html', title: 'The calendar' },
  },
  {
    part: artifact('counter', 'application/vnd.ant.react', 'export default () => <b>Seeds</b>'),
    unit: { kind: 'artifact', language: 'jsx', title: 'The counter' },
    drawn: /The counter.*runs only in the VIVIM app.*>Seeds</s,
    source: 'export default',
    exported: '```jsx\nexport default',
    saved: { type: 'artifact', kind: 'application/vnd.ant.react', title: 'The counter' },
  },
  {
    part: artifact('script', 'code/python', 'water(beds)'),
    unit: { kind: 'artifact', language: 'python', title: 'The script' },
    drawn: /The script.*<pre.*water/s,
    exported: '```python\nwater(beds)',
    saved: { type: 'artifact', language: 'python', title: 'The script' },
  },
].map((row) => ({ saved: row.part, ...row, name: [row.part.type, row.unit.language].filter(Boolean).join(' in ') }))

const host = await linkHost()
const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
afterAll(() => Promise.all([ada.close(), bo.close(), host[Symbol.asyncDispose]()]))
const parts = rows.map(({ part }) => part)
const conversation = await importTurns(ada, 'Allotment', ['Plan my allotment.', parts], 'claude')
const source = { items: [conversation], include: ['reasoning', 'tools'] }
const circle = await circleOf(ada, 'Growers', [bo])
const share = async (policy) => await ada.call('shares.create', { ...source, policy: { ...policy, permissions: { save: true } } })
const [toCircle, byLink, toAll] = [await share({ circles: [circle] }), await share({ link: true }), await share({ public: true })]
await settled(ada, bo)

const { html: file } = await ada.call('shares.file', source)
const linked = await (await fetch(`${ada.url}/s/${byLink.id}/package`)).bytes()
const { link: hosted } = await ada.call('web-links.upload', { share: (await share({ link: true })).id, host: host.url })
const contents = {
  'a hosted link': (await visit(hosted)).content,
  'the preview': (await ada.call('shares.preview', source)).content,
  'a friend’s post': await bo.call('posts.open', { post: toCircle.id }),
  'a link': (await openLinkPackage(byLink.id, byLink.link.split('#')[1], linked)).content,
  'a file’s data': readShareFile(file).content,
}
const pages = { 'a file': file, 'a public page': await (await fetch(`${ada.url}/@ada/${toAll.id}`)).text() }

const hostPage = await hostPageOf(hosted)

/** The text that a reader sees before opening any fold. */
function openText(html: string): string {
  const page = parseDocument(html)
  const unseen = /^(?:details|annotation|script|style)$/
  for (const element of DomUtils.findAll(({ name }) => unseen.test(name), page))
    if (!('open' in element.attribs)) DomUtils.removeElement(element)
  return DomUtils.textContent(page)
}

await bo.call('feed.save', { id: toCircle.id })
await bo.client().upload('imports.upload', { name: 'allotment.html' }, Readable.from([Buffer.from(file)]))
await bo.node.idle()
const copies = await Promise.all(
  (await bo.call('conversations.list', {})).items.map(
    async ({ id }) => (await bo.call('conversations.messages', { conversation: id })).items,
  ),
)
const markdown = await textOfStream((await ada.client().download('export.markdown', { conversation })).bytes)

it('has a row for every kind of part', () => {
  const kinds = exportedConversation.shape.messages.element.shape.parts.element.options.map(({ shape }) => shape.type.value)
  expect(new Set(parts.map(({ type }) => type))).toEqual(new Set(kinds))
})

describe.each(rows)('$name', ({ unit, drawn, onHost = drawn, source: written, exported, saved }) => {
  it.each(Object.keys(contents))('is in %s', (surface) =>
    expect(contents[surface].units).toContainEqual(expect.objectContaining(unit)),
  )
  it.each(Object.keys(pages))('is drawn in %s', (surface) => expect(pages[surface].split('<body')[1]).toMatch(drawn))
  it('is drawn in a link host’s page', () => expect(hostPage).toMatch(onHost))
  if (written)
    it('shows its source in no page', () => {
      for (const page of [...Object.values(pages), hostPage]) expect(openText(page)).not.toContain(written)
    })
  it('is in the Markdown export', () => expect(markdown).toContain(exported))
  it('is in the library after the post is saved or its file is imported', () => {
    expect(copies).toHaveLength(2)
    for (const messages of copies)
      expect(messages.flatMap((message) => message.parts)).toContainEqual(expect.objectContaining(saved))
  })
})

it('names the assistant on every surface', () => {
  for (const content of Object.values(contents)) expect(content.model).toBe('Claude')
  for (const page of Object.values(pages)) expect(page).toMatch(/v-speaker[^>]*>Claude</)
  for (const messages of copies) expect(messages.at(-1).model).toBe('Claude')
})

it('counts what readers without VIVIM get differently', async () => {
  const counts = { formulas: 1, drawings: 2, pages: 2, hasTables: true, notDrawn: 0, unformatted: 0 }
  expect(await ada.call('web-links.preview', source)).toEqual(counts)
})

it('finds the post by its assistant in the circle', async () => {
  expect((await bo.call('feed.library', { circle, assistant: 'Claude' })).items).toMatchObject([{ id: toCircle.id }])
})
