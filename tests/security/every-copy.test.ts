/**
 * A chat with planted words goes through every method and tool that accepts a conversation, on two computers and a phone. Then
 * it is restricted, and the words are looked for everywhere.
 */
import 'fake-indexeddb/auto'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { z } from 'zod'
import { toolDefinitions } from '../../node-core/assistants/tools/tool-definitions.ts'
import { createCache } from '../../node-core/base/cache/index.ts'
import { api } from '../../node-core/contract/api/index.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { shares } from '../../node-core/social/sharing/index.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { soon, until } from '../kit/mail/nodes.ts'
import { phoneOf } from '../kit/nodes/phone-layer.ts'
import { backUp } from '../kit/nodes/restores.ts'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { answerOf, leastInput, placesFor } from '../kit/nodes/token-calls.ts'
import { type TwoComputers, twoComputers } from '../kit/nodes/two-computers.ts'
import { testSeed as seed } from '../kit/soak.ts'
import { circleOf } from '../kit/social/feed.ts'
import { type PlantedChat, placesOf, plantedChat } from '../kit/social/planted-chat.ts'
import { standInModel } from '../kit/stand-in-model.ts'
import { opened, textOf } from '../kit/store/exported.ts'
import { holdersOf } from '../kit/store/labels.ts'

const shuffled = async <T>(items: T[], round: number): Promise<T[]> =>
  (await fc.sample(fc.shuffledSubarray(items, { minLength: items.length }), { seed: seed * 10 + round, numRuns: 1 }))[0] ?? []

const home = fileFolder()
let world: TwoComputers
let phone: Awaited<ReturnType<typeof phoneOf>>
let chat: string
let circle: string
beforeAll(async () => {
  world = await twoComputers({ home, searchModel: standInModel() })
  circle = await circleOf(world.desktop, 'Family', [world.friend])
  chat = (await world.desktop.call('chats.open', { who: world.friend.did })).id
  phone = await phoneOf(world.desktop)
  await world.sync()
})
afterAll(async () => {
  phone.close()
  await world[Symbol.asyncDispose]()
})

interface Used {
  conversation: ConversationId
  units: { id: string; kind: string }[]
  /** Every id that an answer gave. */
  ids: Set<string>
}
type Use = (used: Used, node: SocialNode) => object | Promise<object>
const whole: Use = ({ conversation }) => ({ conversation })
const several: Use = ({ conversation }) => ({ conversations: [conversation] })
const target: Use = ({ conversation }) => ({ target: conversation })
const unit: Use = ({ units }) => ({ unit: units[0]?.id })
const items: Use = ({ conversation }) => ({ items: [conversation], attachments: true })
const sent: Use = (used, node) => ({ ...items(used, node), policy: { circles: [circle], link: true } })
const ofShare =
  (more: object = {}): Use =>
  async (used, node) => ({ share: (await node.call('shares.create', sent(used, node) as never)).id, ...more })
/** Also shares the document's earlier version, and puts the document on the card. */
const withChoices: Use = async (used, node) => {
  const { versions = [] } = await node.call('shares.preview', items(used, node) as never)
  const picked = [...JSON.stringify(versions).matchAll(/[a-z2-7]{26}(?:-\w+){2}/g)].map(([id]) => id)
  expect(picked.length).toBeGreaterThan(1)
  return { ...sent(used, node), versions: [...new Set(picked)], cardUnit: picked.at(-1) }
}

