/** The cost of posts: searching a circle, and a friend's disk. */
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { textOf } from '../../../../node-core/contract/social/post.ts'
import { CREDENTIAL_RULES } from '../../../../node-core/text/found-credentials.ts'
import { say } from '../figures.ts'
import { importInto } from '../importing.ts'
import { spread } from '../real-sessions.ts'
import { program } from '../served.ts'
import { afterIdleWork, quiet } from '../stored.ts'
import { inTurns, sessionFiles } from './library-rows.ts'
import { cpuMs, type Given, kept, type Measure, type RealNode, start } from './nodes.ts'

const SESSIONS = 31
const QUESTIONS = 10
const EMPTY_SEARCHES = 100
const WAIT_MS = 600_000

interface Seeded {
  circle: string
  questions: string[]
  textBytes: number
  /** How much each friend's folder grew. */
  grown: Record<'friend' | 'released', number>
}

async function until(what: string, holds: () => Promise<unknown>): Promise<void> {
  for (const end = Date.now() + WAIT_MS; Date.now() < end; await setTimeout(1000)) if (await holds().catch(() => false)) return
  throw new Error(`Timed out waiting for ${what}.`)
}

async function conversationsOf(node: RealNode) {
  let page = await node.call('conversations.list', { limit: 200 })
  const all = [...page.items]
  for (; page.next; all.push(...page.items)) page = await node.call('conversations.list', { limit: 200, cursor: page.next })
  return all
}

/** Of a stopped node, without the space that it reserves. */
const diskOf = (folder: string): number =>
  readdirSync(join(folder, 'data'), { recursive: true, encoding: 'utf8' })
    .filter((path) => !/^(reserve|run)/.test(path))
    .reduce((sum, path) => sum + statSync(join(folder, 'data', path)).blocks * 512, 0)

/** An author shares sessions, with their steps, in a circle of two friends. One of them runs 0.6.0. */
async function sharedSessions({ sessions, release }: Given): Promise<Seeded & { folder: string }> {
  const programs = { friend: program, released: await release() }
  const folder = await kept('circle', [sessions, program, CREDENTIAL_RULES], async (empty) => {
    for (const [at, file] of spread(sessionFiles(sessions), SESSIONS).entries())
      cpSync(file, join(empty, 'sessions', `${at}`, basename(file)))
    await using author = await start(join(empty, 'author'))
    await importInto(author, join(empty, 'sessions'))
    await author.call('profile.set', { handle: 'author' })
    const { id: circle } = await author.call('circles.create', { name: 'Team' })
    const names = ['friend', 'released'] as const
    for (const handle of names) {
      await using member = await start(join(empty, handle), programs[handle])
      await member.call('profile.set', { handle })
      await member.call('people.follow', { who: `author@${new URL(author.origin).host}` })
      await author.call('circles.invite', { circle, who: `${handle}@${new URL(member.origin).host}` })
      await until('an invitation', () => member.call('circles.accept', { circle }))
      await until('a new member', async () => (await member.call('circles.get', { circle })).state === 'active')
    }
    const grown = { friend: -diskOf(join(empty, 'friend')), released: -diskOf(join(empty, 'released')) }
    const conversations = spread(await conversationsOf(author), SESSIONS)
    let textBytes = 0
    {
      await using friend = await start(join(empty, 'friend'))
      await using released = await start(join(empty, 'released'), programs.released)
      const policy = { circles: [circle], permissions: { save: true } }
      const posts = []
      for (const { id } of conversations)
        posts.push((await author.call('shares.create', { items: [id], include: ['tools'], policy })).id)
      for (const post of posts) {
        for (const member of [friend, released]) await until('a post', () => member.call('posts.open', { post }))
        textBytes += Buffer.byteLength(textOf(await friend.call('posts.open', { post })))
      }
      // A node scans ahead only once an assistant has called.
      for (const node of [author, friend])
        await node.call('assistant.call', { name: 'bench', tool: 'list_conversations', input: { limit: 1 } })
      await Promise.all([author, friend, released].map(afterIdleWork))
    }
    for (const name of names) grown[name] += diskOf(join(empty, name))
    // A question has the first words of a session's title.
    const words = conversations
      .map(({ title }) => title?.match(/\b[a-z]{3,}\b/gi)?.slice(0, 5) ?? [])
      .filter(({ length }) => length > 2)
    const questions = spread([...new Set(words.map((some) => `what about ${some.join(' ')}`))], QUESTIONS)
    writeFileSync(join(empty, 'seeded.json'), JSON.stringify({ circle, questions, textBytes, grown } satisfies Seeded))
  })
  return { ...JSON.parse(readFileSync(join(folder, 'seeded.json'), 'utf8')), folder }
}

