/** Removals and reports in a circle that has a member, or an owner, on release 0.10.0. */
import { expect, it, vi } from 'vitest'
import { userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../../kit/nodes/released-node.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { feedIds } from '../../kit/social/feed.ts'

vi.setConfig({ testTimeout: 240_000 })
type Member = Pick<SocialNode, 'address' | 'call' | 'did'>
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 30_000 })
const repliesAt = async ({ call }: Member, id: string) =>
  (await call('feed.thread', { id, stored: true })).replies.map(({ text }) => text)

async function start(ownerIs: 'old' | 'ada') {
  await using cleanup = new AsyncDisposableStack()
  const released = cleanup.use(await userOn(await releasedMachine({}, releases['0.10.0']), 'old'))
  const old: Member = { ...released, address: `old@${released.host}` }
  const [ada, bo] = [cleanup.use(await socialNode({ handle: 'ada' })), cleanup.use(await socialNode({ handle: 'bo' }))]
  const all = [old, ada, bo]
  const owner = ownerIs === 'old' ? old : ada
  const { id: circle } = await owner.call('circles.create', { name: 'Garden' })
  for (const member of all.filter((one) => one !== owner)) {
    await owner.call('circles.invite', { circle, who: member.address, role: member === ada ? 'moderator' : 'member' })
    await soon(async () => (await member.call('circles.list', {})).items[0]?.state).toBe('invited')
    await member.call('circles.accept', { circle })
  }
  for (const { call } of all) await soon(async () => (await call('circles.get', { circle })).memberCount).toBe(3)
  async function share({ call }: Member, comment: string): Promise<string> {
    const { id } = await call('shares.create', { comment, policy: { circles: [circle] } })
    for (const member of all) await soon(() => feedIds(member)).toContain(id)
    return id
  }
  const remove = (id: string) => ada.call('circle-moderation.remove', { circle, id })
  return Object.assign(cleanup.move(), { old, ada, bo, circle, share, remove })
}

it('takes a removed post and a removed reply from a member on the release', async (context) => {
  await requires(context, 'release')
  await using world = await start('ada')
  const { old, bo, share, remove } = world
  const [post, question] = [await share(bo, 'Buy pills'), await share(old, 'When to sow?')]
  const { id: reply } = await bo.call('feed.reply', { id: question, text: 'Silly' })
  for (const member of [old, world.ada]) await soon(() => repliesAt(member, question)).toEqual(['Silly'])
  for (const id of [post, reply]) await remove(id)
  await soon(() => feedIds(old)).toEqual([question])
  await soon(() => repliesAt(old, question)).toEqual([])
})

it('keeps a removed text hidden when its writer on the release edits it', async (context) => {
  await requires(context, 'release')
  await using world = await start('ada')
  const { old, ada, bo, circle, share, remove } = world
  const [post, question] = [await share(old, 'Buy pills'), await share(bo, 'When to sow?')]
  const { id: reply } = await old.call('feed.reply', { id: question, text: 'Silly' })
  await soon(() => repliesAt(ada, question)).toEqual(['Silly'])
  expect((await ada.call('circle-moderation.options', { circle, person: old.did })).outdated).toMatchObject([{ id: old.did }])
  for (const id of [post, reply]) await remove(id)
  await soon(() => repliesAt(old, question)).toEqual([])
  await old.call('shares.edit', { share: post, comment: 'Still for sale' })
  const later = await share(old, 'Nice weather')
  await soon(async () => (await old.call('delivery.status', {})).pending).toBe(0)
  for (const member of [ada, bo]) expect(await feedIds(member)).toEqual([later, question])
})

it('hides a post under an owner on the release, who cannot confirm the removal or take a report', async (context) => {
  await requires(context, 'release')
  await using world = await start('old')
  const { old, ada, bo, circle, share, remove } = world
  const post = await share(bo, 'Buy pills')
  expect(await ada.call('circle-moderation.options', { circle, person: bo.did })).toMatchObject({
    recipients: [],
    unreached: [{ id: old.did }],
  })
  await remove(post)
  await soon(async () => (await bo.call('circle-moderation.list', { circle })).items).toMatchObject([{ state: 'waiting' }])
  await soon(async () => (await ada.call('delivery.status', {})).pending).toBe(0)
  expect([await feedIds(ada), await feedIds(old)]).toEqual([[], [post]])
})