/** The input for each method and tool. Null for the restrictions themselves, and for what the phone and the laptop call when they sync. */
const uses: Record<string, Use | null> = {
  'computers.send': whole,
  'conversations.get': whole,
  'conversations.tree': whole,
  'conversations.messages': whole,
  'conversations.units': whole,
  'conversations.outline': whole,
  'conversations.edit': ({ conversation }) => ({ conversation, starred: true }),
  'conversations.delete': null,
  'conversations.delete-many': null,
  'conversations.tag': ({ conversation }) => ({ conversations: [conversation], tag: 'garden' }),
  'conversations.archive': ({ conversation }) => ({ conversations: [conversation], archived: false }),
  'conversations.copies': ({ conversation }) => ({ conversation: [conversation] }),
  'conversations.remains': several,
  'conversations.summary': whole,
  'conversations.turns': whole,
  'conversations.outcomes': several,
  'conversations.work': whole,
  'conversations.original': whole,
  'units.get': unit,
  'units.edit': ({ units }) => ({ unit: units.find(({ kind }) => kind === 'prose')?.id }),
  'projects.move': async ({ conversation }, node) => ({
    conversations: [conversation],
    project: (await node.call('projects.create', { name: `Garden ${conversation}` })).id,
  }),
  'projects.set-private': null,
  'tags.list': target,
  'tags.add': ({ conversation }) => ({ target: conversation, tag: 'garden' }),
  'tags.remove': ({ conversation }) => ({ target: conversation, tag: 'other' }),
  'notes.list': target,
  'notes.create': ({ conversation }) => ({ target: conversation, text: 'Try this.' }),
  'positions.get': whole,
  'positions.set': ({ conversation }) => ({ conversation, index: 1 }),
  'stars.list': whole,
  'stars.add': ({ units }) => ({ target: units[0]?.id }),
  'stars.remove': ({ units }) => ({ target: units[1]?.id }),
  'export.markdown': whole,
  'export.selection': several,
  'export.get': ({ conversation }) => ({ conversation: [conversation] }),
  'search.find': ({ conversation }) => ({ q: 'cellar winter', conversation, meaning: true }),
  'related.list': whole,
  'sync.stream': several,
  'sync.exchange': null,
  'sync.parts': null,
  'offers.skip': several,
  'chats.send': ({ conversation }) => ({ chat, share: { items: [conversation] } }),
  'shares.preview': items,
  'shares.prepare': whole,
  'shares.describe-parts': ({ conversation, units }) => ({ items: [conversation, ...units.slice(0, 2).map(({ id }) => id)] }),
  'shares.file': items,
  'shares.create': withChoices,
  'shares.of-conversations': several,
  'shares.edit': ofShare({ comment: 'Worth a try' }),
  'shares.preview-update': ofShare(),
  'shares.update': ofShare(),
  'shares.invite': items,
  'web-links.preview': items,
  'continuations.prepare': ({ conversation }) => ({ id: conversation }),
  'agents.continue': ({ conversation }) => ({ id: conversation, program: 'claude-code' }),
  'memory.get': ({ conversation }) => ({ id: conversation }),
  search: () => ({ query: 'cellar winter' }),
  read_conversation: whole,
  draft_share: ({ conversation }) => ({ items: [conversation] }),
}
/** These fail for a reason of their own: no mailbox is set up, and the chat is no agent's session and no memory. */
const mayFail = ['memory.get', 'computers.send', 'conversations.original', 'agents.continue']

const takesConversation = (input: z.ZodType): boolean =>
  /A conversation[.,]|A unit:/.test(JSON.stringify(z.toJSONSchema(input, { io: 'input', unrepresentable: 'any' })))
const methods = Object.entries<Method>(api)
const tools = Object.entries(toolDefinitions)

it('has a use for every method and tool that accepts a conversation', () => {
  const needed = [...methods, ...tools].flatMap(([name, { input }]) => (takesConversation(input) ? name : []))
  expect(needed.length).toBeGreaterThan(45)
  expect(needed.filter((name) => !(name in uses))).toEqual([])
})

const asAssistant = (node: SocialNode, tool: string, input: object): Promise<unknown> =>
  node.call('assistant.call', { name: 'agent', scopes: ['read', 'write'], circles: [circle], tool, input } as never)
const idsIn = (text: string): string[] => text.match(/\b[a-z2-7]{26}(?:-\w+)*\b/g) ?? []

async function callAsOwner(node: SocialNode, name: string, input: object): Promise<unknown> {
  if (name in toolDefinitions) return await asAssistant(node, name, input)
  const { kind }: Method = Reflect.get(api, name)
  return kind === 'json' ? await node.call(name as never, input as never) : (await answerOf(node, name, input)).code
}

/** Each use happens on one of the computers. The phone reads the chat, and keeps it. */
async function useEverywhere(planted: PlantedChat, round: number): Promise<Used> {
  const { desktop, laptop, sync } = world
  const linkCopy = await planted.saveLink(desktop)
  const { conversation, run } = await planted.importInto(desktop)
  await until(async () => (await desktop.call('conversations.get', { conversation: linkCopy })).archived)
  await sync()
  const used = { conversation, units: (await desktop.call('conversations.units', { conversation })).items, ids: new Set([run]) }
  for (const id of [conversation, linkCopy, used.units[0]?.id ?? '']) used.ids.add(id as never)
  for (const [at, [name, use]] of (await shuffled(Object.entries(uses), round)).entries()) {
    if (!use || !(name in api || name in toolDefinitions)) continue
    const node = at % 2 === 0 || name === 'chats.send' ? desktop : laptop
    const answer = await callAsOwner(node, name, await use(used, node)).catch((error) => {
      expect.soft(mayFail, `${name}: ${error.code} ${error.detail}`).toContain(name)
    })
    const id = (answer as { id?: string } | undefined)?.id
    if (id) used.ids.add(id as never)
  }
  const revoked = (await desktop.call('shares.create', sent(used, desktop) as never)).id
  await desktop.call('shares.revoke', { share: revoked })
  const { id: post } = await desktop.call('shares.create', sent(used, desktop) as never)
  await desktop.call('feed.pin', { id: post })
  for (const id of idsIn(JSON.stringify([revoked, post, await desktop.call('feed.save', { id: post })])))
    used.ids.add(id as never)
  await sync()
  await phone.visit()
  expect(planted.wordsIn(await phone.call('conversations.units', { conversation }))).toContain(planted.word.prompt)
  return used
}

