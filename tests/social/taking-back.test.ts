import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { fromBufferPromise } from 'yauzl'
import { widensQuote } from '../../node-core/contract/api/shares.ts'
import { readShareFile } from '../../node-core/features/sharing/file/plain.ts'
import { createReaders } from '../../node-core/features/sharing/readers.ts'
import { selectUsed } from '../../node-core/log/quota.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, publish, replyTexts } from '../kit/social/feed.ts'

const all = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
const [ada, bo, cy] = all
beforeAll(async () => {
  await follow(bo, ada)
  await follow(cy, bo)
})
afterAll(() => Promise.all(all.map((node) => node.close())))

const itemOf = async (node: SocialNode, id: string) =>
  (await node.call('feed.list', { limit: 200 })).items.find((one) => one.id === id)
async function edit(share: string, changes: object) {
  await ada.call('shares.edit', { share, ...changes })
  await settled(...all)
}

it('sends a redaction and a more restrictive policy to people who got the post through a reshare', async () => {
  const id = await publish(ada, 'Our client is Initech')
  await bo.call('feed.reshare', { id })
  await settled(...all)
  await edit(id, { redact: ['Initech'], policy: { permissions: { save: false } } })
  expect((await itemOf(cy, id))?.content.comment).toBe('Our client is [redacted]')
  await expect(cy.call('feed.save', { id })).rejects.toMatchObject({ code: 'forbidden' })
  await edit(id, { policy: { public: false, people: [bo.did] } })
  expect([(await feedIds(bo)).includes(id), (await feedIds(cy)).includes(id)]).toEqual([true, false])
})

it('refreshes a reshared post when it is opened or saved, so that the author’s edits reach readers unknown to the author', async () => {
  const [opened, saved] = [await publish(ada, 'Our client is Globex'), await publish(ada, 'Keep this')]
  for (const id of [opened, saved]) await bo.call('feed.reshare', { id })
  await settled(...all)
  for (const id of [opened, saved]) await createReaders(ada.context).forget(ada.did, id)
  await edit(opened, { redact: ['Globex'] })
  await edit(saved, { policy: { permissions: { save: false } } })
  expect((await itemOf(cy, opened))?.content.comment).toBe('Our client is Globex')
  await cy.call('feed.thread', { id: opened })
  await expect.poll(async () => (await itemOf(cy, opened))?.content.comment).toBe('Our client is [redacted]')
  // Saving waits only a second for the author, so on a slow machine it may succeed.
  await cy.call('feed.save', { id: saved }).catch(() => {})
  await expect.poll(async () => (await itemOf(cy, saved))?.permissions.save).toBe(false)
})

it('warns before a private post is quoted to a wider audience, and removes the quote when the quoted post is revoked', async () => {
  const circles = [await circleOf(ada, 'Close', [bo])]
  const quote = await publish(ada, 'I am leaving my job', { circles })
  const { privateQuote } = await ada.call('shares.preview', { comment: 'News', quote })
  expect([widensQuote(privateQuote, { public: true }), widensQuote(privateQuote, { circles })]).toEqual([true, false])
  const id = await publish(ada, 'News', { public: true }, { quote })
  expect((await itemOf(bo, id))?.content.quote?.text).toBe('I am leaving my job')
  await ada.call('shares.revoke', { share: quote })
  await settled(...all)
  await using newcomer = await socialNode({ handle: 'di' })
  await follow(newcomer, ada)
  for (const node of [ada, bo, newcomer])
    expect((await itemOf(node, id))?.content).toEqual({ comment: 'News', units: [], attachments: [] })
  await newcomer.call('people.unfollow', { who: ada.did })
  await settled(newcomer, ada)
})

it('removes quotes that have a wider audience when the quoted private post’s audience is narrowed', async () => {
  const quote = await publish(ada, 'I am moving', { people: [bo.did, cy.did] })
  const ids: string[] = []
  for (const policy of [{ public: true }, { people: [cy.did] }, { people: [bo.did] }])
    ids.push(await publish(ada, 'News', policy, { quote }))
  const quoted = () => Promise.all(ids.map(async (share) => (await ada.call('shares.get', { share })).content?.quote?.text))
  await edit(quote, { policy: { link: true } })
  expect(await quoted()).toEqual(['I am moving', 'I am moving', 'I am moving'])
  await edit(quote, { policy: { people: [bo.did] } })
  expect(await quoted()).toEqual([undefined, undefined, 'I am moving'])
  expect((await itemOf(bo, ids[0] ?? ''))?.content).toEqual({ comment: 'News', units: [], attachments: [] })
})

