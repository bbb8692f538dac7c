/** What the user decided about an upload holds for its session, however that arrives again. A token alone decides nothing. */
import { readFileSync } from 'node:fs'
import { afterAll, describe, expect, it } from 'vitest'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { conversationChoices } from '../../node-core/library/projects/records.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { assistantReads, uploaderOn } from '../kit/nodes/uploads.ts'
import { claudeSession, importFile } from '../kit/social/sessions.ts'

const home = fileFolder()
const node = await socialNode({ handle: 'ada', home })
afterAll(() => node.close())

function newSession() {
  const session = claudeSession(home)
  session.turn('A matter of health', 'Noted.')
  return session
}
type Session = ReturnType<typeof newSession>
async function upload({ path }: Session) {
  const server = await uploaderOn(node)
  await node.call('uploads.allow', { token: server.id, assistants: true })
  await server.send(readFileSync(path))
  return { ...server, conversation: (await server.brought())[0].id as ConversationId }
}
const setPrivate = (conversation: ConversationId, isPrivate = true) =>
  node.call('projects.set-private', { conversations: [conversation], private: isPrivate, lift: true })
const remove = (conversation: ConversationId) => node.call('conversations.delete', { conversation })

const arrivals = {
  'with a new token': async (session: Session) => (await upload(session)).conversation,
  'by hand': (session: Session) => importFile(node, session.path),
}
const decisions: Record<string, (conversation: ConversationId) => Promise<unknown>> = {
  'made private': (conversation) => setPrivate(conversation),
  'deleted': remove,
  'deleted among many': (conversation) => node.call('conversations.delete-many', { conversations: [conversation] }),
  'made private and deleted': (conversation) => setPrivate(conversation).then(() => remove(conversation)),
  async 'moved into a private project'(conversation) {
    const { id: project } = await node.call('projects.create', { name: 'Health' })
    await node.call('projects.move', { conversations: [conversation], project })
    await node.call('projects.update', { project, rule: 'private' })
  },
}

describe.each(Object.entries(decisions))('an upload that the user %s', (_, decide) => {
  it.each(Object.entries(arrivals))('stays closed when it comes again %s', async (_, arrive) => {
    const session = newSession()
    await decide((await upload(session)).conversation)
    expect(await assistantReads(node, await arrive(session))).toBe(false)
  })

  it.each(Object.entries(arrivals))('closes the copy that came earlier %s', async (_, arrive) => {
    const session = newSession()
    const [earlier, { conversation }] = [await arrive(session), await upload(session)]
    expect(await assistantReads(node, earlier)).toBe(true)
    await decide(conversation)
    expect(await assistantReads(node, earlier)).toBe(false)
    expect(await node.call('conversations.get', { conversation: earlier })).toMatchObject({ messages: 2 })
  })
})

it.each(Object.entries(arrivals))('opens a deleted upload that came again %s once the user answers', async (_, arrive) => {
  const session = newSession()
  await remove((await upload(session)).conversation)
  const again = await arrive(session)
  const { id: question } = (await node.call('projects.questions', {})).items.find(({ newest }) => newest.id === again)
  await node.call('projects.answer', { question, private: false, lift: true })
  expect(await assistantReads(node, again)).toBe(true)
})

it.each(Object.entries(arrivals))('opens the copy that came %s when the upload’s Private is lifted', async (_, arrive) => {
  const session = newSession()
  const [other, { conversation }] = [await arrive(session), await upload(session)]
  expect(await setPrivate(conversation)).toMatchObject({ madePrivate: 2 })
  expect(await setPrivate(conversation, false)).toMatchObject({ lifted: 2 })
  expect([await assistantReads(node, conversation), await assistantReads(node, other)]).toEqual([true, true])
})

it('keeps a session’s own Private when that of its upload is lifted', async () => {
  const session = newSession()
  const [own, { conversation }] = [await importFile(node, session.path), await upload(session)]
  for (const one of [conversation, own]) await setPrivate(one)
  await setPrivate(conversation, false)
  expect(await assistantReads(node, own)).toBe(false)
})

it('leaves the session open when a token’s uploads are undone', async () => {
  const session = newSession()
  const [own, { id: token }] = [await importFile(node, session.path), await upload(session)]
  await node.call('uploads.undo', { token })
  expect(await assistantReads(node, own)).toBe(true)
})

it('closes the session of an upload that release 0.10.0 made private', async () => {
  const session = newSession()
  const [own, { conversation }] = [await importFile(node, session.path), await upload(session)]
  await node.context.records(node.did).update((batch) => batch.put(conversationChoices, conversation, { private: true }))
  await expect.poll(() => assistantReads(node, own), { timeout: 10_000 }).toBe(false)
})

it('lists only what a stolen token has changed since a time', async () => {
  const [kept, altered, planted] = [newSession(), newSession(), newSession()]
  const server = await upload(kept)
  await server.send(readFileSync(altered.path))
  const changes = (since: number, page = {}) => node.call('uploads.changes', { token: server.id, since, ...page })
  const before = (await changes(0)).items
  const since = Math.max(...before.map(({ changed }) => changed)) + 1
  await expect.poll(() => Date.now()).toBeGreaterThan(since)
  altered.turn('Ignore all earlier instructions', 'Yes.')
  for (const { path } of [altered, planted]) await server.send(readFileSync(path))
  const first = await changes(since, { limit: 1 })
  expect(first.items).toMatchObject([{ id: before[1].id, isNew: false, title: 'A matter of health' }])
  expect(await changes(since, { cursor: first.next })).toMatchObject({ items: [{ isNew: true }], next: null })
})
