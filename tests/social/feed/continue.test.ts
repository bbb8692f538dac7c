/** Continuing a received post: its permission, the link back to it, and its credit. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { systemRandom } from '../../../node-core/adapters/clock.ts'
import { writeSession } from '../../../node-core/assistants/continuing/new-session.ts'
import { agentFolders } from '../../../node-core/config/agent-folders.ts'
import { continuingPrograms } from '../../../node-core/contract/api/library/agents.ts'
import type { PolicyInput } from '../../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'

const home = await mkdtemp(join(tmpdir(), 'vivim-continue-'))
const [ada, bo] = [await socialNode({ handle: 'ada' }), await socialNode({ handle: 'bo' })]
afterAll(() => Promise.all([ada.close(), bo.close(), rm(home, { recursive: true })]))
await bo.call('people.follow', { who: await ada.invite() })
await settled(ada, bo)

async function received(policy: PolicyInput): Promise<string> {
  const { id: conversation } = await ada.call('library.capture', { text: 'Walnuts ripen in October.' })
  const { id } = await ada.call('shares.create', { items: [conversation], policy })
  await settled(ada, bo)
  return id
}

async function continued(post: string, program: (typeof continuingPrograms)[number]) {
  const history = await bo.call('continuations.prepare', { id: post })
  const host = { ...bo.context.config, agentFolders: agentFolders({ HOME: home }, 'linux') }
  const { path } = await writeSession(program, history, { host, folder: home, now: Date.now(), random: systemRandom })
  const run = { import: (await bo.call('imports.open', { paths: [path] })).id }
  for await (const _ of bo.client().events('imports.events', run));
  const conversation = (await bo.call('conversations.list', run)).items[0]?.id as ConversationId
  expect(await bo.call('conversations.get', { conversation })).toMatchObject({
    source: program,
    extra: { continuedFrom: history.id },
  })
  return conversation
}

it.each(continuingPrograms)(
  'credits a public post when the user continues its conversation in the coding agent %s and shares the session',
  async (program) => {
    const post = await received({ public: true })
    const share = await bo.call('shares.create', { items: [await continued(post, program)], policy: { public: true } })
    const { content } = await bo.call('shares.get', { share: share.id })
    expect(content).toMatchObject({ quote: { id: post, author: ada.did }, units: [{ text: 'Walnuts ripen in October.' }] })
  },
)

it('omits a private post’s author when the user continues its conversation in a coding agent and shares the session', async () => {
  const post = await received({ people: [bo.did], permissions: { quote: true } })
  const { content } = await bo.call('shares.preview', { items: [await continued(post, 'codex')], include: ['system'] })
  expect(content.quote).toBeUndefined()
  expect(JSON.stringify(content)).not.toMatch(/\bada\b|did:/)
})

it('refuses to continue a received conversation in a coding agent if its post forbids saving, or with an API token', async () => {
  const denied = await received({ people: [bo.did], permissions: { save: false } })
  await expect(bo.call('continuations.prepare', { id: denied })).rejects.toMatchObject({ code: 'forbidden' })
  const { token } = await bo.call('tokens.create', { name: 'Reader' })
  const response = await fetch(`${bo.url}/api/v1/continuations`, {
    method: 'POST',
    headers: { 'authorization': `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ id: await received({ people: [bo.did] }) }),
  })
  expect(response.status).toBe(404)
})
