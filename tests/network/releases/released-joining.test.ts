/** Invites and joins between a released node and a current one. */
import { expect, it } from 'vitest'
import { connectedToMail, mailNode, soon, trusting } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine } from '../../kit/nodes/released-node.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { publish } from '../../kit/social/feed.ts'

const feedOf = async ({ call }: Pick<ProcessNode, 'call'>) => (await call('feed.list', {})).items.map(({ id }) => id)
const messagesOf = async ({ call }: Pick<ProcessNode, 'call'>) => (await call('chats.messages', {})).items

it.for(['released', 'current'])(
  'joins, shares, chats and revokes with the release by mail alone when the %s node invites',
  async (who, context) => {
    for (const requirement of ['release', 'mail'] as const) await requires(context, requirement)
    await using relay = await mailRelay()
    // Neither address can be reached, so mail is the only route.
    const settings = { mail: true, publicUrl: 'https://127.0.0.1:1' }
    await using released = await userOn(await trusting([relay], await releasedMachine()), 'released', undefined, settings)
    await using current = await mailNode('current', [relay], { settings: { publicUrl: 'https://127.0.0.1:2' } })
    await connectedToMail(released, 1)
    const [inviter, friend] = who === 'released' ? [released, current] : [current, released]
    const { id: circle } = await inviter.call('circles.create', { name: 'Family' })
    await friend.call('invites.accept', { text: (await inviter.call('invites.create', { circle })).link })
    await soon(async () => (await friend.call('circles.list', {})).items).toMatchObject([{ state: 'active' }])

    await Promise.all(
      (
        [
          [inviter, friend],
          [friend, inviter],
        ] as const
      ).map(async ([author, reader]) => {
        const { id } = await author.call('shares.create', { comment: 'By mail', policy: { circles: [circle] } })
        const { id: chat } = await author.call('chats.open', { who: reader.did })
        const message = await author.call('chats.send', { chat, text: 'Hello' })
        await soon(() => feedOf(reader)).toContain(id)
        await reader.call('feed.reply', { id, text: 'Well put' })
        await soon(() => author.call('feed.thread', { id })).toMatchObject({ replies: [{ text: 'Well put' }] })
        await soon(() => messagesOf(reader)).toContainEqual(expect.objectContaining({ id: message.id }))
        await author.call('shares.revoke', { share: id })
        await soon(() => feedOf(reader)).not.toContain(id)
      }),
    )
    for (const node of [released, current]) expect(await node.call('delivery.status', {})).toMatchObject({ failed: 0 })
    expect(current.errors).toEqual([])
  },
)

it('gives a released node the posts since its invitation after it joins, and a newcomer’s post once the owner is back', async (context) => {
  await requires(context, 'release')
  await using old = await userOn(await releasedMachine(), 'old')
  await using owner = await socialNode({ handle: 'owner' })
  await using newcomer = await socialNode({ handle: 'newcomer' })
  const { id: circle } = await owner.call('circles.create', { name: 'Family' })
  const policy = { circles: [circle] }
  await publish(owner, 'Before the invitation', policy)
  await owner.call('circles.invite', { circle, who: await old.invite() })
  const welcome = await publish(owner, 'Welcome', policy)
  await old.call('circles.accept', { circle })
  await expect.poll(() => feedOf(old)).toEqual([welcome])

  await owner.call('circles.invite', { circle, who: newcomer.address })
  await settled(owner)
  await owner.stop()
  const { id: byOld } = await old.call('shares.create', { comment: 'Hello', policy })
  await newcomer.call('circles.accept', { circle })
  const { id: byNewcomer } = await newcomer.call('shares.create', { comment: 'Glad to be here', policy })
  await newcomer.node.idle()
  await owner.start()
  await newcomer.call('delivery.retry', {})
  await expect.poll(() => feedOf(old)).toEqual([byNewcomer, byOld, welcome])
  await expect.poll(() => feedOf(newcomer)).toEqual([byNewcomer, byOld])
  expect(await newcomer.call('delivery.status', {})).toMatchObject({ failed: 0 })
})
