/** Five machines on a simulated network with mailboxes. Their stores are prepared once, and copied for each schedule. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import type { Storage } from '../../../node-core/ports/storage.ts'
import { timers } from '../../kit/clock.ts'
import { type Image, Machine, type Surroundings } from './machine.ts'

const NAMES = ['ada', 'bo', 'cy', 'di', 'eve']
const MAX_ROUNDS = 1000
/** As on a chatmail relay. */
const daysKept = ({ length }: Uint8Array): number => (length > 200_000 ? 7 : 20)

export interface Prepared extends Disposable {
  /** A circle or a group chat. The first account owns it. The last one is not a member. */
  readonly group: string
  /** A group chat of the circle's members. */
  readonly chat?: string
  /** The circle takes anonymous posts. */
  readonly anonymous?: boolean
  readonly images: readonly Image[]
  readonly phrases: readonly string[]
}

/** A folder in memory, if the system has one, makes each commit cheap. */
export const newFolder = (): string => mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'vivim-simulator-'))

export type World = Awaited<ReturnType<typeof startWorld>>

export async function startWorld(
  images: readonly Image[] = [],
  size = images.length || NAMES.length,
  state: 'on' | 'off' = 'on',
) {
  const folder = newFolder()
  const time = timers()
  let now = images[0]?.time ?? Date.now()
  let envelopes = 0
  const mailedAt = new WeakMap<Uint8Array, number>()
  const network = { hasMailboxes: true, mailed: 0, mailedBytes: 0, bytes: 0 }

  const connect: Surroundings['connect'] = (machine, { delivery }, isAlive) => {
    const find = (did: string) => machines.find((one) => one.did === did)
    const unreachable = () => new VivimError('peer-unreachable')
    delivery.setMode('lan')
    delivery.addTransport({
      name: 'simulated',
      reaches: () => true,
      async send({ account }, envelope) {
        const other = find(account)
        const node = other?.node
        if (!isAlive() || !node || other.side !== machine.side) throw unreachable()
        envelopes++
        network.bytes += envelope.length
        // A node that crashes while it handles the envelope gives no answer.
        return await node.delivery.receive(envelope).finally(() => other.node === node || Promise.reject(unreachable()))
      },
    })
    delivery.addTransport({
      name: 'simulated mailbox',
      mailbox: true,
      reaches: () => network.hasMailboxes,
      async send({ account }, envelope) {
        if (!isAlive()) throw unreachable()
        network.mailed++
        network.mailedBytes += envelope.length
        mailedAt.set(envelope, now)
        find(account)?.mailbox.push(envelope)
      },
    })
    delivery.extend({ resolve: async (did) => (await find(did)?.node?.delivery.card(did))?.bytes })
  }
  const databases = new Map<string, Storage>()
  // New stores become images, which are smaller and open faster after a real close.
  const surroundings = { ...(images.length > 0 && { databases }), folder, now: () => now, after: time.after, connect }
  const machines: Machine[] = Array.from(
    { length: size },
    (_, index) => new Machine(NAMES[index] ?? `member${index}`, surroundings, images[index]),
  )
  for (const machine of state === 'on' ? machines : []) await machine.start()

  /** Waits until no node has anything to do at the present time. */
  async function quiet(): Promise<void> {
    for (let round = 0, before = -1; before !== envelopes; round++) {
      if (round > MAX_ROUNDS) throw new Error('The nodes never stop sending.')
      before = envelopes
      for (const machine of machines) await machine.idle()
    }
  }

  const world = {
    machines,
    network,
    quiet,
    /** Like `wait`, for a world in which a node cannot become idle. */
    advance(milliseconds: number): void {
      now += milliseconds
      time.advance(milliseconds)
    },
    async wait(milliseconds: number): Promise<void> {
      world.advance(milliseconds)
      await quiet()
    },
    /** As on a relay, an envelope stays until the node has handled or rejected it, or it is too old. */
    async collect(machine: Machine): Promise<void> {
      const { node, mailbox } = machine
      for (const envelope of node ? mailbox.splice(0) : []) {
        if (now - (mailedAt.get(envelope) ?? now) > daysKept(envelope) * 86_400_000) continue
        const error: unknown = await node?.delivery.receive(envelope, 'mailbox').catch((cause: unknown) => cause)
        if (machine.node !== node || (isVivimError(error) && error.retryable)) mailbox.push(envelope)
      }
    },
    /** Starts the machine if it is off, lets it collect its mail, runs `work`, and stops it once it has nothing left to do. */
    async visit<T>(machine: Machine, work?: () => Promise<T>, end: 'stop' | 'sleep' = 'stop'): Promise<T> {
      if (!machine.node) await machine.start()
      await world.collect(machine)
      await world.wait(1000)
      const result = await work?.()
      await world.wait(11_000)
      await machine[end]()
      return result as T
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all(machines.map((machine) => machine.stop()))
      for (const database of databases.values()) await database[Symbol.asyncDispose]()
      rmSync(folder, { recursive: true })
    },
  }
  return world
}

