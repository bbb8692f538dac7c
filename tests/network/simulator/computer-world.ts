/** A simulated world in which an account can have several computers. All traffic takes the real mail route. */

import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { beginJoin, finishJoin, freshKeys } from '../../../node-core/account/identity/join-account.ts'
import { readLogSnapshot, readMissingEvents } from '../../../node-core/account/sync/index.ts'
import { systemRandom as random } from '../../../node-core/adapters/clock.ts'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { openSqliteStorage } from '../../../node-core/adapters/storage-sqlite/storage.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import { createWriter } from '../../../node-core/app/workers/writer-core.ts'
import { capabilities } from '../../../node-core/contract/events.ts'
import type { Storage } from '../../../node-core/ports/storage.ts'
import { timers } from '../../kit/clock.ts'
import { type Image, Machine, type Surroundings } from './machine.ts'
import { createMailRelays } from './mail-relays.ts'
import { newFolder } from './world.ts'

const NAMES = ['desktop', 'laptop', 'bo', 'cy']
/** A node keeps to the relays' rate by waiting in real time, which this much simulated time for each mail avoids. */
const SUBMISSION_MS = 1100
const MAX_ROUNDS = 200

export type ComputerWorld = ReturnType<typeof startComputerWorld>

/** All machines are off. */
export function startComputerWorld(
  images: readonly Image[] = [],
  names = NAMES,
  more: Partial<Pick<Surroundings, 'connect' | 'settings'>> = {},
) {
  const folder = newFolder()
  const time = timers()
  let now = images[0]?.time ?? Date.now()
  const clock = { now: () => now, monotonic: () => now }
  function advance(milliseconds: number): void {
    now += milliseconds
    time.advance(milliseconds)
  }
  const relays = createMailRelays(clock.now, () => advance(SUBMISSION_MS))
  const databases = new Map<string, Storage>()
  const machines: Machine[] = []
  /** These reach no relay. */
  const offline = new Set<Machine>()

  function add(name: string, image?: Image): Machine {
    const surroundings = {
      ...(images.length > 0 && { databases }),
      folder,
      now: clock.now,
      after: time.after,
      settings: { mail: true, mailRelays: ['one.example', 'two.example'], deviceName: name, ...more.settings },
      connect: more.connect ?? (() => {}),
      get outbound() {
        const { crashes } = machine
        return { mail: relays.networkOf(name, () => machine.crashes === crashes && !offline.has(machine)) }
      },
    }
    const machine: Machine = new Machine(name, surroundings, image)
    machines.push(machine)
    return machine
  }
  for (const [index, image] of images.entries()) add(names[index] ?? `machine${index}`, image)

  async function wait(milliseconds: number): Promise<void> {
    advance(milliseconds)
    for (let round = 0, before = -1; before !== relays.submitted.length; round++) {
      if (round > MAX_ROUNDS) throw new Error('The nodes never stop sending.')
      before = relays.submitted.length
      for (const machine of machines) await machine.idle()
    }
  }
  async function start(...some: Machine[]): Promise<void> {
    for (const machine of some) if (!machine.node) await machine.start()
    await wait(1000)
  }
  async function quit(machine: Machine): Promise<void> {
    await machine.node?.finishSending()
    await machine.stop()
  }

  return {
    machines,
    relays,
    offline,
    add,
    advance,
    wait,
    start,
    quit,
    /** For work that waits on simulated time. */
    async whileTimePasses<T>(work: Promise<T>): Promise<T> {
      const end = work.then(
        () => true,
        () => true,
      )
      while (!(await Promise.race([end, setTimeout(10, false)]))) advance(100)
      return await work
    },
    /** Starts the machine, runs `work`, and quits once there is nothing left to do. */
    async visit<T>(machine: Machine, work?: () => Promise<T>): Promise<T> {
      await start(machine)
      const result = await work?.()
      for (const pause of [1000, 11_000]) await wait(pause)
      await quit(machine)
      return result as T
    },
    /** Authorizes a new computer on `first`, which must be running, and copies the log to it. */
    async addComputer(first: Machine, name: string, allowed = [...capabilities]): Promise<Machine> {
      const { did, call, node } = first
      if (!node) throw new Error(`${first.name} is off.`)
      const keys = freshKeys(random)
      const device = { name, kind: 'desktop' } as const
      const encryption = Buffer.from(keys.encryption).toString('base64url')
      const { grant } = await call('devices.grant', {
        ...device,
        device: keys.device,
        encryption,
        capabilities: allowed,
      })
      const image = { directory: mkdtempSync(join(folder, name)), keychain: new MemoryKeychain(), time: now, did }
      {
        await using storage = await openSqliteStorage({ directory: image.directory, migrations })
        const writer = createWriter({
          storage,
          clock,
          random,
          readBlob: () => Promise.reject(new Error('no files')),
          onCommit() {},
        })
        const parts = { reader: storage, writer, keychain: image.keychain, clock, random, device }
        const recovery = Buffer.from((await call('account.get', {})).recovery, 'base64url')
        const account = await beginJoin(
          parts,
          { did, recovery, successor: random(32), grant: Buffer.from(grant, 'base64url') },
          keys,
        )
        const { reader, keysOf, accountOf } = node.context
        const { id } = accountOf(did)
        const held = await readLogSnapshot(reader, id)
        for (let position = 0; position < held.position;) {
          const page = await readMissingEvents(reader, { id, sealer: keysOf(id).sealer }, held, {}, position)
          await writer.accept(account.id, page.events, 'none')
          position = page.position
        }
        await finishJoin(parts, account, async () => {})
      }
      return add(name, image)
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all(machines.map((machine) => machine.stop()))
      for (const database of databases.values()) await database[Symbol.asyncDispose]()
      rmSync(folder, { recursive: true })
    },
  }
}