async function meanCost(node: RealNode, queries: readonly string[], input: object): Promise<number> {
  const total = await cpuMs(node, async () => {
    for (const q of queries) await node.call('search.find', { q, prefix: false, nearest: true, ...input })
  })
  return total / queries.length
}

async function afterRestart(folder: string, built: string, queries: readonly string[], input: object): Promise<number> {
  await using node = await start(folder, built)
  await quiet(node)
  return await meanCost(node, queries, input)
}

export const sharedQuestion: Measure = async (given) => {
  const { folder, circle, questions } = await sharedSessions(given)
  const figures = await inTurns(given.rounds, {
    ours: () => afterRestart(join(folder, 'friend'), program, questions, { circle: [circle] }),
    against: () => afterRestart(join(folder, 'author'), program, questions, { perConversation: true }),
  })
  return [{ work: 'A question over shared sessions, against the author’s library', unit: 'CPU ms', ...figures, target: 2 }]
}

export const sharedSearch: Measure = async (given) => {
  const { folder, circle, questions } = await sharedSessions(given)
  const input = { circle: [circle], reusable: true, withoutSecrets: true, limit: 5 }
  const figures = await inTurns(given.rounds, {
    ours: () => afterRestart(join(folder, 'friend'), program, questions.slice(0, 1), input),
    against: async () => afterRestart(join(folder, 'released'), await given.release(), questions.slice(0, 1), input),
  })
  return [{ work: 'The first search behind search_shared, against 0.6.0', unit: 'CPU ms', ...figures, target: 0.1 }]
}

export const friendsDisk: Measure = async (given) => {
  const { grown, textBytes } = await sharedSessions(given)
  say(`The disk of 0.6.0 grew by ${grown.released} bytes.`)
  return [
    { work: 'A friend’s disk, against the sessions’ text', unit: 'bytes', ours: grown.friend, against: textBytes, target: 1.5 },
  ]
}

/** On the author's node, which indexes its own posts as it does received ones. Chats are shared again if there are too few. */
export const emptySearch =
  (posts: number): Measure =>
  async ({ chats, rounds }) => {
    const folder = await kept(`posts-${posts}`, [chats, program], async (empty) => {
      await using node = await start(empty)
      await importInto(node, chats)
      await node.call('profile.set', { handle: 'author' })
      const circles = [(await node.call('circles.create', { name: 'Friends' })).id]
      const all = await conversationsOf(node)
      for (let at = 0; at < posts; at++)
        await node.call('shares.create', { items: [all[at % all.length].id], policy: { circles } })
      await afterIdleWork(node)
    })
    await using node = await start(folder)
    const circle = (await node.call('circles.list', {})).items.map(({ id }) => id)
    const queries = Array.from({ length: EMPTY_SEARCHES }, () => 'zzyzxqj')
    const cost = async (input: object): Promise<number> => 1000 * (await meanCost(node, queries, { in: 'posts', ...input }))
    await cost({})
    await quiet(node)
    const figures = await inTurns(rounds, { ours: () => cost({ circle }), against: () => cost({}) })
    return [
      { work: `A circle’s search with no hits at ${posts} posts, against no circle`, unit: 'CPU µs', ...figures, target: 1.5 },
    ]
  }
