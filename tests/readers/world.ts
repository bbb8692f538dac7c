/** The nodes that the model describes: Ada's desktop and laptop, Bo and Cy, as `firstState` has them. */
import { rmSync } from 'node:fs'
import { Readable } from 'node:stream'
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { sourceLine } from '../../node-core/contract/library/continuation.ts'
import { conversation as chatgptConversation, raw } from '../kit/exports/chatgpt.ts'
import { makeFriends, startComputerWorld } from '../network/simulator/computer-world.ts'
import type { Image, Machine, Surroundings } from '../network/simulator/machine.ts'
import { copyContent, nodeOf } from '../network/simulator/own-computers.ts'
import { newFolder } from '../network/simulator/world.ts'
import { runShortThreadsInline } from './short-threads.ts'
import { byId, type Conversation, firstState, isSecret, isUntitled, NAMES, type Person, type State } from './state.ts'

export const WEB_ADDRESS = 'https://ada.example'
/** Every text has this word, so that one search finds them all. */
export const COMMON_WORD = 'cellar'

export interface PreparedReaders extends Disposable {
  readonly images: readonly Image[]
  readonly phrase: string
  /** The nodes' ids, by the model's. */
  readonly ids: ReadonlyMap<string, string>
}

export const textOf = (...words: string[]): string => `the ${COMMON_WORD} has ${words.join(' and ')}`

/** The prompt and the answer. A turn that has a person and a password introduces them if it is the first. */
function textsOf(words: string[], isFirst: boolean): [string, string] {
  const name = words.find((word) => NAMES.includes(word))?.replace(/^./, (first) => first.toUpperCase())
  const secret = words.find(isSecret)
  const [ask = '', ...answer] = words.filter((word) => !NAMES.includes(word) && !isSecret(word))
  const [before, after] = isFirst
    ? [(name ? `My landlord ${name} wrote to me. ` : '') + (secret ? `My database password is ${secret}. ` : ''), '']
    : ['', (name ? ` Ask ${name} first.` : '') + (secret ? ` Then type ${secret} there.` : '')]
  return [`${before}Is it true that ${textOf(ask)}?`, `Yes, ${textOf(...answer)}.${after}`]
}

/** The conversation in an export of ChatGPT. A branch repeats its original's messages with their ids. */
export function exportOf(state: State, chat: Conversation, ids: ReadonlyMap<string, string>): Buffer {
  const { id, title, turns, original } = chat
  const isBranch = id.startsWith('branch')
  const messages = turns.flatMap((words, turn) =>
    textsOf(words, turn === 0).map((text, side) => {
      const notice =
        original && !isBranch && turn + side === 0 ? `${sourceLine(ids.get(original) as string)}\nThis is context.\n\n` : ''
      const startsBranch = isBranch && turn === turns.length - 1 && side === 0
      return raw(
        `${words[0]?.replace('zq', '')}-${side}`,
        { content_type: 'text', parts: [notice + text] },
        {
          author: { role: side === 0 ? 'user' : 'assistant' },
          create_time: 1_700_000_000 + turn * 2 + side,
          metadata: startsBranch ? { branching_from_conversation_id: byId(state.conversations, original).id } : {},
        },
      )
    }),
  )
  const fields = {
    id,
    conversation_id: id,
    title: isUntitled(chat) ? textsOf(turns[0] ?? [], true)[0] : `About ${title}`,
    update_time: 1_700_000_000 + turns.length * 2,
  }
  return Buffer.from(JSON.stringify([chatgptConversation(messages, fields)]))
}

/** Uploads a file with the route's defaults, and returns the id of the conversation that it changed. */
export async function importFile(
  machine: Machine,
  name: string,
  bytes: Buffer,
  choices: object = {},
): Promise<string | undefined> {
  const client = inProcessClient(nodeOf(machine), machine.did)
  const { id } = await client.upload('imports.upload', { name, ...choices }, Readable.from([bytes]))
  await machine.idle()
  return (await machine.call('conversations.list', { import: id })).items[0]?.id
}