export interface PreparedComputers extends Disposable {
  /** Ada's desktop, which is her home node, her laptop, Bo and Cy. */
  readonly images: readonly Image[]
  /** Ada's circle. */
  readonly group: string
  readonly phrases: readonly string[]
}

/** Three people who follow each other, and are all in Ada's circle, in her group chat “Own” and in Bo's group chat “Other”. */
export async function makeFriends({ add, start, wait }: ComputerWorld) {
  const people = [add('desktop'), add('bo'), add('cy')] as const
  const [desktop, bo, cy] = people
  await start(...people)
  for (const { name, call } of people) await call('profile.set', { handle: name === 'desktop' ? 'ada' : name })
  await wait(1000)
  for (const one of people)
    for (const other of people)
      if (one !== other) await one.call('people.follow', { who: (await other.call('delivery.invite', {})).link })
  await wait(1000)
  const { id: circle } = await desktop.call('circles.create', { name: 'Friends' })
  for (const { did } of [bo, cy]) await desktop.call('circles.invite', { circle, who: did })
  await desktop.call('chats.create', { name: 'Own', members: [bo.did, cy.did] })
  await bo.call('chats.create', { name: 'Other', members: [desktop.did, cy.did] })
  await wait(1000)
  for (const { call } of [bo, cy]) await call('circles.accept', { circle })
  await wait(1000)
  return { desktop, bo, cy, circle }
}

/** The friends of `makeFriends`, and Ada's laptop. */
export async function prepareComputers(): Promise<PreparedComputers> {
  await using world = startComputerWorld()
  const { start, wait } = world
  const { desktop, bo, cy, circle } = await makeFriends(world)
  const laptop = await world.addComputer(desktop, 'laptop')
  const { phrase } = await desktop.call('account.phrase', {})
  await start(laptop)
  // Confirmations between computers wait for an hour.
  for (const pause of [60_000, 3_700_000, 3_700_000]) await wait(pause)
  for (const machine of world.machines) await machine.stop()
  const folder = newFolder()
  const images = [desktop, laptop, bo, cy].map((machine) => machine.image(folder))
  return { images, group: circle, phrases: [phrase], [Symbol.dispose]: () => rmSync(folder, { recursive: true }) }
}

/** The ids of Ada's chats with Bo, from his running node. She owns one group, and he the other. */
export async function chatsOf(bo: Machine, ada: Machine): Promise<Record<'direct' | 'own' | 'other', string>> {
  const { items } = await bo.call('chats.list', {})
  const named = (wanted: string): string => items.find(({ name }) => name === wanted)?.id ?? ''
  return { direct: (await bo.call('chats.open', { who: ada.did })).id, own: named('Own'), other: named('Other') }
}

/** The text of every post and chat message on a running machine, sorted. */
export async function textsOn({ call }: Pick<Machine, 'call'>): Promise<string[]> {
  const posts = (await call('feed.list', { limit: 200 })).items.map(({ text }) => text)
  const messages = (await call('chats.messages', { limit: 200 })).items.flatMap(({ event, text }) => (event ? [] : text))
  return [...posts, ...messages].sort()
}
