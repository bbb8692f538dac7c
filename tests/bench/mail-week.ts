/**
 * The mails that a circle of six uploads in a week. Its members are never online together: in 18 visits they write 10 posts and 30
 * replies, and give 60 likes, `--size` seconds apart. `--seed` decides who does what, and when.
 *
 * The nodes are whole, the relays are in memory, and time is simulated. One upload serves all addresses of its recipient, so the
 * number of relays does not matter. Afterwards everyone visits twice more, uncounted, and must then see every reply and like.
 */
import type { FeedItem } from '../../node-core/contract/api/social/feed.ts'
import { DAY } from '../../node-core/contract/durations.ts'
import { startComputerWorld } from '../network/simulator/computer-world.ts'
import type { Machine } from '../network/simulator/machine.ts'
import { reuseKeyAgreements } from '../network/simulator/reuse-key-agreements.ts'
import { seededChoices } from './kit/chance.ts'
import { printFigures, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const TARGET = 250
const NAMES = ['ada', 'bo', 'cy', 'di', 'eve', 'flo']
const VISITS = 18
const ACTIONS = { post: 10, reply: 30, like: 60 } as const
type Action = keyof typeof ACTIONS

const { size: pauseSeconds, seed } = readOptions({ size: 1, seed: 1, rounds: 1 })
const random = seededChoices(seed)
const below = (limit: number): number => Math.floor(random() * limit)
const shuffled = <T>(items: readonly T[]): T[] =>
  items
    .map((item) => ({ item, place: random() }))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item)
function add(counts: Record<string, number>, name: string, count = 1): void {
  counts[name] = (counts[name] ?? 0) + count
}

/** The actions of each visit. The first one has a post, and nothing to respond to. */
function planWeek(): Action[][] {
  const visits = Array.from({ length: VISITS }, (_, visit): Action[] => (visit === 0 ? ['post'] : []))
  for (const action of ['post', 'reply', 'like'] as const)
    for (let count = action === 'post' ? 1 : 0; count < ACTIONS[action]; count++) visits[1 + below(VISITS - 1)]?.push(action)
  return visits.map(shuffled)
}

reuseKeyAgreements()
await using world = startComputerWorld()
const people = NAMES.map((name) => world.add(name))
const { submitted } = world.relays

async function formCircle([owner, ...members]: Machine[]): Promise<string> {
  if (!owner) throw new Error('A circle needs an owner.')
  await world.start(...people)
  for (const { name, call } of people) await call('profile.set', { handle: name })
  await world.wait(1000)
  const { id: circle } = await owner.call('circles.create', { name: 'Friends' })
  for (const { call } of members) await call('invites.accept', { text: (await owner.call('invites.create', { circle })).link })
  for (let round = 0; round < 4; round++) await world.wait(70_000)
  for (const person of people) await world.quit(person)
  return circle
}
say('Forming the circle …')
const circle = await formCircle(people)

/** By post: what its thread should show in the end. */
const expected = new Map<string, Record<string, number>>()
const done: Record<string, number> = {}

/** Likes go to posts first, because those cost the most mail. */
async function notLikedBy({ call, did }: Machine, posts: readonly FeedItem[]): Promise<string | undefined> {
  const isNew = ({ liked, author }: Pick<FeedItem, 'author'> & { liked?: boolean | undefined }) => !liked && author.id !== did
  const post = posts.find(isNew)
  if (post) return post.id
  for (const { id } of posts) {
    const reply = (await call('feed.thread', { id, stored: true })).replies.find(isNew)
    if (reply) return reply.id
  }
  return undefined
}

/** False if the person sees nothing to respond to. */
async function act(person: Machine, action: Action): Promise<boolean> {
  const { name, call } = person
  if (action === 'post') {
    const { id } = await call('shares.create', { comment: `A post by ${name}`, policy: { circles: [circle] } })
    expected.set(id, { like: 0, reply: 0 })
  } else {
    const posts = shuffled((await call('feed.list', {})).items)
    const id = action === 'like' ? await notLikedBy(person, posts) : posts[0]?.id
    if (!id) return false
    await (action === 'like' ? call('feed.like', { id }) : call('feed.reply', { id, text: `A reply by ${name}` }))
    add(expected.get(id) ?? {}, action)
  }
  add(done, action)
  return true
}

const mailsAfter: Record<string, number> = {}
const received: Record<string, number> = {}
async function counted<T>(cause: string, work: () => Promise<T>): Promise<T> {
  const before = submitted.length
  return await work().finally(() => add(mailsAfter, cause, submitted.length - before))
}

say('The week …')
const mailsBefore = submitted.length
const visitors = Array.from({ length: VISITS / people.length }, () => shuffled(people)).flat()
const postponed: Action[] = []
for (const [visit, actions] of planWeek().entries()) {
  const person = visitors[visit] as Machine
  await world.wait((7 * DAY) / VISITS)
  await counted('start', async () => {
    await person.start()
    person.node?.delivery.extend({
      filter({ direction, type }) {
        if (direction === 'in' && type) add(received, type)
        return true
      },
    })
    await world.wait(1000)
  })
  for (const action of [...actions, ...postponed.splice(0)])
    await counted(action, async () => {
      if (!(await act(person, action))) postponed.push(action)
      await world.wait(0)
      await world.wait(pauseSeconds * 1000)
    })
  await counted('quit', () => world.quit(person))
}
const week = submitted.slice(mailsBefore)

say('Checking that everything arrives …')
for (const person of people) await world.visit(person)
let wrongThreads = 0
for (const person of people)
  await world.visit(person, async () => {
    const { items } = await person.call('feed.list', {})
    for (const [id, { like, reply }] of expected)
      if (!items.some((post) => post.id === id && post.likes === like && post.replies === reply)) wrongThreads++
  })
const errors = people.flatMap((person) => person.errors)

printFigures({
  name: 'mail-week',
  size: pauseSeconds,
  unit: 'mails',
  ours: week.length,
  limit: null,
  target: `≤ ${TARGET} mails, and everyone sees every reply and like`,
  ok: week.length <= TARGET && postponed.length + wrongThreads + errors.length === 0,
  details: {
    done,
    mailsAfter,
    kilobytes: Math.round(week.reduce((sum, { bytes }) => sum + bytes.length, 0) / 1000),
    received,
    wrongThreads,
    errors,
  },
})
