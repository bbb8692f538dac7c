/** Shares with documents and sources, beside the release, and after an upgrade from 0.7.0. */
import { cpSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { expect, it, vi } from 'vitest'
import { importTurns, painting, said, upload, version, webPage } from '../../kit/exports/made-chats.ts'
import { exportOf } from '../../kit/exports/share-samples.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../../kit/nodes/released-node.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { circleOf, joinCircle } from '../../kit/social/feed.ts'
import { linkHost } from '../../kit/social/link-host.ts'

vi.setConfig({ testTimeout: 240_000 })
const url = 'https://plots.example/leeks'
const cited = said('Sow in April.', { citations: [webPage(url, 'Leeks', 13)] })

it('passes a post with its facts and its card through a member on the release', async (context) => {
  await requires(context, 'release')
  await using old = await userOn(await releasedMachine(), 'old')
  await using author = await socialNode({ handle: 'author' })
  await using late = await socialNode({ handle: 'late' })
  const circle = await circleOf(author, 'Growers', [])
  await author.call('circles.invite', { circle, who: `old@${old.host}` })
  await expect.poll(async () => (await old.call('circles.list', {})).items[0]?.state).toBe('invited')
  await old.call('circles.accept', { circle })
  await expect.poll(async () => (await old.call('circles.list', {})).items[0]?.state).toBe('active')
  await joinCircle(author, circle, late)
  await late.stop()

  const answer = [cited, painting, upload, version('Sow **leeks** first.', { doubt: 'unmatched-edit' })]
  const items = [await importTurns(author, 'Leeks', ['When?', answer], 'claude')]
  const { content, highlight } = await author.call('shares.preview', { items })
  const { id } = await author.call('shares.create', { items, policy: { circles: [circle] } })
  await expect
    .poll(() => old.call('posts.open', { post: id }))
    .toMatchObject({
      model: 'Claude',
      units: [
        {},
        { text: expect.stringContaining(url) },
        {},
        {},
        { kind: 'artifact', language: 'markdown', title: 'Sowing plan' },
      ],
    })
  expect((await old.call('feed.list', { cards: true })).items[0].highlight.text).toContain('Sowing plan')

  await author.stop()
  await late.start()
  const card = async () => (await late.call('feed.list', { cards: true })).items[0]?.highlight
  await expect.poll(card, { timeout: 45_000 }).toEqual(highlight)
  await expect.poll(() => late.call('posts.open', { post: id }), { timeout: 45_000 }).toEqual(content)
  expect(content).toMatchObject({ attachments: [{}, { origin: 'uploaded' }] })
  expect(content.units.at(-1).doubt).toBe('unmatched-edit')
})

const doubted = ['When?', [version('Sow **leeks** first.', { doubt: 'unmatched-edit' }), upload]]

it('opens an invite file with facts on the release, which knows the author', async (context) => {
  await requires(context, 'release')
  await using old = await userOn(await releasedMachine(), 'old')
  await using author = await socialNode({ handle: 'author' })
  await old.call('invites.accept', { text: (await author.call('invites.create', {})).link })
  const { id, invite } = await author.call('shares.invite', { items: [await importTurns(author, 'Leeks', doubted, 'claude')] })
  const { html } = await author.call('shares.invite-file', { link: invite.link })
  expect(await old.upload('shares.accept-file', {}, Buffer.from(html))).toMatchObject({ post: id })
})

it.for(['0.8.0', 'this release'])('opens an invite file with facts from a known author on %s', async (release, context) => {
  await requires(context, 'release')
  const machine = await (release === '0.8.0' ? releasedMachine({}, releases[release]) : newMachine())
  const file = join(machine.folder, 'chat.zip')
  await writeFile(file, await exportOf('Leeks', doubted, 'claude'))
  await machine.done(['import', file])
  await using author = await userOn(machine, 'author')
  await using friend = await socialNode({ handle: 'friend' })
  await friend.call('invites.accept', { text: (await author.call('invites.create', {})).link })
  const items = (await author.call('conversations.list', {})).items.map((item) => item.id)
  const { id, invite } = await author.call('shares.invite', { items })
  const { html } = await author.call('shares.invite-file', { link: invite.link })
  await author.stop()
  await friend.client().upload('shares.accept-file', {}, Readable.from([Buffer.from(html)]))
  expect((await friend.call('posts.open', { post: id })).units).toContainEqual(
    expect.objectContaining({ doubt: 'unmatched-edit' }),
  )
})

it.for(['zlib', 'none'])(
  'opens a hosted link with its picture and replies on the release, with compression %s',
  async (compression, context) => {
    await requires(context, 'release')
    await using old = await userOn(await releasedMachine(), 'old')
    await using author = await socialNode({ handle: 'author' })
    await using host = await linkHost()
    host.settings.compression = compression
    const items = [await importTurns(author, 'Leeks', ['When?', [said('$$\\frac{1}{2}$$'), painting]], 'claude')]
    const { id: share } = await author.call('shares.create', { items, policy: { link: true } })
    const { link } = await author.call('web-links.upload', { share, host: host.url })
    await author.call('web-links.answer', { share, text: 'In April.' })
    const { content, files, replies } = await old.call('web-links.open', { link })
    expect(content).toEqual((await author.call('shares.get', { share })).content)
    expect(Buffer.from(files[0], 'base64')).toHaveLength(content.attachments[0].size)
    expect(replies).toMatchObject([{ by: 'author', text: 'In April.' }])
  },
)

it('collects after the upgrade a reply that 0.10.0 has skipped', async (context) => {
  await requires(context, 'release')
  await using host = await linkHost()
  await using old = await releasedMachine({}, releases['0.10.0'])
  const before = await userOn(old, 'ada')
  const { id: share } = await before.call('shares.create', { comment: 'Leeks', policy: { link: true } })
  await host.commentOnPage((await before.call('web-links.upload', { share, host: host.url })).link, 'Kim', 'When?')
  await before.call('web-links.check', { share })
  expect((await before.call('web-links.replies', { share })).items).toEqual([])
  await before.stop()
  const machine = await newMachine()
  rmSync(machine.data, { recursive: true })
  cpSync(old.data, machine.data, { recursive: true })
  await using after = await userOn(machine, 'ada')
  await expect
    .poll(async () => (await after.call('web-links.replies', { share })).items, { timeout: 60_000 })
    .toMatchObject([{ name: 'Kim', text: 'When?' }])
})

it('adds nothing to a share of 0.7.0 until an edit was previewed', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.7.0'])
  const file = join(old.folder, 'chat.zip')
  await writeFile(
    file,
    await exportOf('Leeks', ['When?', [cited, version('First draft')], 'Again.', [version('Second')]], 'claude'),
  )
  await old.done(['import', file])
  const before = await userOn(old, 'ada')
  const items = (await before.call('conversations.list', {})).items.map((item) => item.id)
  const { id: share } = await before.call('shares.create', { items, policy: { link: true } })
  const { units } = (await before.call('shares.get', { share })).content
  await before.stop()
  const machine = await newMachine()
  rmSync(machine.data, { recursive: true })
  cpSync(old.data, machine.data, { recursive: true })
  await using after = await userOn(machine, 'ada')
  const shared = async () => (await after.call('shares.get', { share })).content.units

  expect(await after.call('shares.preview-update', { share })).toMatchObject({ turns: 0, removed: [] })
  await after.call('shares.edit', { share, comment: 'Unseen' })
  expect(await shared()).toEqual(units)

  const { digest, gainsResults } = await after.call('shares.preview', { share, comment: 'Seen' })
  expect(gainsResults).toBe(true)
  await after.call('shares.edit', { share, comment: 'Seen', digest })
  expect(JSON.stringify(await shared())).toContain(url)
  expect(JSON.stringify(await shared())).not.toContain('First draft')
})