/** The planted words that any method or tool gives a token, even when the call names one of the ids. */
async function leaksToTokens(node: SocialNode, planted: PlantedChat, { ids }: Used): Promise<string[]> {
  const values = ['a'.repeat(26), 'cellar', 1, true, chat]
  const found: string[] = []
  const inputsFor = (input: z.ZodObject, least = leastInput(input, values)): object[] => [
    least,
    ...[...ids, chat, circle].flatMap((id) => placesFor(input, id).map(([field, value]) => ({ ...least, [field]: value }))),
  ]
  const more: Record<string, object[]> = {
    'search.find': ['library', 'posts', 'all'].map((scope) => ({ q: 'cellar', in: scope, meaning: true, nearest: true })),
    'conversations.list': [{ archived: true }],
    'shares.list': [{ drafts: true }],
  }
  for (const [name, { callers, capability, input }] of methods) {
    if (callers !== 'session' || name === 'auth.end' || !(capability === 'read' || /^GET/.test(Reflect.get(api, name).http)))
      continue
    for (const given of [...inputsFor(input), ...(more[name] ?? [])])
      found.push(...planted.wordsIn((await answerOf(node, name, given)).text).map((word) => `${word} from ${name}`))
  }
  for (const [name, { input, scope }] of tools)
    for (const given of scope === 'read' ? inputsFor(input) : [])
      found.push(...planted.wordsIn(await asAssistant(node, name, given).catch(String)).map((word) => `${word} from ${name}`))
  return [...new Set(found)]
}

