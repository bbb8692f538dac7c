import { afterAll, expect, it } from 'vitest'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { follow, publish } from '../../kit/social/feed.ts'

const [alice, bob] = await Promise.all([socialNode({ handle: 'alice' }), socialNode({ handle: 'bob' })])
afterAll(() => Promise.all([alice.close(), bob.close()]))
const lookUp = async (who: string) => (await alice.call('people.lookup', { who })).id

it('finds a person by bare handle or display name only after the user has followed them', async () => {
  await bob.call('profile.set', { name: 'Bob Brown' })
  await expect(lookUp('@bob')).rejects.toMatchObject({ code: 'not-found' })
  await follow(alice, bob)
  for (const who of ['@bob', 'bob', 'bob brown', `@${bob.address}`]) expect(await lookUp(who)).toBe(bob.did)
})

it('does not match a contact’s display name when the lookup text is a domain name, such as “carol.invalid”', async () => {
  await bob.call('profile.set', { name: 'carol.invalid' })
  await settled(bob, alice)
  expect((await alice.call('people.get', { person: bob.did })).name).toBe('carol.invalid')
  await expect(lookUp('carol.invalid')).rejects.toThrow()
})

it('shows the author’s display name in a conversation saved from their post', async () => {
  await bob.call('profile.set', { name: 'Bob' })
  const id = await publish(bob, 'worth keeping')
  await settled(bob, alice)
  const { id: conversation } = await alice.call('feed.save', { id })
  expect((await alice.call('conversations.units', { conversation })).items[0]).toMatchObject({ role: 'user', author: 'Bob' })
})
