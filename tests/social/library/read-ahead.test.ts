/** Which conversations an idle node reads ahead. */
import { afterEach, beforeEach, expect, it } from 'vitest'
import { readCached } from '../../../node-core/base/cache/index.ts'
import { DAY, HOUR } from '../../../node-core/contract/durations.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { FACTS_COLLECTION } from '../../../node-core/library/sessions/stored-credentials.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { type ConnectorNode, connectorNode } from '../../kit/nodes/connector-node.ts'
import { idleTimers } from '../../kit/nodes/idle-timers.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { plantedChat } from '../../kit/social/planted-chat.ts'
import { claudeSession } from '../../kit/social/sessions.ts'

const { after, runIdleWork } = idleTimers()
let ahead: number
let apps: ConnectorNode
let ada: SocialNode
let chat: ConversationId
beforeEach(async () => {
  const home = testFolder()
  ahead = HOUR
  apps = await connectorNode({ home, after, clock: { now: () => Date.now() + ahead, monotonic: () => performance.now() } })
  ada = apps.node
  const session = claudeSession(home)
  session.turn('Count the terns', 'Seven.')
  await session.importInto(ada)
  chat = (await plantedChat('auk').importInto(ada)).conversation
})
afterEach(async () => {
  await apps[Symbol.asyncDispose]()
  expect(ada.errors).toEqual([])
})

/** Lets the node read ahead, and returns what it has stored. */
async function readAhead(): Promise<string[]> {
  await runIdleWork(ada)
  const rows = await ada.context.reader.all<{ id: number }>('SELECT id FROM conversation ORDER BY id', [])
  const [session, first, second] = rows.map(({ id }) => `${id}/credentials`)
  const keys = { 'summary': `${rows[0]?.id}`, session, 'chat': first, 'later chat': second }
  const stored: string[] = []
  for (const [name, key] of Object.entries(keys))
    if (key && (await readCached(ada.context, ada.context.accountOf(ada.did), FACTS_COLLECTION, key))) stored.push(name)
  return stored
}
const callAs = (limits: { reads?: 'sessions' | 'all' } = {}) =>
  ada.call('assistant.call', { name: 'test', tool: 'list_conversations', input: {}, ...limits })
const forgetResults = () =>
  ada.context.writer.execute([{ sql: 'DELETE FROM cached WHERE collection = ?', parameters: [FACTS_COLLECTION] }])

it('stores only the summaries of sessions while there is no assistant', async () => {
  await ada.call('tokens.create', { name: 'a script', scopes: ['read'] })
  expect(await readAhead()).toEqual(['summary'])
})

it('scans only what the assistants that have called may read', async () => {
  await readAhead()
  await callAs({ reads: 'sessions' })
  expect(await readAhead()).toEqual(['summary', 'session'])
  await callAs({ reads: 'all' })
  expect(await readAhead()).toEqual(['summary', 'session', 'chat'])
})

it('starts scanning when an agent is set up', async () => {
  await readAhead()
  await ada.call('agents.set-up', { target: 'claude-code', on: true, reads: 'sessions' })
  expect(await readAhead()).toEqual(['summary', 'session'])
})

it('starts scanning when all agents are set up, but not when only their folders are watched', async () => {
  await ada.call('agents.set-up-all', { reads: 'sessions', programs: false })
  expect(await readAhead()).toEqual(['summary'])
  await ada.call('agents.set-up-all', { reads: 'sessions', folders: false })
  expect(await readAhead()).toEqual(['summary', 'session'])
})

it('starts scanning when an app signs in, before its first call', async () => {
  await readAhead()
  await apps.signIn({ reads: 'all' })
  expect(await readAhead()).toEqual(['summary', 'session', 'chat'])
})

it('scans a private chat only at the first call after Private is lifted', async () => {
  await ada.call('projects.set-private', { conversations: [chat], private: true })
  await callAs()
  expect(await readAhead()).not.toContain('chat')
  await ada.call('projects.set-private', { conversations: [chat], private: false, lift: true })
  await callAs()
  expect(await readAhead()).toContain('chat')
})

it('visits only new conversations after a restart', async () => {
  await callAs()
  await readAhead()
  await forgetResults()
  await ada.stop()
  await ada.start()
  await plantedChat('skua').importInto(ada)
  expect(await readAhead()).toEqual(['later chat'])
})

it('visits every conversation again after the library is rebuilt', async () => {
  await callAs()
  await readAhead()
  await forgetResults()
  await Array.fromAsync(ada.client().events('doctor.rebuild', {}))
  expect(await readAhead()).toEqual(['summary', 'session', 'chat'])
})

it('stops scanning for an assistant that has not called for 30 days', async () => {
  await callAs()
  await readAhead()
  ahead += 31 * DAY
  await plantedChat('skua').importInto(ada)
  expect(await readAhead()).not.toContain('later chat')
})
