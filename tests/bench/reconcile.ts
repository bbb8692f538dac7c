/**
 * Catching up by mail, on simulated time. First, the bytes for 10 missing posts in a long history, against a history a hundredth
 * as long. Second, the uploads that a member of a large circle causes after 25 days, against the mail that they missed.
 * The authors' timed resends would be mailed without that return too, so the figure is given with and without them.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import { circleScope, circles, epochKeys } from '../../node-core/social/circles/store.ts'
import { createLedger } from '../../node-core/social/reconcile/ledger.ts'
import { noisePicture } from '../kit/network/public-network.ts'
import { DAY } from '../network/simulator/chance.ts'
import type { Machine } from '../network/simulator/machine.ts'
import { reuseKeyAgreements } from '../network/simulator/reuse-key-agreements.ts'
import { startWorld, type World } from '../network/simulator/world.ts'
import { printFigures, rounded, say } from './kit/figures.ts'
import { circleWith } from './kit/large-circle.ts'
import { readOptions } from './kit/options.ts'

const { size, scaled, has } = readOptions({ size: 100_000, seed: 1, rounds: 1 }, ['pictures'])
const MISSING = 10
const MEMBERS = scaled(50, 6)
const AUTHORS = 5
const POST_LENGTH = 1000
/** Answers are compressed, so the posts are prose that does not repeat. */
const prose = readFileSync(new URL('../../ARCHITECTURE.md', import.meta.url), 'utf8').replace(/[^a-z,]+/gi, ' ')

reuseKeyAgreements()
const nodeOf = ({ node }: Machine) => node ?? assert.fail('The node is off.')
const waitingBytes = ({ mailbox }: Machine): number => mailbox.reduce((sum, { length }) => sum + length, 0)

/** Writes one circle into every store, because joining one by one would take far longer than the measurement. */
async function circleOfAll({ machines, wait }: World): Promise<string> {
  const [owner, ...members] = machines as [Machine, ...Machine[]]
  for (const { call, name } of machines) await call('profile.set', { handle: name })
  const cards = await Promise.all(machines.map((one) => nodeOf(one).delivery.card(one.did)))
  for (const one of machines) for (const { bytes } of cards) await nodeOf(one).delivery.learn(one.did, bytes)
  const { context } = nodeOf(owner)
  const id = await circleWith({ call: owner.call, did: owner.did, context }, 'Friends', cards.slice(1))
  const circle = (await context.records(owner.did).get(circles, id)) ?? assert.fail()
  const keys = await context.records(owner.did).all(epochKeys, id)
  for (const member of members)
    await nodeOf(member)
      .context.records(member.did)
      .update((batch) => {
        batch.put(circles, id, circle)
        for (const { key, value } of keys) batch.put(epochKeys, key, value)
      })
  await owner.call('circles.rotate', { circle: id })
  await wait(1000)
  return id
}

async function post(author: Machine, circle: string, n: number, hasPicture = false): Promise<void> {
  const client = inProcessClient(nodeOf(author), author.did)
  const pictures = hasPicture ? [await client.upload('shares.add-picture', {}, Readable.from([noisePicture(130)]))] : []
  const comment = prose.slice(n * POST_LENGTH, (n + 1) * POST_LENGTH)
  await author.call('shares.create', { comment, pictures, policy: { circles: [circle] } })
}

/** The bytes that are mailed by or to `reader` in one round trip. `others` visit if they have mail, and `authors` in any case. */
async function roundTrip({ machines, visit, wait, network }: World, reader: Machine, others: Machine[], authors: Machine[] = []) {
  for (const machine of machines) await machine.stop()
  await wait(25 * DAY)
  reader.mailbox.length = 0
  let bytes = 0
  async function readerVisits(work?: () => Promise<void>): Promise<void> {
    bytes += waitingBytes(reader) - network.mailedBytes
    await visit(reader, work)
    bytes += network.mailedBytes
  }
  await readerVisits()
  const visitors = others.filter((one) => one.mailbox.length > 0 || authors.includes(one))
  for (const one of visitors) await visit(one)
  await readerVisits(async () => {
    const { items } = await reader.call('feed.list', {})
    assert.equal(items.length, MISSING, 'One round trip was not enough.')
    for (const { id } of items) await reader.call('posts.open', { post: id })
  })
  // Whatever the reader's second visit has caused counts too.
  for (const one of visitors) await visit(one)
  return bytes + waitingBytes(reader)
}

/** The author stays away, so the posts can only come from the exchange with a fellow member. */
async function bytesWithHistory(history: number): Promise<number> {
  say(`Storing ${history} posts…`)
  await using world = await startWorld([], 3)
  const [author, fellow, reader] = world.machines as [Machine, Machine, Machine]
  const circle = await circleOfAll(world)
  const scope = circleScope(circle)
  // The shared history is written to the ledgers only. An exchange never reads a post that both sides have.
  for (const machine of [fellow, reader]) {
    const { context } = nodeOf(machine)
    const ledger = createLedger(context, context.scheduler.scope('filling the ledger'))
    await ledger.tree(machine.did, scope)
    for (let n = 0; n < history; n++) ledger.note(machine.did, { scope, id: `post ${n}`, version: n, removed: false, epoch: 1 })
    await ledger.flush(machine.did)
  }
  await reader.stop()
  for (let n = 0; n < MISSING; n++) await post(author, circle, n)
  await world.wait(1000)
  return await roundTrip(world, reader, [fellow])
}

/** What copies of the authors mail to a reader who stays away. */
async function mailedAnyway(reader: Machine, authors: Machine[]): Promise<number> {
  for (const author of authors) await author.stop()
  const images = [reader, ...authors].map((one) => one.image())
  await using world = await startWorld(images, images.length, 'off')
  const [absent, ...visitors] = world.machines as [Machine, ...Machine[]]
  await world.wait(25 * DAY)
  for (const one of visitors) await world.visit(one)
  return waitingBytes(absent)
}

async function returnToCircle(): Promise<{ missed: number; anyway: number; uploaded: number }> {
  say(`Starting ${MEMBERS} members…`)
  await using world = await startWorld([], MEMBERS)
  const circle = await circleOfAll(world)
  const [reader, ...others] = world.machines.toReversed() as [Machine, ...Machine[]]
  const authors = others.slice(0, AUTHORS)
  await reader.stop()
  for (let n = 0; n < MISSING; n++) await post(authors[n % AUTHORS] ?? assert.fail(), circle, n, has('pictures') && n % 3 === 0)
  await world.wait(1000)
  return {
    missed: waitingBytes(reader),
    anyway: await mailedAnyway(reader, authors),
    uploaded: await roundTrip(world, reader, others, authors),
  }
}

const [small, large] = [await bytesWithHistory(Math.ceil(size / 100)), await bytesWithHistory(size)]
const { missed, anyway, uploaded } = await returnToCircle()
printFigures({
  name: 'reconcile',
  size,
  ours: large,
  limit: small,
  unit: `bytes mailed to get ${MISSING} posts in one round trip`,
  target: 'at most 2× those at a hundredth of the size; a returning member causes at most 3× the missed bytes',
  ok: large <= 2 * small && uploaded - anyway <= 3 * missed,
  details: {
    members: MEMBERS,
    missed,
    uploaded,
    anyway,
    causedRatio: rounded((uploaded - anyway) / missed),
    totalRatio: rounded(uploaded / missed),
  },
})
