/** A built node with a generated account and one friend, who is on a second node. */
import { setTimeout } from 'node:timers/promises'
import type { NodeClient } from '../../../../node-core/bin/client/client.ts'
import { socketClient } from '../../../../node-core/bin/client/socket.ts'
import { localAddress } from '../../../../node-core/http/listeners/local.ts'
import { newMachine } from '../../../kit/nodes/machine.ts'
import { generatedExport } from '../exports.ts'
import { say } from '../figures.ts'

export type Account = Awaited<ReturnType<typeof generateAccount>>

const WORDS = 'the garden plan looks good but check what a schema migration costs and then try sourdough with more water'.split(
  ' ',
)
export const sentence = (n: number): string =>
  `${Array.from({ length: 6 + (n % 17) }, (_, at) => WORDS[(n * 7 + at * at * 3 + at * n) % WORDS.length]).join(' ')} ${n}`
/** The chats that are shared. They are the same at each size, so that the first pages are too. */
const SHARED_CHATS = 20
/** A node limits the replies that it takes from one sender in an hour. */
const MAX_REPLIES_TO_FRIEND = 100

async function until(what: string, holds: () => Promise<unknown>): Promise<void> {
  for (const end = performance.now() + 600_000; !(await holds()); await setTimeout(200))
    if (performance.now() > end) throw new Error(`Waited in vain for ${what}.`)
}

async function startUser(cleanup: AsyncDisposableStack, handle: string) {
  const machine = cleanup.use(await newMachine())
  Object.assign(machine.environment, { VIVIM_NETWORK: 'off', VIVIM_MAIL: 'false', VIVIM_MODELS_HUB: 'http://127.0.0.1:1' })
  const { child, origin } = await machine.serve(['--allow-loopback-peers'])
  const place = { dataDirectory: machine.data, shortDirectory: machine.environment.XDG_RUNTIME_DIR, platform: process.platform }
  const client = socketClient(localAddress(place), undefined)
  await client.call('profile.set', { handle, approveFollowers: false })
  const { did } = await client.call('account.get', {})
  return { machine, client, call: client.call, did, pid: child.pid, address: `${handle}@${new URL(origin).host}` }
}

async function importChats({ call }: Pick<NodeClient, 'call'>, conversations: number, seed: number) {
  const { id: run } = await call('imports.open', { paths: [(await generatedExport({ conversations }, seed)).path] })
  await until('an import', async () => (await call('imports.get', { import: run })).state === 'done')
  const chats: string[] = []
  let cursor: string | undefined
  do {
    const page = await call('conversations.list', { import: run, limit: 200, cursor })
    chats.push(...page.items.map(({ id }) => id))
    cursor = page.next ?? undefined
  } while (cursor)
  return { run, chats }
}

/** For 500 chats, it has 200 notes, 100 tags, a project of 100 chats, 100 shares, 300 replies and 400 messages. */
export async function generateAccount(cleanup: AsyncDisposableStack, size: number, seed: number) {
  say(`Generating an account with ${size} chats …`)
  const share = (part: number, least = 1): number => Math.max(least, Math.round(size * part))
  const [ana, ben] = [await startUser(cleanup, 'ana'), await startUser(cleanup, 'ben')]
  const { call } = ana
  async function delivered(): Promise<void> {
    for (const user of [ana, ben, ana])
      await until('delivery', async () => (await user.call('delivery.status', {})).pending === 0)
  }

  const shared = Math.min(SHARED_CHATS, share(1))
  const [own, bens] = [await importChats(ana, shared, seed), await importChats(ben, shared, seed)]
  const { run, chats } = await importChats(ana, size, seed + 1)
  for (let n = 0; n < share(0.4); n++) await call('notes.create', { target: chats[n], text: sentence(n) })
  const sorted = chats.slice(0, share(0.2))
  for (const [n, target] of sorted.entries()) await call('tags.add', { target, tag: `topic${n % 20}` })
  const { id: project } = await call('projects.create', { name: 'Garden' })
  while (sorted.length > 0) await call('projects.move', { project, conversations: sorted.splice(0, 100) })

  await call('people.follow', { who: ben.address })
  await ben.call('people.follow', { who: ana.address })
  const { id: circle } = await call('circles.create', { name: 'Garden' })
  await call('circles.invite', { circle, who: ben.address })
  await delivered()
  await ben.call('circles.accept', { circle })
  await until('joining', async () => (await ben.call('circles.get', { circle })).state === 'active')

  // Counting down makes the newest shares the same at each size. The friend writes a quarter, and a fifth are public.
  const posts: string[] = []
  for (let n = share(0.2, 4) - 1; n >= 0; n--) {
    const [user, from] = n % 4 === 3 ? [ben, bens] : [ana, own]
    const policy = n % 5 === 4 ? { public: true } : { circles: [circle] }
    const comment = `${sentence(n)} #topic${n % 7}`
    // The first chat is shared once at each size, so that the answers about it are equally long.
    const items = [from.chats[n === 0 ? 0 : 1 + (n % (from.chats.length - 1))]]
    posts.unshift((await user.call('shares.create', { items, comment, policy })).id)
  }
  await delivered()
  // A tenth of the replies are in one thread.
  for (let n = 0; n < share(0.6); n++) {
    const at = n % 10 === 0 ? 1 : n % posts.length
    await call('feed.reply', { id: posts[at % 4 === 3 && n > 4 * MAX_REPLIES_TO_FRIEND ? at - 1 : at], text: sentence(n) })
  }
  const { id: chat } = await call('chats.open', { who: ben.address })
  for (let n = 0; n < share(0.8); n++) {
    await call('chats.send', { chat, text: sentence(n) })
    if (n % 200 === 199) await delivered()
  }
  await delivered()

  const [conversation] = own.chats
  return {
    ...ana,
    friend: ben,
    run,
    project,
    circle,
    chat,
    posts,
    conversation,
    /** Chats that have no notes or tags, to delete. */
    spare: chats.slice(share(0.4)),
    message: (await call('conversations.messages', { conversation })).items.at(-1).id,
    unit: (await call('conversations.units', { conversation })).items.at(-1).id,
    note: (await call('notes.create', { target: conversation, text: sentence(1) })).id,
    chatMessage: (await call('chats.messages', { chat })).items[0].id,
  }
}
