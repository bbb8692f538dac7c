/**
 * The mails that a circle of `--members` people uploads to form, and then in a week. In the week they are never online together: in
 * three visits each they write 10 posts and 30 replies, and give 60 likes, `--size` seconds apart. `--seed` decides who does what, and when.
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

/** For each member but one. */
const MAILS_IN_WEEK = 50
const MAILS_TO_FORM = 20
const ACTIONS = { post: 10, reply: 30, like: 60 } as const
type Action = keyof typeof ACTIONS

const { size: pauseSeconds, seed, textOf } = readOptions({ size: 1, seed: 1, rounds: 1 }, [], ['members'])
const members = Number(textOf('members') ?? 6)
if (!Number.isSafeInteger(members) || members < 2) throw new RangeError('--members must be a whole number from 2 on.')
const VISITS = 3 * members
const target = { week: MAILS_IN_WEEK * (members - 1), forming: MAILS_TO_FORM * members }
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
const people = Array.from({ length: members }, (_, index) => world.add(`member${index}`))
const { submitted } = world.relays

/** Counts the messages that a running node receives, by type. */
const countReceived = ({ node }: Machine, counts: Record<string, number>): void =>
  node?.delivery.extend({
    filter({ direction, type }) {
      if (direction === 'in' && type) add(counts, type)
      return true
    },
  })
/** Finishes sending first, so that the count does not depend on how much this computer sends in the usual eight seconds. */
async function quit(person: Machine): Promise<void> {
  await person.node?.finishSending({ onOverdue() {} })
  await person.stop()
}
const kilobytesOf = (mails: typeof submitted): number =>
  Math.round(mails.reduce((sum, { bytes }) => sum + bytes.length, 0) / 1000)

const receivedToForm: Record<string, number> = {}
async function formCircle([owner, ...invited]: Machine[]): Promise<string> {
  if (!owner) throw new Error('A circle needs an owner.')
  await world.start(...people)
  for (const person of people) countReceived(person, receivedToForm)
  for (const { name, call } of people) await call('profile.set', { handle: name })
  await world.wait(1000)
  const { id: circle } = await owner.call('circles.create', { name: 'Friends' })
  for (const { call } of invited) await call('invites.accept', { text: (await owner.call('invites.create', { circle })).link })
  for (let round = 0; round < 4; round++) await world.wait(70_000)
  for (const person of people) await quit(person)
  return circle
}
say('Forming the circle …')
const circle = await formCircle(people)
const forming = [...submitted]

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
    countReceived(person, received)
    await world.wait(1000)
  })
  for (const action of [...actions, ...postponed.splice(0)])
    await counted(action, async () => {
      if (!(await act(person, action))) postponed.push(action)
      await world.wait(0)
      await world.wait(pauseSeconds * 1000)
    })
  await counted('quit', () => quit(person))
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
  target: `≤ ${target.week} mails, ≤ ${target.forming} to form the circle, and everyone sees every reply and like`,
  ok: week.length <= target.week && forming.length <= target.forming && postponed.length + wrongThreads + errors.length === 0,
  details: {
    members,
    forming: { mails: forming.length, kilobytes: kilobytesOf(forming), received: receivedToForm },
    done,
    mailsAfter,
    kilobytes: kilobytesOf(week),
    received,
    wrongThreads,
    errors,
  },
})
