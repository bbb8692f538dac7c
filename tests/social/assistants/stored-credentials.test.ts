/** Credentials that were found while the node was idle. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createCache, readCached } from '../../../node-core/base/cache/index.ts'
import { HOUR } from '../../../node-core/contract/durations.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { FACTS_COLLECTION, type StoredCredentials } from '../../../node-core/library/sessions/stored-credentials.ts'
import { idleTimers } from '../../kit/nodes/idle-timers.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, publish } from '../../kit/social/feed.ts'
import { claudeSession } from '../../kit/social/sessions.ts'
import { lookInto } from '../../kit/store/opened-store.ts'

const home = mkdtempSync(join(tmpdir(), 'vivim-home-'))
const { after, runIdleWork } = idleTimers()
const clock = { now: () => Date.now() + HOUR, monotonic: () => performance.now() }
const ada = await socialNode({ handle: 'ada', home, after, clock })
afterAll(async () => {
  await ada.close()
  rmSync(home, { recursive: true })
  expect(ada.errors).toEqual([])
})

const tool = async (name: 'search' | 'read_conversation' | 'list_conversations', input: object): Promise<string> =>
  JSON.stringify(await ada.call('assistant.call', { name: 'test', tool: name, input: { ...input } }))
const bash = (command: string, result: string) => ({ name: 'Bash', input: { command }, result })

type Row = { id: number; version: number; credentials?: StoredCredentials; facts?: { conversation: string } }
const cache = createCache<Row>(ada.context, {
  name: FACTS_COLLECTION,
  source: 'derived',
  subject: 'none',
  time: ({ id, version }) => version * 2 ** 31 + id,
  limits: () => ({ items: 1000, bytes: 1e9 }),
})
const rows = async (): Promise<Row[]> => (await cache.list(ada.did, { limit: 1000 })).items
const rowWith = async (secret: string) =>
  (await rows()).find(({ credentials }) => credentials?.secrets.some(({ within }) => within.includes(secret)))

describe.each([
  { state: 'the stored result is outdated', word: 'quince42tart', topic: 'gannet', isCurrent: false },
  { state: 'its result is stored', word: 'damson77flan', topic: 'petrel', isCurrent: true },
])('a word that a later turn shows to be a secret, when $state,', ({ word, topic, isCurrent }) => {
  let conversation: ConversationId
  const everything = async (): Promise<string[]> => [
    await tool('search', { query: topic }),
    await tool('list_conversations', { limit: 20 }),
    await tool('read_conversation', { conversation }),
    await tool('read_conversation', { conversation, overview: true }),
  ]
  beforeAll(async () => {
    const session = claudeSession(home)
    for (let turn = 0; turn < 6; turn++) session.turn(`Does ${word} suit the ${topic}?`, `The ${topic} accepts ${word} now.`)
    conversation = await session.importInto(ada)
    await ada.call('notes.create', { target: conversation, text: `A ${topic} likes ${word} best` })
    await runIdleWork(ada)
    for (const answer of [...(await everything()), await tool('search', { query: word })]) expect(answer).toContain(word)
    session.turn('Show the settings', 'Read.', bash('cat .env', `DB_PASSWORD=${word}`))
    await session.importInto(ada)
    if (isCurrent) await runIdleWork(ada)
    expect((await rowWith(word)) !== undefined).toBe(isCurrent)
  })

  it('is hidden everywhere in that session', async () => {
    for (const answer of await everything()) {
      expect(answer).toContain(`Does [redacted secret] suit the ${topic}`)
      expect(answer).not.toContain(word)
    }
  })

  it.each([
    (guess: string) => guess,
    (guess: string) => `${guess.slice(0, 8)}*`,
    (guess: string) => `${guess}x`,
    (guess: string) => `${topic} -${guess}`,
    (guess: string) => `"accepts ${guess}"`,
  ])('is not confirmed by guess %#', async (queryWith) => {
    expect(await tool('search', { query: queryWith(word) })).toBe(await tool('search', { query: queryWith('medlar19cake') }))
  })
})

async function scanned(...turn: Parameters<ReturnType<typeof claudeSession>['turn']>): Promise<ConversationId> {
  const session = claudeSession(home)
  session.turn(...turn)
  const conversation = await session.importInto(ada)
  await runIdleWork(ada)
  return conversation
}

it('removes the half of a token that a title holds', async () => {
  // No rule knows its form, so the half alone looks harmless.
  const token = 'bramble27crumble64custard'
  await scanned(`Deploy:${'x'.repeat(58)},${token} please`, 'Read.', bash('cat .env', `DB_PASSWORD=${token}`))
  expect(JSON.stringify(await ada.call('conversations.list', {}))).toContain('bramble27crumb…')
  expect(await rowWith(token)).toBeDefined()
  expect(await tool('list_conversations', { limit: 20 })).not.toContain('bramble')
  expect(await tool('search', { query: 'bramble27*' })).toBe(await tool('search', { query: 'bramble28*' }))
})

it('applies stored positions instead of reading the text again', async () => {
  const conversation = await scanned('Show it', 'Fulmar and skua agree.', bash('cat .env', 'DB_PASSWORD=sloe55jelly'))
  const row = await rowWith('sloe55jelly')
  if (!row?.credentials) throw new Error('Nothing is stored.')
  for (const own of row.credentials.positions.values()) own.length = 0
  await cache.put(ada.did, `${row.id}/credentials`, row)
  expect(await tool('read_conversation', { conversation })).toContain('sloe55jelly')
  expect(await tool('search', { query: 'sloe55jelly' })).toContain(conversation)
})

it('stores a session’s summary before any call needs it', async () => {
  const conversation = await scanned('Count the terns', 'Seven.')
  expect((await rows()).map(({ facts }) => facts?.conversation)).toContain(conversation)
})

it('erases the result with its conversation', async () => {
  const conversation = await scanned('Show it', 'Read.', bash('cat .env', 'DB_PASSWORD=rowan31pie'))
  expect(await rowWith('rowan31pie')).toBeDefined()
  await ada.call('conversations.delete', { conversation })
  await ada.node.idle()
  expect(await rowWith('rowan31pie')).toBeUndefined()
})

it('hides a word in a post once an update shows it to be a secret', async () => {
  const session = claudeSession(home)
  session.turn('Does the login work?', 'The puffin accepts elder63flower now.')
  const circle = [await circleOf(ada, 'Team', [])]
  const share = await publish(ada, '', { circles: circle }, { items: [await session.importInto(ada)] })
  const find = async (q: string, withoutSecrets = true) =>
    JSON.stringify(await ada.call('search.find', { q, circle, withoutSecrets }))
  const stored = () => readCached(ada.context, ada.context.accountOf(ada.did), 'search.post-credentials', share)
  await runIdleWork(ada)
  expect(await stored()).toMatchObject({ positions: [] })
  expect(await find('puffin')).toContain('elder63flower')

  session.turn('Show the settings', 'DB_PASSWORD=elder63flower')
  const { redactions } = await ada.call('shares.preview-update', { share, refresh: true })
  await ada.call('shares.update', { share, keep: redactions.map(({ id }) => id) })
  await ada.node.idle()
  expect(await find('puffin', false)).toContain('elder63flower')
  expect(await find('puffin')).toContain('accepts [redacted secret] now')
  expect(await find('elder63flower')).toBe(await find('medlar19cake'))
  expect(JSON.stringify(await stored())).not.toContain('elder')
})

it('hides such a word in a post’s title, in its fix and in a reply’s quotation', async () => {
  const session = claudeSession(home)
  session.turn(
    'Why does the shag reject hazel58nut?',
    'The shag accepts hazel58nut now.',
    { ...bash('npm test', 'Error: shag handshake refused for hazel58nut'), error: true },
    { name: 'Edit', input: { file_path: '/work/a.js', old_string: 'one', new_string: 'two' }, result: 'ok' },
    bash('npm test', '3 passed'),
  )
  session.turn('Plain words in between. '.repeat(1500), 'Read.', bash('cat .env', 'DB_PASSWORD=hazel58nut'))
  const circles = [await circleOf(ada, 'Reviewers', [])]
  const source = { items: [await session.importInto(ada)], include: ['tools' as const], summary: true }
  const keep = (await ada.call('shares.preview', source)).redactions.map(({ id }) => id)
  const post = await publish(ada, '', { circles }, { ...source, keep })
  await ada.call('feed.reply', { id: post, text: 'Good', quote: 'accepts hazel58nut now' })
  const answers = [
    await ada.call('assistant.call', {
      name: 'test',
      circles,
      tool: 'search_shared',
      input: { query: 'shag handshake refused' },
    }),
    await ada.call('assistant.call', { name: 'test', circles, tool: 'list_replies', input: { post } }),
  ]
  expect(answers).toMatchObject([
    { items: [{ fix: expect.stringContaining('refused for [redacted secret]') }] },
    { items: [{ quotes: 'accepts [redacted secret] now' }] },
  ])
  expect(JSON.stringify(answers)).not.toContain('hazel')
})

describe('half a password at the end of a cut title', () => {
  const prompt = `Deploy ${'x'.repeat(58)},sorrel27crumble64custard please`
  let items: ConversationId[]
  beforeAll(async () => {
    items = [await scanned(prompt, 'Set DB_PASSWORD=sorrel27crumble64custard')]
  })

  it('is not shared', async () => {
    const { content } = await ada.call('shares.preview', { items })
    expect(content.title).toBe('Deploy …')
  })

  it('is not found by an assistant in a post that has it', async () => {
    const circle = [await circleOf(ada, 'Operators', [])]
    const source = { items, title: `${prompt.slice(0, 80)}…` }
    const keep = (await ada.call('shares.preview', source)).redactions.map(({ id }) => id)
    await publish(ada, '', { circles: circle }, { ...source, keep })
    const find = async (q: string, withoutSecrets = true) =>
      JSON.stringify(await ada.call('search.find', { q, circle, withoutSecrets }))
    expect(await find('deploy', false)).toContain('sorrel27crumbl…')
    expect(await find('deploy')).not.toContain('sorrel')
    expect(await find('sorrel27*')).toBe(await find('sorrel28*'))
  })
})

it('erases the result before a node stops right after the deletion', async () => {
  const conversation = await scanned('Show it', 'Read.', bash('cat .env', 'DB_PASSWORD=sloe58jam'))
  const { id } = (await rowWith('sloe58jam')) ?? expect.unreachable()
  const others = (await rows()).filter((row) => row.id !== id)
  await ada.call('conversations.delete', { conversation })
  await ada.stop()
  const db = lookInto(ada.data)
  const left = db.prepare('SELECT 1 FROM cached WHERE collection = ?').all(FACTS_COLLECTION)
  db.close()
  expect(left).toHaveLength(others.length)
})