describe(`a chat that was used everywhere (VIVIM_TEST_SEED=${seed})`, { timeout: 300_000 }, () => {
  it('gives a token no word once it is private, nor once it is deleted', async () => {
    const { desktop, laptop, apart, sync } = world
    const planted = plantedChat('zebu')
    const used = await useEverywhere(planted, 1)
    const { conversation } = used
    expect((await leaksToTokens(desktop, planted, used)).length).toBeGreaterThan(30)

    const [one, other] = (await shuffled([desktop, laptop], 1)) as [SocialNode, SocialNode]
    await one.call('projects.set-private', { conversations: [conversation], private: true })
    await sync()
    expect.soft(await leaksToTokens(other, planted, used)).toEqual([])
    await apart({
      desktop: () => desktop.call('conversations.delete', { conversation }),
      laptop: () => laptop.call('notes.create', { target: conversation, text: `Order a ${planted.word.answer}.` }),
    })
    expect(planted.wordsIn(await desktop.call('notes.list', {}))).toContain(planted.word.answer)
    expect(await leaksToTokens(one, planted, used)).toEqual([])
  })

  it('gives a token no word once it is deleted, although its copies remain', async () => {
    const planted = plantedChat('okapi')
    const used = await useEverywhere(planted, 2)
    await world.laptop.call('conversations.delete', { conversation: used.conversation })
    await world.sync()
    expect(await leaksToTokens(world.desktop, planted, used)).toEqual([])
  })

  it.each(['desktop', 'laptop'] as const)('sends no hidden word again if the %s changes each share first', async (first) => {
    const { desktop, laptop, friend, apart, sync } = world
    const planted = plantedChat(`tapir${first}`)
    const used = await useEverywhere(planted, 3)
    const { shares: live } = await desktop.call('conversations.remains', { conversations: [used.conversation] })
    const [hider, writer] = (await shuffled([desktop, laptop], 3)) as [SocialNode, SocialNode]
    const edit = (node: SocialNode) => async () => {
      const change = node === hider ? { redact: Object.values(planted.word) } : { comment: 'On second thoughts' }
      for (const { id: share } of live) await node.call('shares.edit', { share, ...change })
    }
    await apart({ desktop: edit(desktop), laptop: edit(laptop) }, first)
    for (const { id: share } of live) await writer.call('shares.update', { share, replace: true })
    await sync()
    const received = await Promise.all(live.map(({ id }) => friend.call('posts.open', { post: id }).catch(() => [])))
    expect(received.flat().length).toBeGreaterThan(3)
    for (const post of received.flat()) expect(JSON.stringify(post)).toContain('On second thoughts')
    const own = await Promise.all(live.map(({ id: share }) => desktop.call('shares.get', { share })))
    expect(planted.wordsIn([received, own.map(({ content }) => content), await friend.call('feed.list', {})])).toEqual([])
    expect((await desktop.call('problems.list', {})).items.map(({ kind }) => kind)).not.toContain('share-held')
  })

  it('has its words only in the stores whose labels allow that', async () => {
    const { desktop, laptop, friend, sync } = world
    const planted = plantedChat('numbat')
    const words = Object.values(planted.word)
    const { conversation } = await useEverywhere(planted, 5)
    const holders = async (...labels: string[]) =>
      (await Promise.all([desktop, laptop, friend].map((node) => holdersOf(node, labels, words)))).flat()
    expect(await holders('none')).toEqual([])
    expect(await holders('post')).toContain('feed.post: post')

    const remains = await desktop.call('conversations.remains', { conversations: [conversation] })
    for (const { id } of [...remains.shares, ...remains.drafts]) await desktop.call('shares.revoke', { share: id })
    const message = (await desktop.call('chats.messages', { chat })).items.find((one) => planted.wordsIn(one).length > 0)?.id
    await desktop.call('chats.delete-message', { chat, message } as never)
    await sync()
    await soon(() => holders('none', 'post', 'in transit')).toEqual([])
    for (const { id } of [...remains.conversations, { id: conversation }])
      await desktop.call('conversations.delete', { conversation: id })
    await sync()
    await soon(() => holders('derived')).toEqual([])
  })

  it('would be found in a cache that is wrongly labelled', async () => {
    const { context, did } = world.friend
    const limits = () => ({ items: 1, bytes: Infinity })
    const cache = createCache(context, { name: 'test.mislabelled', source: 'none', subject: 'none', time: () => 1, limits })
    await cache.put(did, 'key', { nested: [Buffer.from('A Dunnart')] })
    expect(await holdersOf(world.friend, ['none'], ['dunnart'])).toEqual(['test.mislabelled: none'])
  })

  it('leaves no word anywhere once it is deleted with all its copies', async () => {
    const { desktop, laptop, sync } = world
    const planted = plantedChat('quokka')
    const { conversation } = await useEverywhere(planted, 4)
    await using earlier = await backUp(desktop)
    const remains = await laptop.call('conversations.remains', { conversations: [conversation] })
    expect.soft(remains).toMatchObject({ messages: 1, drafts: [{}], conversations: [{}, {}] })
    const stored = await desktop.context.records(desktop.did).getMany(
      shares,
      remains.shares.map(({ id }) => id),
    )
    // A share's package is encrypted with a key of its own.
    const words = [...Object.values(planted.word), ...stored.flatMap((share) => share?.snapshot?.package.key ?? [])]
    const message = (await desktop.call('chats.messages', { chat })).items.find((one) => planted.wordsIn(one).length > 0)?.id

    const steps = [
      ...[...remains.shares, ...remains.drafts].map(({ id }) => ['shares.revoke', { share: id }] as const),
      ...[...remains.conversations, { id: conversation }].map(
        ({ id }) => ['conversations.delete', { conversation: id }] as const,
      ),
      ['chats.delete-message', { chat, message }] as const,
    ]
    for (const [at, [name, input]] of (await shuffled(steps, 4)).entries())
      await (at % 2 === 0 ? laptop : desktop).call(name, input as never)
    await sync()
    // The index of posts is purged at most every ten minutes, and at the start.
    for (const node of [desktop, laptop]) await node.stop().then(node.start)
    for (const node of [desktop, laptop]) await soon(() => placesOf(node, words)).toEqual([])
    await phone.visit()
    expect(planted.wordsIn(await phone.call('conversations.units', { conversation }).catch(String))).toEqual([])
    expect(planted.wordsIn([await phone.call('conversations.list', {}), await phone.call('feed.list', {})])).toEqual([])
    const { files } = await opened(
      Buffer.concat(await Array.fromAsync((await desktop.client().download('export.get', {})).bytes)),
    )
    expect(planted.wordsIn(await Promise.all(files.map(async (file) => file.path + (await textOf(file)))))).toEqual([])

    await laptop.stop()
    await using later = await backUp(desktop)
    await later.restore()
    expect(await placesOf(desktop, words)).toEqual([])
    // The earlier backup has it all, and the merge repeats the deletions and revocations.
    await earlier.merge()
    await soon(() => desktop.call('conversations.get', { conversation }).catch(({ code }) => code)).toBe('not-found')
    expect((await desktop.call('conversations.remains', { conversations: [conversation] })).shares).toEqual([])
  })
})
