/** More mails than a relay takes in the seconds of a quit, through Postfix and Dovecot. */
import { expect, it, type TestContext } from 'vitest'
import { keptProfiles } from '../../../node-core/social/people/collections.ts'
import { circleWith } from '../../bench/kit/large-circle.ts'
import { absentPeople } from '../../kit/mail/absent-people.ts'
import { mailNode, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { requires } from '../../kit/requires.ts'

const MEMBERS = 30

async function setUp(context: TestContext) {
  await requires(context, 'mail')
  const cleanup = new AsyncDisposableStack()
  context.onTestFinished(() => cleanup.disposeAsync())
  const relay = cleanup.use(await mailRelay())
  const ada = cleanup.use(await mailNode('ada', [relay]))
  async function circleOf(count: number) {
    const people = absentPeople(relay, count)
    const contacts = await Promise.all(people.map(({ bytes }) => ada.delivery.learn(ada.did, bytes)))
    // Without their profiles, Ada would also ask each of them for one.
    const profile = { handle: 'member', name: '', bio: '', updated: 1 }
    await ada.context.records(ada.did).update((batch) => {
      for (const { account } of contacts) batch.put(keptProfiles, account, { profile })
    })
    const circle = await circleWith(ada, `Circle of ${count}`, contacts)
    return {
      circle,
      post: () => ada.call('shares.create', { comment: 'Homework', policy: { circles: [circle] } }),
      /** The places of the members' mails among all that the relay has taken. */
      places: () => relay.submitted.flatMap(({ to }, place) => (people.some(({ address }) => to.includes(address)) ? place : [])),
    }
  }
  return { ada, circleOf }
}

it('finishes a post to a large circle at a quit, if the user can wait', async (context) => {
  const { ada, circleOf } = await setUp(context)
  const { post, places } = await circleOf(MEMBERS)
  await post()
  const reported: number[] = []
  expect(await ada.node.finishSending({ onOverdue: (left) => reported.push(left) })).toBe(0)
  expect(reported).toEqual([expect.toSatisfy((left: number) => left > 0 && left < MEMBERS)])
  expect(places()).toHaveLength(MEMBERS)
})

it('sends a post before the news of an invite link that was made earlier', async (context) => {
  const { ada, circleOf } = await setUp(context)
  const [large, small] = [await circleOf(MEMBERS), await circleOf(3)]
  await ada.call('invites.create', { circle: large.circle })
  await soon(() => ada.call('mail.status', {})).toMatchObject({ waiting: MEMBERS })
  await small.post()
  expect(await ada.node.finishSending()).toBeGreaterThan(0)
  expect(small.places()).toHaveLength(3)
})

it('puts a revocation into the mails of a post that are still waiting', async (context) => {
  const { ada, circleOf } = await setUp(context)
  const { post, places } = await circleOf(MEMBERS)
  const { id } = await post()
  await soon(() => places().length).toBeGreaterThan(8)
  await ada.call('shares.revoke', { share: id })
  const mailed = places().length
  expect(await ada.node.finishSending({ onOverdue() {} })).toBe(0)
  // One more post may have been on its way to the relay.
  expect(places().length).toBeLessThanOrEqual(mailed + MEMBERS + 1)
})
