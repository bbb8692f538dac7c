/** The sources, document versions and card of a share whose chat made something. */
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { afterAll, describe, expect, it } from 'vitest'
import { previewLines, warningLines } from '../../../node-core/bin/cli/sharing/preview.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import { importTurns, painting, said, upload, uploadCitation, version, webPage } from '../../kit/exports/made-chats.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, publish } from '../../kit/social/feed.ts'

const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
afterAll(() => Promise.all([ada.close(), bo.close()]))
const toCircle = { circles: [await circleOf(ada, 'Growers', [bo])] }
const preview = (source) => ada.call('shares.preview', source)
const share = (source) => publish(ada, '', toCircle, source)
const documentsIn = ({ units }) => units.filter(({ kind }) => kind === 'artifact').map(({ text }) => text)
const cardAt = async (id) => cardOf((await bo.call('feed.list', { cards: true })).items.find((item) => item.id === id))

describe('sources', async () => {
  const citations = [webPage('https://plots.example/garlic?to=tilda@mail.example.org', 'Garlic', 11), uploadCitation]
  const items = [await importTurns(ada, 'Garlic', ['How deep?', [said('Plant deep. Water little.', { citations })]])]

  it('leaves out the citation of an upload, and counts it in the preview', async () => {
    const { content, sources } = await preview({ items })
    expect(JSON.stringify(content)).not.toContain('tenancy')
    expect(sources).toEqual({ shared: 1, leftOut: 1 })
  })

  it('redacts a source’s address like any other text', async () => {
    const { content } = await preview({ items })
    expect(content.units[1].text).toContain('https://plots.example/garlic')
    expect(content.units[1].text).not.toContain('tilda@')
  })

  it('keeps source links off the card, and finds a chosen passage across one', async () => {
    const cited = said('Plant deep. Water little.', { citations: [webPage('https://plots.example/deep', 'Depth', 11)] })
    const source = { items: [await importTurns(ada, 'Onions', ['How deep?', [cited]])], highlight: 'deep. Water little.' }
    expect((await preview(source)).highlight.text).toMatch(/^deep\. +Water little\.$/)
  })

  it('keeps the sources of an edited paragraph, except that of a deleted sentence', async () => {
    const text = 'Plant deep. Ask the clinic. Water litle.'
    const cited = [
      webPage('https://plots.example/deep', 'Depth', 11),
      { ...webPage('https://clinic.example/', 'Clinic', 27), start_index: 12 },
    ]
    const conversation = await importTurns(ada, 'Leeks', ['How deep?', [said(text, { citations: cited })]])
    const unit = (await ada.call('conversations.units', { conversation })).items[1].id
    await ada.call('units.edit', { unit, text: 'First: Plant deep. Water little.' })
    expect((await preview({ items: [conversation] })).content.units[1].text).toBe(
      'First: Plant deep. [[1]](https://plots.example/deep "Depth") Water little.',
    )
  })

  it.each([
    ['sources.json', 'https://plots.example/garlic', 'turn0search'],
    ['sources-other.json', 'https://plots.example/frost', 'unused.example'],
    ['research-markers.json', 'https://soil.example/clover', '†L'],
    ['upload-address.md', 'https://plots.example/hens', '09c38032'],
  ])('shares only the cited web pages of %s', async (name, has, lacks) => {
    const bytes = await readFile(new URL(`../../fixtures/results/${name}`, import.meta.url))
    const { id } = await ada.client().upload('imports.upload', { name }, Readable.from([bytes]))
    await ada.node.idle()
    const imported = (await ada.call('conversations.list', { import: id })).items.map((item) => item.id)
    const shared = JSON.stringify((await preview({ items: imported })).content)
    expect(shared).toContain(has)
    expect(shared).not.toContain(lacks)
  })
})

