/** Fills the demo's two accounts through the API, as their users would. The accounts and their posts are fictional. */
import { setTimeout } from 'node:timers/promises'
import type { InputOf, NodeClient } from '../../node-core/bin/client/client.ts'

const PATIENCE_MS = 60_000

async function until(what: string, condition: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + PATIENCE_MS
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`Timed out while waiting for ${what}.`)
    await setTimeout(25)
  }
}

export async function seedDemo(alice: NodeClient, bob: NodeClient, sample: string): Promise<void> {
  const delivered = () =>
    until('delivery', async () => {
      for (const node of [alice, bob, alice, bob]) if ((await node.call('delivery.status', {})).pending > 0) return false
      return true
    })

  async function share(author: NodeClient, topic: string, input: InputOf<'shares.create'>): Promise<string> {
    const { items } = await author.call('conversations.list', {})
    const chosen = items.filter(({ title }) => title?.includes(topic)).map(({ id }) => id)
    const { id } = await author.call('shares.create', { items: chosen, ...input })
    for (const node of [alice, bob])
      await until('a post', async () => (await node.call('feed.list', {})).items.some((post) => post.id === id))
    return id
  }

  await Promise.all(
    [alice, bob].map(async (node) => {
      // A throwaway account needs no reminder to write down its phrase.
      await node.call('account.confirm-phrase', await node.call('account.phrase', {}))
      const { id } = await node.call('imports.open', { paths: [sample] })
      for await (const { event } of node.events('imports.events', { import: id })) if (event === 'done') break
    }),
  )
  const { handle: aliceAddress } = await alice.call('profile.set', {
    handle: 'alice',
    name: 'Alice',
    bio: 'A sample account. Learning Python and planning trips.',
  })
  const { handle: bobAddress } = await bob.call('profile.set', {
    handle: 'bob',
    name: 'Bob',
    bio: 'A sample account. Mental arithmetic and too much tea.',
  })
  await alice.call('people.follow', { who: bobAddress })
  await bob.call('people.follow', { who: aliceAddress })
  await delivered()

  const { id: circle } = await alice.call('circles.create', { name: 'Lisbon trip', description: 'Plans for March.' })
  await alice.call('circles.invite', { circle, who: bobAddress })
  await delivered()
  await bob.call('circles.accept', { circle })
  await delivered()

  await share(bob, 'timer for tea', {
    comment: 'You said your green tea is always bitter. Two minutes, not five!',
    policy: { people: [aliceAddress] },
  })
  const savings = await share(bob, 'savings double', {
    comment: 'I have used the rule of 72 for years without knowing where the 72 comes from. #maths',
    policy: { public: true },
  })
  const trip = await share(alice, 'Lisbon', {
    comment: 'A first draft for our three days. Is that too much walking? #travel',
    policy: { circles: [circle] },
  })
  const loop = await share(alice, 'loop skip', {
    comment: 'This bug cost me an hour. The three-step explanation finally made it click. #python',
    policy: { public: true },
  })

  await alice.call('feed.like', { id: savings })
  await bob.call('feed.like', { id: loop })
  await bob.call('feed.reply', {
    id: loop,
    text: 'Dictionaries at least raise a `RuntimeError` when you try this. Lists just carry on.',
  })
  const question = await bob.call('feed.reply', {
    id: trip,
    text: 'Eight kilometres on Saturday is a lot. Could the tile museum wait until Sunday?',
  })
  await delivered()
  await alice.call('feed.reply', { id: question.id, text: 'Yes, as long as we still catch the ferry before sunset.' })
  await delivered()
}