/** Each account follows the one before it, and four of the five are in a circle. */
export async function prepare(): Promise<Prepared> {
  await using world = await startWorld()
  const { machines, wait } = world
  const phrases: string[] = []
  for (const { name, call } of machines) {
    await call('profile.set', { handle: name })
    phrases.push((await call('account.phrase', {})).phrase)
  }
  for (const [index, { call }] of machines.entries()) await call('people.follow', { who: machines.at(index - 1)?.did ?? '' })
  const [owner, ...members] = machines.slice(0, -1) as [Machine, ...Machine[]]
  const { id: circle } = await owner.call('circles.create', { name: 'Friends' })
  for (const member of members) {
    await owner.call('circles.invite', { circle, who: member.did })
    await wait(1000)
    await member.call('circles.accept', { circle })
  }
  return await keep(world, circle, phrases)
}

async function keep({ machines, wait }: World, group: string, phrases: string[]): Promise<Prepared> {
  await wait(1000)
  for (const machine of machines) await machine.stop()
  const folder = newFolder()
  const images = machines.map((machine) => machine.image(folder))
  return { group, images, phrases, [Symbol.dispose]: () => rmSync(folder, { recursive: true }) }
}

/** Four accounts that all follow each other. Three of them are in a group chat. */
export async function prepareChats(): Promise<Prepared> {
  await using world = await startWorld([], 4)
  const { machines, wait } = world
  const phrases: string[] = []
  for (const { name, call } of machines) {
    await call('profile.set', { handle: name })
    phrases.push((await call('account.phrase', {})).phrase)
  }
  for (const one of machines) for (const { did } of machines) if (did !== one.did) await one.call('people.follow', { who: did })
  await wait(1000)
  const [owner, ...members] = machines.slice(0, -1) as [Machine, ...Machine[]]
  const { id } = await owner.call('chats.create', { name: 'Trip', members: members.map(({ did }) => did) })
  await wait(1000)
  return await keep(world, id, phrases)
}

/** Four accounts that have never run together. The first is friends with the others, and in a circle and a group chat with all but the last. */
export async function prepareApart({ anonymous = false } = {}): Promise<Prepared> {
  await using world = await startWorld([], 4, 'off')
  const { machines, visit } = world
  const [owner, ...friends] = machines as [Machine, ...Machine[]]
  const members = friends.slice(0, -1)
  const phrases: string[] = []
  let link = ''
  for (const machine of machines)
    await visit(machine, async () => {
      await machine.call('profile.set', { handle: machine.name })
      phrases.push((await machine.call('account.phrase', {})).phrase)
      if (machine === owner) ({ link } = await owner.call('delivery.invite', {}))
      else await machine.call('people.follow', { who: link })
    })
  const circle = await visit(owner, async () => {
    const { id } = await owner.call('circles.create', { name: 'Friends', anonymous })
    for (const { did } of friends) await owner.call('people.follow', { who: did })
    for (const { did } of members) await owner.call('circles.invite', { circle: id, who: did })
    return id
  })
  const chat = await visit(owner, () => owner.call('chats.create', { name: 'Trip', members: members.map(({ did }) => did) }))
  for (const member of members) await visit(member, () => member.call('circles.accept', { circle }))
  for (const machine of [...machines, ...machines, ...machines]) await visit(machine)
  return { ...(await keep(world, circle, phrases)), chat: chat.id, anonymous }
}

export type Trio = Awaited<ReturnType<typeof startTrio>>

/** Three new accounts for a test of one case. Bo and Cy follow Ada, whose recovery phrase is `phrase`. */
export async function startTrio() {
  const world = await startWorld([], 3)
  const [ada, bo, cy] = world.machines as [Machine, Machine, Machine]
  for (const { name, call } of world.machines) await call('profile.set', { handle: name })
  for (const { call } of [bo, cy]) await call('people.follow', { who: ada.did })
  await world.wait(1000)
  return { ...world, ada, bo, cy, phrase: (await ada.call('account.phrase', {})).phrase }
}