export async function prepareReaders(): Promise<PreparedReaders> {
  runShortThreadsInline()
  await using world = startComputerWorld()
  const { desktop, bo, cy, circle } = await makeFriends(world)
  const { id: team } = await bo.call('circles.create', { name: 'Team' })
  const ids = new Map([
    ['Friends', circle],
    ['Team', team],
  ])
  for (const { did } of [desktop, cy]) await bo.call('circles.invite', { circle: team, who: did })
  await world.wait(1000)
  for (const { call } of [desktop, cy]) await call('circles.accept', { circle: team })
  for (const { id, name } of (await desktop.call('chats.list', {})).items) ids.set(name, id)
  for (const { name, did } of [bo, cy]) ids.set(`ada+${name}`, (await desktop.call('chats.open', { who: did })).id)
  const state = firstState()
  for (const one of state.conversations) {
    const id = await importFile(one.owner === 'ada' ? desktop : bo, `${one.title}.json`, exportOf(state, one, ids))
    ids.set(one.id, id as string)
  }
  const laptop = await world.addComputer(desktop, 'laptop')
  const { phrase } = await desktop.call('account.phrase', {})
  await world.start(laptop)
  await copyContent(desktop, laptop)
  // Confirmations between computers wait for an hour.
  for (const pause of [60_000, 3_700_000, 3_700_000]) await world.wait(pause)
  for (const machine of world.machines) await machine.stop()
  const folder = newFolder()
  const images = [desktop, laptop, bo, cy].map((machine) => machine.image(folder))
  return { images, phrase, ids, [Symbol.dispose]: () => rmSync(folder, { recursive: true }) }
}

export type ReadersWorld = Awaited<ReturnType<typeof startReaders>>

/** Friends who are both online connect directly. Everything else goes by mail. */
export async function startReaders({ images, phrase, ids }: PreparedReaders) {
  let envelopes = 0
  const isOnline = (machine: Machine | undefined): boolean => Boolean(machine?.node) && !world.offline.has(machine as Machine)
  const connect: Surroundings['connect'] = (machine, { delivery }) => {
    delivery.addTransport({
      name: 'simulated',
      reaches: () => true,
      async send({ account }, envelope) {
        const other = Object.values(computers).find(({ did }) => did === account)
        if (!other || !isOnline(machine) || !isOnline(other)) throw new VivimError('peer-unreachable')
        envelopes++
        return await nodeOf(other).delivery.receive(envelope)
      },
    })
  }
  const world = startComputerWorld(images, undefined, { connect, settings: { port: 0, names: [new URL(WEB_ADDRESS).host] } })
  const [ada, laptop, bo, cy] = world.machines as [Machine, Machine, Machine, Machine]
  const computers: Record<Person, Machine> = { ada, bo, cy }
  const giveAddress = (): void => nodeOf(ada).delivery.setPublicUrl(WEB_ADDRESS)

  /** Lets each of these times pass, and waits until the running nodes have nothing left to do. */
  async function settle(...pauses: number[]): Promise<void> {
    for (const pause of pauses) {
      let before = envelopes
      await world.wait(pause)
      while (before !== envelopes) {
        before = envelopes
        await world.wait(0)
      }
    }
  }

  ada.servesWeb = true
  await world.start(ada, bo, cy)
  giveAddress()
  await settle(11_000)
  return {
    ...world,
    computers,
    laptop,
    phrase,
    ids: new Map(ids),
    /** Every link that Ada has ever had. */
    links: new Set<string>(),
    /** The text of each share file and export that someone has saved. */
    files: [] as string[],
    giveAddress,
    settle,
    /** Runs the laptop until it has what the desktop has. It is off otherwise, which saves most of its work. */
    async openLaptop(): Promise<void> {
      await laptop.start()
      await settle(1000, 11_000)
      await copyContent(ada, laptop)
      await settle(3000)
    },
  }
}
