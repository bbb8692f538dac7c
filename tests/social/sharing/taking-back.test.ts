import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { fromBufferPromise } from 'yauzl'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { widensQuote } from '../../../node-core/contract/api/social/shares.ts'
import { readShareFile } from '../../../node-core/library/share-file/index.ts'
import { usageOf } from '../../../node-core/log/quota.ts'
import { createReaders } from '../../../node-core/social/sharing/store/public-fetchers.ts'
import { inlineWriter } from '../../kit/nodes/inline-writer.ts'
import { nodeOf, prepareWorld } from '../../kit/nodes/prepared-world.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { start } = await prepareWorld(async ({ follow, machines: [ada, bo, cy] }) => {
  await follow(bo, ada)
  await follow(cy, bo)
})

/** Bo follows Ada, and Cy follows Bo. `edit` changes a share of Ada's. */
async function startChain(size?: number) {
  const world = await start(size)
  const [ada, bo, cy, newcomer] = world.machines
  async function edit(share: string, changes: object) {
    await ada.call('shares.edit', { share, ...changes })
    await world.settle()
  }
  return { ...world, ada, bo, cy, newcomer, edit }
}
const itemOf = async (node: Machine, id: string) =>
  (await node.call('feed.list', { limit: 200 })).items.find((one) => one.id === id)

it('applies the author’s later redaction and stricter permissions for people who got a post through a reshare', async () => {
  await using world = await startChain()
  const { ada, bo, cy, publish, edit, settle } = world
  const id = await publish(ada, 'Our client is Initech')
  await bo.call('feed.reshare', { id })
  await settle()
  await edit(id, { redact: ['Initech'], policy: { permissions: { save: false } } })
  expect((await itemOf(cy, id))?.content.comment).toBe('Our client is [redacted]')
  await expect(cy.call('feed.save', { id })).rejects.toMatchObject({ code: 'forbidden' })
  await edit(id, { policy: { public: false, people: [bo.did] } })
  expect([(await feedIds(bo)).includes(id), (await feedIds(cy)).includes(id)]).toEqual([true, false])
})

it('fetches the author’s edits when a reshared post is opened or saved by a reader whom the author has no record of', async () => {
  await using world = await startChain()
  const { ada, bo, cy, publish, edit, settle } = world
  const [opened, saved] = [await publish(ada, 'Our client is Globex'), await publish(ada, 'Keep this')]
  for (const id of [opened, saved]) await bo.call('feed.reshare', { id })
  await settle()
  for (const id of [opened, saved]) await createReaders(nodeOf(ada).context).forget(ada.did, id)
  await edit(opened, { redact: ['Globex'] })
  await edit(saved, { policy: { permissions: { save: false } } })
  expect((await itemOf(cy, opened))?.content.comment).toBe('Our client is Globex')
  await cy.call('feed.thread', { id: opened })
  await expect.poll(async () => (await itemOf(cy, opened))?.content.comment).toBe('Our client is [redacted]')
  // Saving waits only a second for the author, so on a slow machine it may succeed.
  await cy.call('feed.save', { id: saved }).catch(() => {})
  await expect.poll(async () => (await itemOf(cy, saved))?.permissions.save).toBe(false)
})

it('removes the quoted text from a public post when the private post that it quotes is revoked', async () => {
  await using world = await startChain(4)
  const { ada, bo, newcomer, circleOf, follow, publish, settle } = world
  const circles = [await circleOf(ada, 'Close', [bo])]
  const quote = await publish(ada, 'I am leaving my job', { circles })
  const { privateQuote } = await ada.call('shares.preview', { comment: 'News', quote })
  expect([widensQuote(privateQuote, { public: true }), widensQuote(privateQuote, { circles })]).toEqual([true, false])
  const id = await publish(ada, 'News', { public: true }, { quote })
  expect((await itemOf(bo, id))?.content.quote?.text).toBe('I am leaving my job')
  await ada.call('shares.revoke', { share: quote })
  await settle()
  await follow(newcomer, ada)
  for (const node of [ada, bo, newcomer])
    expect((await itemOf(node, id))?.content).toEqual({ comment: 'News', units: [], attachments: [] })
})

