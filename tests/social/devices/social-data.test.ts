/** Social data on a second node, in a backup, in an export, and on disk. */
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { restoreBackup } from '../../../node-core/app/restore/restore.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, publish, replyTexts } from '../../kit/social/feed.ts'
import { opened, textOf } from '../../kit/store/exported.ts'

const [alice, bob] = await Promise.all([socialNode({ handle: 'alice' }), socialNode({ handle: 'bob' })])
const device = { clock: systemClock, random: systemRandom, device: { name: 'second', kind: 'desktop' } } as const
let shared: string
let own: string
beforeAll(async () => {
  await alice.call('profile.set', { name: 'Alice Marmalade' })
  await bob.client().upload('profile.set-avatar', {}, Readable.from([await readFile('resources/package/icons/32x32.png')]))
  await follow(bob, alice)
  shared = await publish(alice, 'Private marmalade', { circles: [await circleOf(alice, 'Kitchen', [bob])] })
  await publish(alice, 'Public #marmalade')
  await publish(alice, 'Not for keeping', { people: [bob.did], permissions: { save: false } })
  own = await publish(bob, 'My link', { link: true })
  await bob.call('feed.reply', { id: shared, text: 'More marmalade' })
  await settled(alice, bob)
})
afterAll(() => Promise.all([alice.close(), bob.close()]))

async function expectBobsData(node: SocialNode): Promise<void> {
  expect((await node.call('profile.get', {})).profile).toMatchObject({ username: 'bob', following: 1 })
  expect((await node.call('people.list', {})).items).toMatchObject([{ name: 'Alice Marmalade', handle: alice.address }])
  expect((await node.call('circles.list', {})).items).toMatchObject([{ name: 'Kitchen', state: 'active' }])
  expect(await feedIds(node)).toEqual(expect.arrayContaining([shared, own]))
  expect(await replyTexts(node, shared)).toContain('More marmalade')
  await expect
    .poll(async () => (await node.client().download('people.avatar', { person: bob.did })).size, longPoll)
    .toBeGreaterThan(0)
}

it('writes no post, reply, hashtag or contact name to the data directory in plaintext', async () => {
  const files = (await readdir(bob.data, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile())
  expect(files.length).toBeGreaterThan(1)
  for (const { parentPath, name } of files)
    expect(/marmalade/i.test(await readFile(join(parentPath, name), 'latin1')), name).toBe(false)
})

it('exports posts, follows and circles as readable files, leaving out keys and posts that forbid saving', async () => {
  const { files } = await opened(await buffer((await bob.client().download('export.get', {})).bytes))
  const read = (path: string) => textOf(files.find((file) => file.path === `social/${path}`))
  expect(await textOf(files.find(({ path }) => path.endsWith(` ${shared.slice(0, 10)}.md`)))).toMatch(
    /Alice Marmalade.*Private marmalade.*More marmalade/s,
  )
  expect(JSON.parse(await read('following.json'))).toMatchObject([{ id: alice.did }])
  expect(JSON.parse(await read('circles.json'))).toMatchObject([{ name: 'Kitchen', members: [{}, {}] }])
  expect(JSON.parse(await read(`shares/${own}.json`))).toMatchObject({ policy: { link: true } })
  expect(await read('avatar.png')).toContain('PNG')
  const everything = (await Promise.all(files.map(textOf))).join()
  const { link } = await bob.call('shares.get', { share: own })
  for (const secret of [link?.split('#')[1] ?? '', '"key"', 'Not for keeping']) expect(everything).not.toContain(secret)
})

it('syncs the profile, contacts, circles, posts and read marks with an account’s second node, which can then send replies', async () => {
  await using second = await socialNode({ prepare: pairedWith(bob, device.device) })
  await expectBobsData(second)
  await second.call('feed.reply', { id: shared, text: 'From my laptop' })
  await expect.poll(() => replyTexts(alice, shared), longPoll).toContain('From my laptop')

  const unreadCircles = async (node: SocialNode) => Object.keys((await node.call('feed.unread', {})).circles ?? {})
  const [circle] = await unreadCircles(second)
  expect(await unreadCircles(bob)).toEqual([circle])
  await second.call('feed.mark-seen', { circle })
  await expect.poll(() => unreadCircles(bob), longPoll).toEqual([])
  await second.call('circles.set-notifications', { circle, level: 'replies' })
  await expect.poll(() => bob.call('circles.get', { circle }), longPoll).toMatchObject({ notifications: 'replies' })

  const later = await publish(alice, 'Soon gone', { people: [bob.did] })
  await expect.poll(() => feedIds(second), longPoll).toContain(later)
  await alice.call('shares.revoke', { share: later })
  await expect.poll(() => feedIds(second), longPoll).not.toContain(later)
})

it('restores the profile, contacts, circles, posts and replies from a backup', async () => {
  const { phrase } = await bob.call('account.phrase', {})
  const path = join(alice.data, 'backup')
  await writeFile(path, (await bob.client().download('backups.get', {})).bytes)
  await Promise.all([alice.stop(), bob.stop()])
  await using restored = await socialNode({
    prepare: (dataDirectory, keychain) => restoreBackup(path, { ...device, dataDirectory, keychain, phrase }),
  })
  await expectBobsData(restored)
})
