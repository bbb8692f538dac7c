/** Builds the accounts of the `day` benchmark. Every contact is a real node, which runs only while it writes. */
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { systemClock } from '../../../../node-core/adapters/clock.ts'
import { createTimeline } from '../../../../node-core/social/feed/timeline.ts'
import { exchanged, mailNode, until } from '../../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../../kit/mail/relay.ts'
import { inlineWriter } from '../../../kit/nodes/inline-writer.ts'
import { openQuickKeychain } from '../../../kit/nodes/quick-keychain.ts'
import { loopbackOnly, type SocialNode, type SocialOptions } from '../../../kit/nodes/social-node.ts'
import { publicPost } from '../../../kit/social/feed.ts'
import { exists, generatedExport } from '../exports.ts'
import { say } from '../figures.ts'
import { importInto } from '../importing.ts'
import { serve } from '../served.ts'
import { quiet } from '../stored.ts'

/** Fixed ports are free, because the benchmark has a network namespace of its own. */
export const USER_PORT = 20_000
export const portOf = (contact: number): number => USER_PORT + 1 + contact
/** Conversations and posts for each contact. */
export const PER_CONTACT = 50
/** Of those posts, the user writes this many. */
const OWN_POSTS = 10
/** A contact sends this many. Their older posts go straight to the feed's store, which saves minutes. */
const DELIVERED_POSTS = 2
export const MAILS_PER_CONTACT = 5
/** Starts the text of each post that waits on the relay. */
export const WAITING = 'While you were away.'
const CIRCLE_MEMBERS = 20
const AT_ONCE = 5
const DAY = 86_400_000
/** An account that has been away for longer starts by catching up, which is other work. */
const KEPT_MS = DAY
const cache = join(import.meta.dirname, '../../../../node_modules/.cache/vivim')

export interface Account {
  /** For `serve`. Use a copy. */
  folder: string
  built: number
  /** A contact's post, the chat with that contact, and a conversation to share. */
  post: string
  chat: string
  conversation: string
  address: string
  relay: ReturnType<TestRelay['snapshot']>
}

const range = (length: number): number[] => Array.from({ length }, (_, n) => n)
const textOf = (n: number): string => `Post ${n}. ${'Ask the model for its sources, then read them. '.repeat(1 + (n % 8))}`

async function inGroups<T>(count: number, work: (n: number) => Promise<T>): Promise<T[]> {
  const results: T[] = []
  while (results.length < count)
    results.push(...(await Promise.all(range(Math.min(AT_ONCE, count - results.length)).map((n) => work(results.length + n)))))
  return results
}

const sent = (node: SocialNode): Promise<void> =>
  until(async () => {
    await node.node.idle()
    return (await node.call('delivery.status', {})).pending + (await node.call('mail.status', {})).waiting === 0
  }, 300_000)

async function importLibrary(folder: string, conversations: number): Promise<void> {
  const node = await serve(folder)
  try {
    await importInto(node, (await generatedExport({ conversations }, 1)).path)
    await quiet(node)
  } finally {
    await node.stop()
  }
}

async function storeOlderPosts(user: SocialNode, author: string): Promise<void> {
  const timeline = createTimeline(user.context, async () => {})
  await Promise.all(
    range(PER_CONTACT - OWN_POSTS - DELIVERED_POSTS).map((n) => {
      const at = Date.now() - (n + 1) * DAY
      const post = publicPost(author, textOf(n), { published: at, audience: n % 2 ? 'public' : 'direct' })
      return timeline.put(user.did, { post, at })
    }),
  )
}

/** Makes friends, exchanges a message, and has the contact post: half in public, and half to the user alone. */
async function befriend(
  user: SocialNode,
  contact: SocialNode,
  circle: string | undefined,
): Promise<Pick<Account, 'post' | 'chat'>> {
  await contact.call('invites.accept', { text: (await user.call('invites.create', circle ? { circle } : {})).link })
  await sent(contact)
  const { id: chat } = await user.call('chats.open', { who: contact.did })
  await user.call('chats.send', { chat, text: 'Hello there' })
  await until(async () => (await contact.call('chats.messages', {})).items.length > 0, 300_000)
  await contact.call('chats.send', { chat, text: 'Hello back' })
  const posts = await Promise.all(
    range(DELIVERED_POSTS).map((n) =>
      contact.call('shares.create', { comment: textOf(n), policy: n % 2 ? { public: true } : { people: [user.did] } }),
    ),
  )
  await sent(contact)
  await storeOlderPosts(user, contact.did)
  return { chat, post: posts[0]?.id ?? '' }
}

async function build(folder: string, count: number): Promise<Omit<Account, 'folder'>> {
  await importLibrary(folder, count * PER_CONTACT)
  await using cleanup = new AsyncDisposableStack()
  const relay = cleanup.use(await mailRelay())
  relay.rules.rate = { perMinute: 6000, burst: 1000 }
  const common = { outbound: { dial: loopbackOnly }, startWriter: inlineWriter(systemClock), home: join(folder, 'home') }
  const start = async (handle: string, port: number, more?: SocialOptions): Promise<SocialNode> =>
    cleanup.use(await mailNode(handle, [relay], { ...common, settings: { port }, ...more }))
  const user = await start('user', USER_PORT, { store: join(folder, 'data'), keychain: openQuickKeychain })
  const text = range(20).map(textOf).join('\n\n')
  const { id: conversation } = await user.call('library.capture', { title: 'Sources', text })
  await inGroups(count * OWN_POSTS, (n) => user.call('shares.create', { comment: textOf(n), policy: { link: true } }))
  const { id: circle } = await user.call('circles.create', { name: 'Friends' })
  const contacts = await inGroups(count, async (n) => {
    const node = await start(`contact${n}`, portOf(n))
    const written = await befriend(user, node, n < CIRCLE_MEMBERS ? circle : undefined)
    await node.stop()
    if (n % 10 === 9) say(`${n + 1} contacts`)
    return { node, ...written }
  })
  await exchanged(user, [relay])
  const address = (await user.call('mail.status', {})).relays[0]?.address ?? ''
  await user.stop()

  say('The contacts send their mail …')
  await inGroups(count, async (n) => {
    const { node, chat } = contacts[n] as (typeof contacts)[number]
    await node.start()
    for (const mail of range(MAILS_PER_CONTACT)) {
      if (mail % 2) await node.call('chats.send', { chat, text: `Message ${mail}` })
      else
        await node.call('shares.create', {
          comment: `${WAITING} ${textOf(mail)}`,
          policy: mail ? { people: [user.did] } : { public: true },
        })
      await sent(node)
    }
    await node.close()
  })
  await relay.drained()
  const { post = '', chat = '' } = contacts[0] ?? {}
  return { built: Date.now(), post, chat, conversation, address, relay: relay.snapshot() }
}

/** An account with `contacts` contacts, and the relay on which their mail waits. It is kept for the next run. */
export async function accountWith(contacts: number): Promise<Account> {
  const folder = join(cache, `day-${contacts}`)
  const file = `${folder}.json`
  const kept: Account | undefined = (await exists(file)) ? JSON.parse(await readFile(file, 'utf8')) : undefined
  if (kept && kept.built > Date.now() - KEPT_MS) return { ...kept, folder }
  say(`Building an account with ${contacts} contacts …`)
  for (const path of [file, folder]) await rm(path, { recursive: true, force: true })
  await mkdir(folder, { recursive: true, mode: 0o700 })
  const account = await build(folder, contacts)
  await writeFile(file, JSON.stringify(account))
  return { ...account, folder }
}