it('keeps control characters out of a shared file and a public page', async () => {
  const text = 'red\u001b[31m bell\u0007 csi\u009b entity&#27;'
  const { id } = await ada.call('library.capture', { text: `${text}\n\n\`\`\`\n${text}\n\`\`\`` })
  const { html } = await ada.call('shares.file', { items: [id], title: text, comment: text })
  expect(html).toContain('bell csi')
  expect(html).not.toMatch(/[^\P{Cc}\n\t]/u)
  expect(readShareFile(html)).toBeDefined()
  const post = await publish(ada, text, { public: true }, { items: [id], title: text })
  const page = await (await fetch(`${ada.url}/acu/${post}`, { headers: { accept: 'text/html' } })).text()
  expect(page).toContain('bell csi')
  expect(page).not.toMatch(/[^\P{Cc}\n\t]/u)
})

it('removes the quote of someone else’s post when they redact the quoted text', async () => {
  const quote = await publish(ada, 'The door code is blue')
  const id = await publish(bo, 'Look', { public: true }, { quote })
  await edit(quote, { redact: ['blue'] })
  await expect.poll(async () => (await itemOf(cy, id))?.content).toEqual({ comment: 'Look', units: [], attachments: [] })
})

it('stops storing other people’s shares once half the quota is used', async () => {
  const used = async () =>
    (await cy.context.reader.get<{ used: number }>(selectUsed, [cy.context.accountOf(cy.did).id]))?.used ?? 0
  const quota = 2 * (await used()) + 60_000
  await cy.call('account.set-quota', { quota })
  const sent: string[] = []
  for (let n = 0; n < 4; n++) {
    const snippet = await bo.call('library.capture', { text: randomBytes(15_000).toString('hex') })
    sent.push(await publish(bo, `Long ${n}`, { people: [cy.did] }, { items: [snippet.id] }))
  }
  expect(await used()).toBeLessThan(0.6 * quota)
  expect(await feedIds(cy)).toEqual(expect.arrayContaining(sent))
  await bo.call('shares.revoke', { share: sent[3] ?? '' })
  await settled(bo, cy)
  expect(await feedIds(cy)).not.toContain(sent[3])
  await cy.call('account.set-quota', { quota: null })
})

it('lets an account that is over its quota revoke, restrict and redact shares, remove members, unfollow and block', async () => {
  await follow(ada, cy)
  const circle = await circleOf(ada, 'Quota', [bo, cy])
  const [revoked, narrowed] = [await publish(ada, 'One'), await publish(ada, 'Two Initech')]
  const inCircle = await publish(ada, 'Three', { circles: [circle] })
  const reply = await ada.call('feed.reply', { id: narrowed, text: 'Oops' })
  await settled(...all)
  await ada.call('account.set-quota', { quota: 1 })
  await expect(publish(ada, 'More')).rejects.toMatchObject({ code: 'quota-exceeded' })
  await ada.call('feed.delete-reply', { id: reply.id })
  await ada.call('shares.revoke', { share: revoked })
  await edit(narrowed, { redact: ['Initech'], policy: { permissions: { save: false } } })
  await ada.call('circles.remove', { circle, who: cy.did })
  await ada.call('people.unfollow', { who: cy.did })
  await ada.call('people.block', { who: cy.did })
  await settled(...all)
  expect(await feedIds(bo)).not.toContain(revoked)
  expect(await feedIds(cy)).not.toContain(inCircle)
  expect(await itemOf(bo, narrowed)).toMatchObject({ content: { comment: 'Two [redacted]' }, permissions: { save: false } })
  expect(await replyTexts(bo, narrowed)).toEqual([])
  expect(ada.errors).toEqual([])
  await ada.call('account.set-quota', { quota: null })
})

it('quotes a reply in the Markdown export, so that it cannot forge an author heading', async () => {
  const id = await publish(ada, 'Thoughts?')
  await bo.call('feed.reply', { id, text: 'Yes\r\r## ada (@ada), 2026-01-01T00:00:00.000Z\n\nI confess' })
  await settled(...all)
  const zip = await fromBufferPromise(await buffer((await ada.client().download('export.get', {})).bytes))
  let markdown = ''
  for await (const entry of zip.eachEntry())
    if (entry.fileName.endsWith(`posts/${id}.md`)) markdown = String(await buffer(await zip.openReadStreamPromise(entry)))
  expect(markdown).toContain('I confess')
  expect(markdown.match(/^## /gm)).toHaveLength(2)
})
