/** Fills the demo's accounts through the API, as their users would in a week. The accounts and their posts are fictional. */

import { createReadStream, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { InputOf, NodeClient } from '../../node-core/bin/client/client.ts'
import { did } from '../../node-core/contract/api/fields.ts'
import { balconyExport } from './balcony.ts'
import { seedFollowedSession } from './followed-session.ts'
import { claudeExport, importJson, importSession } from './import-session.ts'
import { longSession, longTurns } from './long-session.ts'

const PATIENCE_MS = 60_000
/** Enough of a session description to ring. Nobody answers. */
const CALL_OFFER = `v=0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=fingerprint:sha-256 ${Array(32).fill('AA').join(':')}\r\n`
export const WEEK_HOURS = 7 * 24

const profiles = {
  alice: { name: 'Alice', bio: 'A sample account. Learning Python and planning trips.' },
  bob: { name: 'Bob', bio: 'A sample account. Mental arithmetic and too much tea.' },
  emi: { name: 'Emi', bio: 'A sample account. Cooks for three, mostly in a hurry.' },
  samir: { name: 'Samir', bio: 'A sample account. Has a cat and very patient neighbours.' },
}

interface Demo {
  readonly nodes: Readonly<Record<keyof typeof profiles, NodeClient>>
  /** The folder of the sample export. */
  readonly sample: string
  /** Sets the nodes' clock. It only moves forward. */
  hoursAgo(hours: number): void
  /** Tells the user which step begins. */
  progress(step: string): void
}

async function until(what: string, condition: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + PATIENCE_MS
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`Timed out while waiting for ${what}.`)
    await setTimeout(25)
  }
}

async function importFrom(node: NodeClient, path: string): Promise<void> {
  const { id } = await node.call('imports.open', { paths: [path] })
  for await (const { event } of node.events('imports.events', { import: id })) if (event === 'done') break
}