it('removes a private post’s quoted text from posts with a wider audience when the private post loses a recipient', async () => {
  await using world = await startChain()
  const { ada, bo, cy, publish, edit } = world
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

it('strips control characters from a share’s text in its HTML file and on its public web page', async () => {
  await using ada = await socialNode({ handle: 'ada', startWriter: inlineWriter(systemClock) })
  const text = 'red\u001b[31m bell\u0007 csi\u009b entity&#27;'
  const { id } = await ada.call('library.capture', { text: `${text}\n\n\`\`\`\n${text}\n\`\`\`` })
  const { html } = await ada.call('shares.file', { items: [id], title: text, comment: text })
  expect(html).toContain('bell csi')
  expect(html).not.toMatch(/[^\P{Cc}\n\t]/u)
  expect(readShareFile(html)).toBeDefined()
  const { id: post } = await ada.call('shares.create', { comment: text, policy: { public: true }, items: [id], title: text })
  const page = await (await fetch(`${ada.url}/acu/${post}`, { headers: { accept: 'text/html' } })).text()
  expect(page).toContain('bell csi')
  expect(page).not.toMatch(/[^\P{Cc}\n\t]/u)
})

it('removes a quote from the user’s post when the quoted post’s author redacts a word in the quoted text', async () => {
  await using world = await startChain()
  const { ada, bo, cy, publish, edit } = world
  const quote = await publish(ada, 'The door code is blue')
  const id = await publish(bo, 'Look', { public: true }, { quote })
  await edit(quote, { redact: ['blue'] })
  await expect.poll(async () => (await itemOf(cy, id))?.content).toEqual({ comment: 'Look', units: [], attachments: [] })
})

it('uses under 60% of a recipient’s storage quota when large shares arrive, yet lists every share in the feed', async () => {
  await using world = await startChain()
  const { bo, cy, publish, settle } = world
  const { context } = nodeOf(cy)
  const used = async () => (await usageOf(context.reader, context.accountOf(cy.did).id)).used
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
  await settle()
  expect(await feedIds(cy)).not.toContain(sent[3])
})

it('lets an account that is over its quota revoke, restrict and redact shares, remove members, unfollow and block', async () => {
  await using world = await startChain()
  const { ada, bo, cy, circleOf, follow, publish, edit, settle } = world
  await follow(ada, cy)
  const circle = await circleOf(ada, 'Quota', [bo, cy])
  const [revoked, narrowed] = [await publish(ada, 'One'), await publish(ada, 'Two Initech')]
  const inCircle = await publish(ada, 'Three', { circles: [circle] })
  const reply = await ada.call('feed.reply', { id: narrowed, text: 'Oops' })
  await settle()
  await ada.call('account.set-quota', { quota: 1 })
  await expect(publish(ada, 'More')).rejects.toMatchObject({ code: 'quota-exceeded' })
  await ada.call('feed.delete-reply', { id: reply.id })
  await ada.call('shares.revoke', { share: revoked })
  await edit(narrowed, { redact: ['Initech'], policy: { permissions: { save: false } } })
  await ada.call('circles.remove', { circle, who: cy.did })
  await ada.call('people.unfollow', { who: cy.did })
  await ada.call('people.block', { who: cy.did })
  await settle()
  expect(await feedIds(bo)).not.toContain(revoked)
  expect(await feedIds(cy)).not.toContain(inCircle)
  expect(await itemOf(bo, narrowed)).toMatchObject({ content: { comment: 'Two [redacted]' }, permissions: { save: false } })
  expect(await replyTexts(bo, narrowed)).toEqual([])
  expect(ada.errors).toEqual([])
})

it('does not let a heading in a reply’s text pass as an author heading in the Markdown export', async () => {
  await using world = await startChain(2)
  const { ada, bo, publish, settle } = world
  const id = await publish(ada, 'Thoughts?')
  await bo.call('feed.reply', { id, text: 'Yes\r\r### ada (@ada) · 2026-01-01 00:00 UTC\n\nI confess' })
  await settle()
  const zip = await fromBufferPromise(
    await buffer((await inProcessClient(nodeOf(ada), ada.did).download('export.get', {})).bytes),
  )
  let markdown = ''
  for await (const entry of zip.eachEntry())
    if (entry.fileName.endsWith(` ${id.slice(0, 10)}.md`)) markdown = String(await buffer(await zip.openReadStreamPromise(entry)))
  expect(markdown).toContain('I confess')
  expect(markdown.match(/^### /gm)).toHaveLength(1)
})
