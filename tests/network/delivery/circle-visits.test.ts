/** How many starts of VIVIM it takes to join a circle, through Postfix and Dovecot. No two nodes ever run together. */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { ignoreErrors } from '../../../node-core/contract/errors.ts'
import { exchanged, mailNode, session, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { setUpWith } from '../../kit/requires.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

let relays: TestRelay[]
let ada: SocialNode
let bo: SocialNode
setUpWith('mail', async (cleanup) => {
  relays = [cleanup.use(await mailRelay())]
  ada = cleanup.use(await mailNode('ada', relays))
  await ada.stop()
  bo = cleanup.use(await mailNode('bo', relays))
  await bo.stop()
})

const MAX_VISITS = 8

/** Ada and Bo take turns, and do `actions` on the first visits. Returns the first visit on which `reader` finds `isDone`. */
async function countVisits(
  actions: (() => Promise<unknown>)[],
  reader: SocialNode,
  isDone: () => Promise<boolean>,
): Promise<number> {
  for (let visit = 1; visit <= MAX_VISITS; visit++) {
    const node = visit % 2 === 1 ? ada : bo
    await node.start()
    await exchanged(node, relays)
    await actions[visit - 1]?.().then(() => exchanged(node, relays))
    const isLast = node === reader && (await isDone())
    await node.stop()
    expect(node.errors).toEqual([])
    if (isLast) return visit
  }
  return Infinity
}
const post = async (author: SocialNode, circle: string, comment: string): Promise<string> =>
  (await author.call('shares.create', { comment, policy: { circles: [circle] } })).id

async function joinByLink() {
  let [circle, link, welcome] = ['', '', '']
  let read: string[] = []
  const visits = await countVisits(
    [
      async () => {
        circle = (await ada.call('circles.create', { name: 'Family' })).id
        await post(ada, circle, 'Before the invite')
        link = (await ada.call('invites.create', { circle })).link
        welcome = await post(ada, circle, 'Welcome')
      },
      async () => {
        await bo.call('invites.accept', { text: link })
        await soon(async () => (await bo.call('invites.connections', {})).items).toMatchObject([{ mailed: true }])
      },
    ],
    bo,
    async () => {
      read = await feedIds(bo)
      return (await bo.call('circles.list', {})).items.some(({ confirmed }) => confirmed)
    },
  )
  return { visits, read, welcome }
}
/** The link also makes the two friends, which the other tests need. */
let joined: ReturnType<typeof joinByLink> | undefined
const becomeFriends = () => (joined ??= joinByLink())

it('makes the user of a circle link a member on visit 4, with the posts since the link was made', async () => {
  const { visits, read, welcome } = await becomeFriends()
  expect([visits, read]).toEqual([4, [welcome]])
})

it('lets a friend who is added to a circle accept, read and write on visit 2', async () => {
  await becomeFriends()
  let [circle, welcome, written] = ['', '', '']
  const visits = await countVisits(
    [
      async () => {
        circle = (await ada.call('circles.create', { name: 'Bakers' })).id
        await post(ada, circle, 'Before the invitation')
        await ada.call('circles.invite', { circle, who: bo.did })
        // Too large to travel inside the post's message.
        const pictures = [await ada.client().upload('shares.add-picture', {}, Readable.from([noisePicture(200)]))]
        welcome = (await ada.call('shares.create', { comment: 'Welcome', pictures, policy: { circles: [circle] } })).id
      },
      async () => {
        await bo.call('circles.accept', { circle })
        written = await post(bo, circle, 'Glad to be here')
        await soon(() => feedIds(bo, { circle })).toContain(welcome)
        const picture = await bo.client().download('posts.file', { post: welcome, index: 0 })
        expect((await buffer(picture.bytes)).length).toBeGreaterThan(200_000)
        await bo.call('feed.reply', { id: welcome, text: 'Thank you' })
      },
    ],
    bo,
    async () => (await feedIds(bo, { circle })).join() === [written, welcome].join(),
  )
  expect(visits).toBe(2)
  await session(ada, relays, async () => {
    expect(await feedIds(ada)).toContain(written)
    expect(await replyTexts(ada, welcome)).toEqual(['Thank you'])
  })
})

it('reads a change of members that waits in the mailbox before it sends a post made just after the start', async () => {
  await becomeFriends()
  let circle = ''
  await session(ada, relays, async () => {
    circle = (await ada.call('circles.create', { name: 'Hikers' })).id
    await ada.call('circles.invite', { circle, who: bo.did })
  })
  await session(bo, relays, () => bo.call('circles.accept', { circle }))
  await session(ada, relays, () => ada.call('circles.remove', { circle, who: bo.did }))
  await bo.start()
  // The node refuses the post if it has read the removal already. Otherwise the post waits for the mail.
  const id = await post(bo, circle, 'Too late').catch(ignoreErrors('not-found'))
  await exchanged(bo, relays)
  if (id) await soon(() => bo.call('shares.get', { share: id })).toMatchObject({ noRecipients: 'withdrawn' })
  await bo.stop()
  await session(ada, relays, async () => {
    expect(JSON.stringify(await ada.call('feed.list', {}))).not.toContain('Too late')
  })
})