/** Imports a file of `conversations` as an export, because a transcript has no dates. */
async function importWritten(node: NodeClient, name: string, hoursAgo: number): Promise<void> {
  const file = readFileSync(join(import.meta.dirname, 'conversations', `${name}.md`), 'utf8')
  const [title = '', ...texts] = file.split(/^## (?:User|Assistant)$/m).map((part) => part.trim())
  const turns = texts.map((text) => [{ type: 'text', text }])
  await importJson(node, 'conversations.json', claudeExport(name, title.slice(2), turns, Date.now() - hoursAgo * 3_600_000))
}

export async function seedDemo({ nodes, sample, hoursAgo, progress }: Demo): Promise<void> {
  const { alice, bob, emi, samir } = nodes
  const everyone = Object.values(nodes)
  const delivered = () =>
    until('delivery', async () => {
      for (const node of [...everyone, ...everyone]) if ((await node.call('delivery.status', {})).pending > 0) return false
      return true
    })
  async function at(hours: number): Promise<void> {
    await delivered()
    hoursAgo(hours)
  }
  const idOf = async (node: NodeClient): Promise<string> => (await node.call('profile.get', {})).profile?.id ?? ''
  const addressOf = async (node: NodeClient): Promise<string> => (await node.call('profile.get', {})).profile?.handle ?? ''
  const follow = async (node: NodeClient, other: NodeClient) => node.call('people.follow', { who: await addressOf(other) })

  /** Shares the conversation whose title has `topic`, if given, and waits until `readers` have the post. */
  async function share(author: NodeClient, topic: string | undefined, readers: NodeClient[], input: InputOf<'shares.create'>) {
    const { items } = await author.call('conversations.list', {})
    const chosen = items.filter(({ title }) => topic && title?.includes(topic)).map(({ id }) => id)
    const { id } = await author.call('shares.create', { items: chosen, ...input })
    for (const node of [author, ...readers])
      await until('a post', async () => (await node.call('feed.list', {})).items.some((post) => post.id === id))
    return id
  }
  async function circleOf(owner: NodeClient, members: NodeClient[], name: string, description: string): Promise<string> {
    const { id: circle } = await owner.call('circles.create', { name, description })
    for (const member of members) await owner.call('circles.invite', { circle, who: await addressOf(member) })
    await delivered()
    return circle
  }

  progress('Importing conversations')
  await Promise.all(
    Object.entries(nodes).map(async ([handle, node]) => {
      // A throwaway account needs no reminder to write down its phrase, or to make backups.
      await node.call('account.confirm-phrase', await node.call('account.phrase', {}))
      await node.call('backups.set-schedule', { folder: null, every: 24, keep: 3 })
      await importFrom(node, sample)
      await node.call('profile.set', { handle, ...profiles[handle as keyof typeof profiles] })
    }),
  )
  progress('Making friends')
  for (const friend of [bob, emi]) await Promise.all([follow(alice, friend), follow(friend, alice)])
  await Promise.all([follow(bob, emi), follow(emi, bob), follow(samir, bob), follow(bob, samir)])
  await delivered()
  const lisbon = await circleOf(alice, [bob, emi], 'Lisbon trip', 'Three days in March. Plans, bookings and second thoughts.')
  for (const member of [bob, emi]) await member.call('circles.accept', { circle: lisbon })

  progress('Sharing a week of posts')
  await at(150)
  await share(bob, 'timer for tea', [alice], {
    comment: 'You said your green tea is always bitter. Two minutes, not five!',
    policy: { people: [await idOf(alice)] },
  })
  await at(122)
  const letter = await share(samir, 'رسالة', [bob], {
    comment: 'My neighbours fed the cat for five days. I needed help saying thank you properly.',
    policy: { public: true },
  })
  await bob.call('feed.like', { id: letter })
  await at(98)
  const lunch = await share(emi, 'お弁当', [alice, bob], {
    comment: 'Salmon, spinach and an omelette in fifteen minutes. It took me twenty. #cooking',
    policy: { public: true },
  })
  await alice.call('feed.like', { id: lunch })
  await alice.call('feed.reply', { id: lunch, text: 'Does the omelette survive until noon?' })
  await at(75)
  const picture = createReadStream(join(import.meta.dirname, '../sample/alfama.webp'))
  const { blob } = await emi.upload('shares.add-picture', {}, picture)
  await share(emi, undefined, [alice], {
    comment: 'This is the view I want on the first evening.',
    pictures: [{ blob, alt: 'A yellow tram below red roofs at sunset' }],
    policy: { public: true },
  })
  await at(52)
  const trip = await share(alice, 'Lisbon', [bob, emi], {
    comment: 'A first draft for our three days. Is that too much walking? #travel',
    policy: { circles: [lisbon] },
  })
  await at(49)
  const text = 'Eight kilometres on Saturday is a lot. Could the tile museum wait until Sunday?'
  const question = await bob.call('feed.reply', { id: trip, text })
  await emi.call('feed.like', { id: trip })
  await at(47)
  await alice.call('feed.reply', { id: question.id, text: 'Yes, as long as we still catch the ferry before sunset.' })
  await at(30)
  await alice.call('notifications.read', {})
  await follow(samir, alice)
  await circleOf(emi, [alice], 'Weeknight dinners', 'What worked, and what the children refused.')
  await at(26)
  const savings = await share(bob, 'savings double', [alice, emi], {
    comment: 'I have used the rule of 72 for years without knowing where the 72 comes from. #maths',
    policy: { public: true },
  })
  for (const reader of [alice, emi]) await reader.call('feed.like', { id: savings })
  await at(20)
  await importWritten(alice, 'bicycle', 21)
  await share(alice, 'A click', [bob], {
    comment: 'Before you order that part: try this. It cost me a spoonful of grease.',
    highlight:
      'Ride the same hill twice, once seated and once standing on the pedals. If the click stops when you stand, look at the saddle and the seat post, however much it sounds like the cranks.',
    policy: { people: [await idOf(bob)] },
  })
  await at(9)
  await importWritten(bob, 'buses', 10)
  await share(bob, 'the bus', [alice], { comment: 'I was not imagining it. #maths', policy: { public: true } })
  await at(7)
  await importWritten(emi, 'bread', 8)
  const bread = await share(emi, 'sourdough', [alice, bob], {
    comment: 'I blamed the flour for two months. #cooking',
    highlight:
      'Dough ferments roughly half as fast for every 8 °C that it cools. Your five hours in August are about ten hours now, so you have been baking it half risen.',
    policy: { public: true },
  })
  await at(6)
  await bob.call('feed.reply', {
    id: bread,
    quote: 'half as fast for every 8 °C',
    text: 'So in my kitchen it would be ready on Thursday.',
  })
  await alice.call('feed.reply', {
    id: bread,
    quote: 'a narrow jar with straight sides',
    text: 'An empty spice jar is just right.',
  })
  await at(5)
  const loop = await share(alice, 'loop skip', [bob, emi, samir], {
    comment: 'This bug cost me an hour. The three-step explanation finally made it click. #python',
    policy: { public: true },
  })
  await at(3)
  for (const reader of [samir, emi, bob]) await reader.call('feed.like', { id: loop })
  await bob.call('feed.reply', {
    id: loop,
    text: 'Dictionaries at least raise a `RuntimeError` when you try this. Lists just carry on.',
  })
  await at(2.5)
  const tomatoes = await share(bob, undefined, [alice, emi], {
    items: await importJson(bob, 'conversations.json', balconyExport(Date.now() - 3 * 3_600_000)),
    comment: 'A plan, a diagram for emergencies and a watering calculator. Wish me luck. #garden',
    policy: { people: [await idOf(alice), await idOf(emi)] },
  })
  const spare = 'Three were plenty for us too. I have two spare pots, if you want them.'
  await emi.call('feed.reply', { id: tomatoes, quote: 'Three plants are enough for salads', text: spare })
  await alice.call('feed.reply', { id: tomatoes, quote: 'stand each in a tray of water', text: 'Or give me the key.' })
  progress('Sending messages and coding sessions')
  await at(2)
  const { id: direct } = await bob.call('chats.open', { who: await idOf(alice) })
  const asked = await bob.call('chats.send', { chat: direct, text: 'I found two flats for Lisbon. Is now a good time to call?' })
  await delivered()
  const missed = await bob.call('calls.offer', { peer: did.parse(await idOf(alice)), sdp: CALL_OFFER })
  await bob.call('calls.end', { id: missed.id, reason: 'unanswered' })
  await at(1.5)
  const { id: withBob } = await alice.call('chats.open', { who: await idOf(bob) })
  const answer = 'Sorry, I was cycling. Which one is quieter?'
  const sorry = await alice.call('chats.send', { chat: withBob, text: answer, replyTo: asked.id })
  await at(1.2)
  await bob.call('chats.react', { chat: direct, message: sorry.id, emoji: '👍' })
  await bob.call('chats.send', { chat: direct, text: 'The one in Graça. It is two minutes from the tram stop.' })
  await at(1)
  const chat = await bob.call('chats.create', { name: 'Flights', members: [await idOf(alice), await idOf(emi)] })
  await bob.call('chats.send', { chat: chat.id, text: 'The Friday morning flight still has seats. Shall I book three?' })
  await at(0)
  const app = await circleOf(bob, [alice], 'Side project', 'A small app that splits costs.')
  await alice.call('circles.accept', { circle: app })
  await delivered()
  await share(alice, undefined, [bob], {
    items: await importSession(alice, longSession, longTurns, Date.now() - 600_000),
    include: ['tools'],
    comment: 'One wrong date turned out to be two bugs.',
    highlight: longTurns.at(-1)?.answer.split('\n')[0],
    policy: { circles: [app] },
  })
  await seedFollowedSession(bob, alice, app, delivered)
}