describe('versions', async () => {
  const drafts = ['I owe rent. Sow leeks.', 'Sow leeks.', 'Sow leeks and beans.']
  const turnsOf = (texts) => texts.flatMap((text, n) => [`Draft ${n + 1}, please.`, [version(text), said('Done.')]])
  const items = [await importTurns(ada, 'Plan', turnsOf(drafts))]
  const { versions, messageIds } = await preview({ items })
  const ids = versions.map(({ unit }) => unit)

  it('shares only the last version, without the provider’s id', async () => {
    const post = await bo.call('posts.open', { post: await share({ items }) })
    expect(documentsIn(post)).toEqual([drafts[2]])
    expect(JSON.stringify(post)).not.toMatch(/rent|tilda/)
    expect(versions).toMatchObject([{ shared: false }, { shared: false }, { number: 3, shared: true }])
  })

  it('shares the picked versions under one name', async () => {
    const { content } = await preview({ items, versions: ids.slice(0, 2) })
    expect(documentsIn(content)).toEqual(drafts.slice(0, 2))
    expect(new Set(content.units.flatMap(({ name }) => name ?? [])).size).toBe(1)
  })

  it('shares the last version within the selected turns', async () => {
    const { content, versions } = await preview({ items: messageIds.slice(0, 4) })
    expect(documentsIn(content)).toEqual([drafts[1]])
    expect(versions.some(({ unsharedEdits }) => unsharedEdits)).toBe(false)
  })

  it.each([
    ['the last version', { omit: [ids[2]] }],
    ['the last version’s turn', { omit: messageIds.slice(4) }],
    ['the picked version’s turn', { versions: [ids[0]], omit: messageIds.slice(0, 2) }],
  ])('brings no other version when %s is left out', async (_, choices) => {
    expect(documentsIn((await preview({ items, ...choices })).content)).toEqual([])
  })

  it.each([{ items, omit: messageIds.slice(2, 4) }, { items: messageIds.slice(4) }, { items: [ids[2]] }])(
    'says that a version holds edits from turns that are not shared (%#)',
    async (source) =>
      expect((await preview(source)).versions.at(-1)).toMatchObject({ number: 3, shared: true, unsharedEdits: true }),
  )

  it('warns in the terminal that a command may have taken text out of the shared version', async () => {
    const doubted = [version('I owe rent.', { doubt: 'changed-by-command' })]
    const shown = await preview({ items: [await importTurns(ada, 'Doubted', ['Take the rent out.', doubted])] })
    for (const lines of [previewLines(shown), warningLines(shown)])
      expect(lines).toContain('Version 1 of “Sowing plan” may differ from the original: a command also changed the file.')
  })

  it('holds a new version back for the author’s preview', async () => {
    const id = await share({ items: [await importTurns(ada, 'Growing', turnsOf(drafts.slice(0, 2)))] })
    await importTurns(ada, 'Growing', turnsOf(drafts))
    const update = await ada.call('shares.preview-update', { share: id })
    expect(update.reasons).toContain('changed')
    await expect(ada.call('shares.update', { share: id })).rejects.toMatchObject({ code: 'conflict' })
    await ada.call('shares.update', { share: id, digest: update.digest, replace: true })
    await settled(ada, bo)
    expect(documentsIn(await bo.call('posts.open', { post: id }))).toEqual([drafts[2]])
  })
})

describe('the card', async () => {
  const prompt = [upload, said('Paint my plot in spring.')]
  const painted = [await importTurns(ada, 'Painted', [prompt, [painting]])]
  const described = [await importTurns(ada, 'Described', [prompt, 'The beds lie along a hedge.'])]

  it('shows the picture that was made, as in the preview', async () => {
    const card = await cardAt(await share({ items: painted }))
    expect(card.pictures).toEqual([1])
    expect(card).toEqual(cardOf(await preview({ items: painted })))
  })

  it('shows no upload, but lists it in the preview', async () => {
    expect((await cardAt(await share({ items: described }))).pictures).toEqual([])
    expect((await preview({ items: described })).files).toMatchObject([{ name: 'my-plot.png', origin: 'uploaded' }])
  })

  it('shows no upload that an answer repeats', async () => {
    const items = [await importTurns(ada, 'Repeated', ['Look.', [upload, said('It shows a hedge.')]])]
    expect((await cardAt(await share({ items }))).pictures).toEqual([])
  })

  it('gives a public page no upload as its preview picture', async () => {
    const page = async (items) =>
      await (await fetch(`${ada.url}/@ada/${await publish(ada, '', { public: true }, { items })}`)).text()
    expect(await page(described)).not.toMatch(/og:image" content="[^"]*files/)
    expect(await page(painted)).toMatch(/og:image" content="[^"]*files\/1"/)
    expect(await (await fetch(`${ada.url}/@ada`)).text()).not.toContain('my-plot.png')
  })

  it('keeps the upload that the author chose through an edit', async () => {
    const id = await share({ items: painted, cardUnit: (await preview({ items: painted })).files[0].unit })
    await ada.call('shares.edit', { share: id, comment: 'Before and after' })
    await settled(ada, bo)
    expect(await cardAt(id)).toMatchObject({ comment: 'Before and after', pictures: [0] })
  })

  it('draws a document’s title and opening from the redacted text', async () => {
    const text = '# Plan for tilda@mail.example.org\n\nWrite to tilda@mail.example.org about the leeks.'
    const items = [await importTurns(ada, 'Letter', ['Write it.', [version(text)]])]
    expect((await cardAt(await share({ items }))).highlight).toMatchObject({
      result: { kind: 'document', title: 'Plan for [redacted email]' },
      text: expect.stringContaining('Write to [redacted email] about the leeks.'),
    })
  })

  it('keeps 20 cards of large results under 50 kB', async () => {
    const essay = `# 파와 콩\n\n${'봄에는 파를 심고 가을에는 콩을 거둡니다. '.repeat(2000)}`
    const drawing = version(`<svg viewBox="0 0 9 9">${'<circle r="4"/>'.repeat(2000)}</svg>`, { kind: 'image/svg+xml' })
    const chats = [version(essay), drawing].map((part) => ['Make it.', [part, said(essay.slice(0, 2000))]])
    const ids = [await importTurns(ada, 'Essay', chats[0]), await importTurns(ada, 'Drawing', chats[1])]
    for (let n = 0; n < 20; n++) await share({ items: [ids[n % 2]] })
    const page = await bo.call('feed.list', { cards: true, limit: 20 })
    expect(page.items.filter(({ highlight }) => highlight.result)).toHaveLength(20)
    expect(Buffer.byteLength(JSON.stringify(page))).toBeLessThan(50_000)
  })
})
