/** What a token with the `upload` scope can send, and how the user sees and undoes it. `tests/security/uploads.test.ts` has what it cannot do. */
import { readFileSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { fileFolder } from '../../kit/cleanup.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { uploaderOn } from '../../kit/nodes/uploads.ts'
import { claudeSession } from '../../kit/social/sessions.ts'

const home = fileFolder()
const node = await socialNode({ home })
afterAll(() => node.close())

const importsNamed = async (name: string) =>
  (await node.call('imports.list', { limit: 200 })).items.filter((one) => one.name === name)

it.each([
  ['a chat with labels', 'You said:\nWhen do I sow leeks?\nChatGPT said:\nIn April.', { messages: 2 }],
  ['a text without speakers', 'Sow leeks in April.\n\nWater them well.', { messages: 1, title: 'Sow leeks in April.' }],
  ['a link with its title', 'Sowing leeks\nhttps://plots.example/leeks', { source: 'vivim', title: 'Sowing leeks' }],
  ['a link alone', 'https://plots.example/leeks\n', { source: 'vivim', title: 'plots.example/leeks' }],
])('takes %s without a file name', async (_, text, expected) => {
  const phone = await uploaderOn(node)
  expect(await phone.send(text)).toMatchObject({ state: 'imported', unreadable: [] })
  expect(await phone.brought()).toMatchObject([{ ...expected, updated: expect.closeTo(Date.now(), -6) }])
})

it('adds only the new turns when a session is sent again', async () => {
  const [server, session] = [await uploaderOn(node, 'Growing'), claudeSession(home)]
  session.turn('Plan the orchard', 'Six rows.')
  await server.send(readFileSync(session.path))
  const [first] = await server.brought()
  session.turn('And the pond?', 'In the corner.')
  await server.send(readFileSync(session.path))
  expect(await server.brought()).toMatchObject([{ id: first.id, messages: 4, branches: 0, source: 'claude-code' }])
  expect(await importsNamed('Growing')).toMatchObject([{ state: 'done', conversations: 1, messages: 4 }])
})

it('keeps earlier uploads when one fails, and lists only the latest failure', async () => {
  const server = await uploaderOn(node, 'Failing')
  await server.send('A first note')
  for (const _ of [1, 2])
    expect(await server.send('{"some": "data"}')).toMatchObject({ status: 422, code: 'import-unknown-format' })
  expect(await server.brought()).toHaveLength(1)
  expect((await importsNamed('Failing')).map(({ state }) => state)).toEqual(['failed', 'done'])
})

it('takes several uploads at once', async () => {
  const server = await uploaderOn(node)
  const answers = await Promise.all([1, 2, 3].map((n) => server.send(`Note number ${n}`)))
  expect(answers).toMatchObject(Array(3).fill({ state: 'imported' }))
  expect(await server.brought()).toHaveLength(3)
})

it('undoes all that a revoked token has brought, and nothing else', async () => {
  const [stolen, other] = [await uploaderOn(node, 'Stolen'), await uploaderOn(node)]
  for (const text of ['One', 'Two']) for (const one of [stolen, other]) await one.send(text)
  await node.call('tokens.revoke', { token: stolen.id })
  const listed = async () => (await node.call('uploads.list', {})).items.find(({ id }) => id === stolen.id)
  expect(await listed()).toMatchObject({ name: 'Stolen', conversations: 2, assistants: false })
  await node.call('uploads.undo', { token: stolen.id })
  expect([(await stolen.brought()).length, (await other.brought()).length]).toEqual([0, 2])
  expect(await listed()).toMatchObject({ conversations: 0 })
  expect(await importsNamed('Stolen')).toMatchObject([{ state: 'undone' }])
})

it('imports a stored upload after a restart, as that token’s', async () => {
  const server = await uploaderOn(node, 'Interrupted')
  const sending = server.send('Sent before a restart').catch(() => {})
  await expect.poll(() => importsNamed('Interrupted'), { interval: 5 }).toHaveLength(1)
  await Promise.all([node.stop(), sending])
  await node.start()
  await node.node.idle()
  expect(await server.brought()).toMatchObject([{ title: 'Sent before a restart', awaitsAnswer: true }])
})

it('asks no question about a token’s closed conversations', async () => {
  await (await uploaderOn(node)).send('Closed for good')
  expect((await node.call('projects.questions', {})).items).toEqual([])
})
