/** Two people with clones of one repository, and one with a fork of it, link it to a circle. */

import { appendFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { DAY, HOUR, MINUTE } from '../../../node-core/contract/durations.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { loggedPosts } from '../../../node-core/social/feed/timeline.ts'
import { postDirect, wirePost } from '../../../node-core/social/sharing/rules/messages.ts'
import { digestOf } from '../../../node-core/social/sharing/store/claims.ts'
import { makeRepository } from '../../kit/nodes/projects.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, follow, publicPost, replyTexts, send } from '../../kit/social/feed.ts'
import { claudeSession } from '../../kit/social/sessions.ts'
import { cartError, cartFix, commit, edit } from '../../kit/social/steps.ts'
import { widen } from '../../kit/social/widened.ts'

const cleanup = new AsyncDisposableStack()
type Member = Awaited<ReturnType<typeof member>>
let alice: Member
let bob: Member
let carol: Member
let circle: string

function work(home: string, cwd: string, prompt: string, age = HOUR) {
  const session = claudeSession(home, { cwd, start: Date.now() - age })
  const input = { file_path: join(cwd, 'cart.ts'), old_string: 'one', new_string: 'two' }
  session.turn(prompt, `Finished: ${prompt}.`, { name: 'Edit', input, result: 'Done.' })
  return session
}

async function member(handle: string, folder: string, remote: string, upstream?: string) {
  const home = await mkdtemp(join(tmpdir(), 'vivim-team-'))
  cleanup.defer(() => rm(home, { recursive: true, force: true }))
  const node = cleanup.use(await socialNode({ handle, home }))
  const clone = makeRepository(join(home, folder), remote)
  if (upstream) appendFileSync(join(clone, '.git/config'), `[remote "upstream"]\n\turl = ${upstream}\n`)
  const session = (prompt: string, age?: number) => work(home, clone, prompt, age).importInto(node)
  const old = await session('Set up the shop', 20 * DAY)
  const project = (await node.call('conversations.get', { conversation: old })).projectId ?? ''
  return { node, call: node.call, home, clone, project, session }
}

const nodes = (): SocialNode[] => [alice.node, bob.node, carol.node]
const offered = async ({ call }: Member) => (await call('offers.list', {})).items.map(({ title }) => title)
const postsOn = async ({ call, project }: Member) => (await call('feed.of-project', { project })).items
const stored = async ({ node }: Pick<Member, 'node'>, id: string) =>
  (await node.context.records(node.did).get(loggedPosts, id))?.post
const ask = (
  { call }: Member,
  tool: 'search_shared' | 'read_post' | 'list_replies',
  input: Record<string, unknown>,
  limit = {},
) => call('assistant.call', { name: 'agent', tool, input, ...limit }) as Promise<{ items: { post: string; text: string }[] }>
async function share(conversation: ConversationId, policy: object = { circles: [circle] }) {
  const { id } = await alice.call('shares.create', { items: [conversation], policy })
  await settled(...nodes())
  return id
}

beforeAll(async () => {
  alice = await member('alice', 'code/shop', 'git@git.example.org:acme/shop.git')
  bob = await member('bob', 'src/shop-clone', 'https://bob:hunter2@git.example.org/acme/shop')
  carol = await member('carol', 'shop', 'https://git.example.org/carol/shop.git', 'https://git.example.org/acme/shop.git')
  circle = await circleOf(alice.node, 'Shop team', [bob.node, carol.node])
  await alice.call('projects.update', { project: alice.project, rule: 'offer', circle })
  for (const { call, project } of [bob, carol]) await call('projects.update', { project, circle })
}, 120_000)
afterAll(() => cleanup.disposeAsync())

describe('offers', () => {
  it('lists only sessions that are quiet, recent, substantial and not private', async () => {
    await alice.session('Fix the cart')
    await alice.session('Still running', MINUTE)
    await alice.call('projects.set-private', { conversations: [await alice.session('Salaries')], private: true })
    const trivial = claudeSession(alice.home, { cwd: alice.clone, start: Date.now() - HOUR })
    trivial.turn('What time is it?', 'Noon.')
    await trivial.importInto(alice.node)
    await work(alice.home, alice.clone, 'A subagent’s task').importInto(alice.node, 'agent-a1b2.jsonl')
    await work(alice.home, join(alice.home, 'elsewhere'), 'Another project').importInto(alice.node)
    expect(await offered(alice)).toEqual(['Fix the cart'])
  })

  it('sends nothing by itself', async () => {
    await settled(...nodes())
    expect((await alice.call('shares.list', {})).items).toEqual([])
    expect((await bob.call('feed.list', {})).items).toEqual([])
  })

  it('offers nothing of a project that only has a circle', async () => {
    await bob.session('Fix the footer')
    expect(await offered(bob)).toEqual([])
  })

  it('remembers a skipped session when it grows', async () => {
    const session = work(alice.home, alice.clone, 'Try a rewrite')
    await alice.call('offers.skip', { conversations: [await session.importInto(alice.node)] })
    session.turn('Once more', 'Done.')
    await session.importInto(alice.node)
    expect(await offered(alice)).not.toContain('Try a rewrite')
  })

  it('does not offer a session again after its share is revoked', async () => {
    const conversation = await alice.session('Shared by mistake')
    expect(await offered(alice)).toContain('Shared by mistake')
    await alice.call('shares.revoke', { share: await share(conversation) })
    expect(await offered(alice)).not.toContain('Shared by mistake')
  })
})

describe('a post to the project’s circle', () => {
  let post: string
  beforeAll(async () => {
    await carol.node.stop()
    const items = [await alice.session('Round the walrus tax')]
    post = (await alice.call('shares.create', { items, policy: { circles: [circle] } })).id
    await vi.waitUntil(() => stored(bob, post), { timeout: 30_000 })
    await carol.node.start()
    await alice.call('delivery.retry', {})
    await settled(...nodes())
  }, 90_000)

  it('appears with its author on the page of every member, also of one who has a fork and was offline', async () => {
    for (const one of [alice, bob, carol])
      expect(await postsOn(one)).toMatchObject([{ id: post, author: { id: alice.node.did } }])
  })

  it('carries a hash, and neither the remote nor a path', async () => {
    const received = await stored(bob, post)
    expect(received?.projects).toHaveLength(1)
    expect(JSON.stringify(received)).not.toMatch(/example\.org|acme|code\/shop/)
  })

  it('keeps its signed digest when a released node drops the hash', async () => {
    const { projects: _dropped, ...passedOn } = wirePost.parse(await stored(bob, post))
    expect(digestOf(passedOn)).toBe(digestOf(wirePost.parse(await stored(bob, post))))
  })

  it('counts as new until the member has looked', async () => {
    const unread = async () => (await carol.call('feed.unread-of-project', { project: carol.project })).posts
    expect(await unread()).toBe(1)
    await carol.call('feed.mark-project-seen', { project: carol.project })
    expect(await unread()).toBe(0)
  })

  it('has no hash for someone who gets it outside the circle', async () => {
    await using dave = await socialNode({ handle: 'dave' })
    await follow(dave, alice.node)
    const id = await share(await alice.session('Also for a guest'), { circles: [circle] })
    await widen(alice.node, id, { people: [dave.did] })
    await settled(...nodes(), dave)
    expect((await stored(bob, id))?.projects).toHaveLength(1)
    const outside = await stored({ node: dave }, id)
    expect([outside?.id, outside?.projects]).toEqual([id, undefined])
    await alice.call('shares.revoke', { share: id })
    await settled(...nodes())
  })

  it('is not imitated by a direct post with the same hash', async () => {
    const projects = (await stored(bob, post))?.projects
    await follow(bob.node, alice.node)
    const forged = publicPost(alice.node.did, 'Not in the circle', { audience: 'direct', projects })
    await send(alice.node, bob.node, postDirect, { post: wirePost.parse(forged) })
    expect((await stored(bob, forged.id))?.projects).toEqual(projects)
    expect((await postsOn(bob)).map(({ id }) => id)).toEqual([post])
  })

  it('is not shown to a member who linked the project to another circle', async () => {
    const other = (await bob.call('circles.create', { name: 'Mine' })).id
    await bob.call('projects.update', { project: bob.project, circle: other })
    expect(await postsOn(bob)).toEqual([])
    await bob.call('projects.update', { project: bob.project, circle })
  })

  describe('the switch for assistants', () => {
    const turn = (on: boolean) => carol.call('projects.update', { project: carol.project, assistantsSearchCircle: on })

    it('is off at first', async () => {
      await expect(ask(carol, 'search_shared', { query: 'walrus' })).rejects.toMatchObject({ code: 'forbidden' })
    })

    it('lets a member find the post through their agent, and reply to a passage', async () => {
      await turn(true)
      await settled(...nodes())
      expect((await ask(carol, 'search_shared', { query: 'walrus' })).items[0]?.post).toBe(post)
      await carol.call('feed.reply', { id: post, text: 'Half up or half even?', quote: 'Finished: Round the walrus tax.' })
      await settled(...nodes())
      expect(await replyTexts(alice, post)).toEqual(['Half up or half even?'])
      expect((await ask(carol, 'list_replies', { post })).items).toMatchObject([{ text: 'Half up or half even?' }])
    })

    it('puts only the number of new posts into the brief', async () => {
      const brief = async (limit = {}) => (await carol.call('agents.brief', { folder: carol.clone, ...limit })).text
      await share(await alice.session('Count the narwhals'))
      expect(await brief()).toContain('New posts from the team about this project: 1.')
      expect(await brief()).not.toContain('narwhals')
      expect(await brief({ projects: [carol.project] })).not.toContain('New posts')
    })

    it('lists the circle’s tools for a token without limits', async () => {
      async function toolsFor(limit: object): Promise<string> {
        const { token: secret } = await carol.call('tokens.create', { name: 'agent', ...limit })
        const headers = {
          'authorization': `Bearer ${secret}`,
          'content-type': 'application/json',
          'accept': 'application/json, text/event-stream',
        }
        const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/list' })
        const { result } = (await (await fetch(`${carol.node.url}/mcp`, { method: 'POST', headers, body })).json()) as {
          result: { tools: { name: string }[] }
        }
        return result.tools.map(({ name }) => name).join()
      }
      expect(await toolsFor({})).toContain('search_shared')
      expect(await toolsFor({ tags: ['work'] })).not.toContain('search_shared')
    })

    it('gives no replies to shares outside the circle', async () => {
      const { id } = await carol.call('shares.create', { comment: 'Between us', policy: { people: [alice.node.did] } })
      await carol.call('feed.reply', { id, text: 'A private answer' })
      expect((await ask(carol, 'list_replies', {})).items).toEqual([])
      await expect(ask(carol, 'list_replies', { post: id })).rejects.toMatchObject({ code: 'not-found' })
    })

    it('widens no limited assistant', async () => {
      const { id: other } = await carol.call('circles.create', { name: 'Other' })
      for (const limit of [{ tags: ['work'] }, { projects: [carol.project] }])
        await expect(ask(carol, 'read_post', { post }, limit)).rejects.toMatchObject({ code: 'forbidden' })
      await expect(ask(carol, 'read_post', { post }, { circles: [other] })).rejects.toMatchObject({ code: 'not-found' })
    })

    it('takes effect at once when it is turned off', async () => {
      await turn(false)
      await expect(ask(carol, 'read_post', { post })).rejects.toMatchObject({ code: 'forbidden' })
    })
  })
})

describe('a summary in a post', () => {
  let conversation: ConversationId
  let post: string
  const previewOf = async (source: object) =>
    (await alice.call('shares.preview', { items: [conversation], summary: true, ...source })).content.units
      .flatMap(({ name, text }) => (name ? text : []))
      .join('')
  beforeAll(async () => {
    await alice.call('projects.update', { project: alice.project, rule: 'offer', circle })
    const session = claudeSession(alice.home, { cwd: alice.clone, start: Date.now() - HOUR })
    session.turn('Repair the basket', 'Done.', ...cartFix(alice.clone), commit('abc1234', 'Skip holes for dana@example.org'))
    session.turn('Raise the salaries', 'Salaries rise by a tenth.', edit(join(alice.clone, 'payroll.ts'), 'a', 'b'))
    conversation = await session.importInto(alice.node)
    post = (await alice.call('shares.create', { items: [conversation], summary: true, policy: { circles: [circle] } })).id
    await settled(...nodes())
  })

  it('is offered only once the project has chosen it', async () => {
    const id = await alice.session('Polish the footer')
    const offer = async () => (await alice.call('offers.list', {})).items.find((one) => one.conversation === id)
    expect(await offer()).not.toHaveProperty('summary')
    await alice.call('projects.update', { project: alice.project, offersSummary: true })
    expect(await offer()).toMatchObject({ summary: true, outcome: [expect.stringContaining('Polish the footer')] })
  })

  it('leads the post, redacted like the rest', async () => {
    const [first] = (await bob.call('feed.thread', { id: post })).post.content.units
    expect(first?.text).toContain('Skip holes for [redacted email')
  })

  it('gives a teammate’s agent the fix of an error in one call', async () => {
    const { items } = await ask(bob, 'search_shared', { query: cartError }, { circles: [circle] })
    expect(items).toMatchObject([{ post, fromSomeoneElse: true, fix: expect.stringContaining('+ sum += item?.price') }])
  })

  it.each(['file:src/cart.ts', 'commit:abc1234'])('is found by %s', async (query) => {
    expect((await ask(bob, 'search_shared', { query }, { circles: [circle] })).items).toMatchObject([{ post }])
  })

  it('holds nothing of a turn that is not shared whole', async () => {
    const { items } = await alice.call('conversations.units', { conversation })
    const salaries = items.filter(({ text }) => /salaries/i.test(text))
    expect(await previewOf({})).toContain('payroll.ts')
    const without = [
      ...salaries.map(({ id }) => ({ omit: [id] })),
      {
        items: [
          ...new Set(
            items
              .slice(
                0,
                items.findIndex((unit) => salaries.includes(unit)),
              )
              .map(({ message }) => message),
          ),
        ],
      },
    ]
    for (const source of without) expect(await previewOf(source)).toMatch(/^(?!.*(?:payroll|salaries)).*src\/cart/is)
  })

  it('does not count as a turn', async () => {
    expect(await alice.call('shares.get', { share: post })).toMatchObject({ turns: 2 })
  })

  it('stays out of a teammate’s brief', async () => {
    expect((await bob.call('agents.brief', { folder: bob.clone, circles: [circle] })).text).not.toContain('Skip holes')
  })
})
