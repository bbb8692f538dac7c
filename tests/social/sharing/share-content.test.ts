import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { previewLines } from '../../../node-core/bin/cli/sharing/preview.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { textOf } from '../../../node-core/contract/social/post.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { publish } from '../../kit/social/feed.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())

const makeMessage = (role: string, text: string, more = {}) => ({ role, parts: [{ type: 'text', text }], ...more })
const rollback = { lines: [{ type: 'event_msg', payload: { type: 'thread_rolled_back', num_turns: 1 } }] }
/** A Codex session as version 0.1.0 stored it: injected text as the user's, and a rolled-back turn in line. */
const messages = [
  makeMessage('user', '# AGENTS.md instructions for /home/mirela\n\n<INSTRUCTIONS>\n\nPayroll is secret\n\n</INSTRUCTIONS>'),
  makeMessage('user', 'Add a schedule\n\n<system-reminder>\nBe brief\n\nand kind\n</system-reminder>'),
  makeMessage('assistant', 'It runs at dawn.', { model: 'ft:gpt-4o:acme:secret-project' }),
  makeMessage('user', '<user_shell_command>\nrhubarb\n</user_shell_command>'),
  makeMessage('tool', '<bash-stdout>leeks</bash-stdout>'),
  makeMessage('user', 'Skip rainy days'),
  makeMessage('assistant', 'Uses the barometer.', { extra: rollback }),
  makeMessage('user', 'Print it'),
  makeMessage('assistant', 'Remembered: hernia', { hidden: true }),
  {
    role: 'assistant',
    parts: [
      { type: 'artifact', id: 'a', kind: 'text/plain', title: 'Leaflet', text: 'Water daily' },
      { type: 'attachment', kind: 'file', name: 'beds.txt', mime: 'text/plain', pointer: 'f', text: 'Bed 1: leeks' },
    ],
  },
].map((message, index) => ({ ...message, id: `m${index}`, parent: index === 0 ? null : `m${index - 1}` }))

let items: ConversationId[] = []
beforeAll(async () => {
  const counts = { conversations: 1, documents: 0, messages: messages.length, notes: 0, blobs: 0 }
  const archive = await zipOf({
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    'conversations/a.json': { source: 'codex', key: 'a', title: 'AGENTS.md instructions for /home/mirela', messages },
  })
  await ada.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([archive]))
  await ada.node.idle()
  items = (await ada.call('conversations.list', {})).items.map(({ id }) => id)
})

it('leaves rolled-back turns and text that a coding agent injected, such as AGENTS.md, out of a shared session', async () => {
  const { content } = await ada.call('shares.preview', { items })
  expect(textOf(content)).toBe('Add a schedule\n\nAdd a schedule\n\nIt runs at dawn.\n\nPrint it\n\nWater daily')
})

it('shares an agent’s calls without their output, marks the one that failed, and counts the calls that are not shared', async () => {
  await using node = await socialNode({ handle: 'bo' })
  const call = (id: string, name: string, input: object) => ({
    role: 'assistant',
    parts: [{ type: 'tool-call', id, name, input }],
  })
  const result = (id: string, text: string, error = false) => ({
    role: 'tool',
    parts: [{ type: 'tool-result', id, text, error }],
  })
  const session = [
    makeMessage('user', 'Add an example'),
    call('1', 'Edit', { file_path: 'a.js', old_string: 'a', new_string: 'b' }),
    result('1', 'payroll: no match', true),
    call('2', 'Bash', { command: 'cat .env' }),
    result('2', 'payroll'),
    makeMessage('assistant', 'Done'),
  ].map((message, index) => ({ ...message, id: `m${index}`, parent: index === 0 ? null : `m${index - 1}` }))
  const counts = { conversations: 1, documents: 0, messages: session.length, notes: 0, blobs: 0 }
  const archive = await zipOf({
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    'conversations/a.json': { source: 'claude-code', key: 'a', title: 'Example', messages: session },
  })
  await node.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([archive]))
  await node.node.idle()
  const items = (await node.call('conversations.list', {})).items.map(({ id }) => id)

  expect(await node.call('shares.preview', { items })).toMatchObject({ steps: 2, content: { stepsNotShared: 2 } })
  const { content } = await node.call('shares.preview', { items, include: ['tools'], toolOutput: false })
  expect(content.units.flatMap(({ kind, error }) => (kind === 'prose' ? [] : { kind, error }))).toEqual([
    { kind: 'tool-call', error: true },
    { kind: 'tool-call' },
  ])
  expect([content.stepsNotShared, JSON.stringify(content).includes('payroll')]).toEqual([undefined, false])
  expect(JSON.stringify(await node.call('shares.preview', { items, include: ['tools'] }))).toContain('payroll')
})

describe('text that an importer set aside', () => {
  const include = ['system', 'tools']
  let node: typeof ada
  let items: ConversationId[]
  const shared = async (source) => textOf((await node.call('shares.preview', { items, ...source })).content)
  beforeAll(async () => {
    node = await socialNode({ handle: 'cy' })
    const injected = ['Open file: dues.csv', '<vivim-recall>\nAnother chat\n</vivim-recall>']
    const messages = [
      makeMessage('user', 'Why?\n\nAnd when?', { id: 'a', parent: null, extra: { injected } }),
      makeMessage('assistant', 'Because.', { id: 'b', parent: 'a', extra: { around: 'Exported on Monday' } }),
    ]
    const counts = { conversations: 1, documents: 0, messages: 2, notes: 0, blobs: 0 }
    const archive = await zipOf({
      'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
      'conversations/a.json': { source: 'cursor', key: 'a', title: 'Example', messages },
    })
    await node.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([archive]))
    await node.node.idle()
    items = (await node.call('conversations.list', {})).items.map(({ id }) => id)
    return () => node.close()
  })

  it('counts as left out of a default share', async () => {
    expect(await node.call('shares.preview', { items })).toMatchObject({ omitted: 2 })
    for (const source of [{}, { include: ['system'] }, { include, toolOutput: false }])
      expect(await shared(source)).not.toMatch(/dues|Monday/)
  })

  it('follows its message when it is included, without what VIVIM recalled', async () => {
    expect(await shared({ include })).toMatch(/And when\?\s*Open file: dues.csv\s*Because.\s*Exported on Monday/)
  })

  it('stays out if a part of its message does', async () => {
    const [first, second] = (await node.call('conversations.units', { conversation: items[0] })).items
    for (const source of [{ omit: [second.id] }, { items: [first.id] }])
      expect(await shared({ include, ...source })).not.toContain('dues')
  })
})

it('labels text that a coding agent injected as “system” or “tool”, not “user”, when a share opts to include it', async () => {
  const { content } = await ada.call('shares.preview', { items, include: ['tools', 'system'] })
  const spoken = (role: string) => content.units.flatMap((unit) => (unit.role === role ? unit.text.trim() : [])).join('|')
  expect([spoken('user'), spoken('tool')]).toEqual(['Add a schedule|Print it', 'rhubarb|leeks'])
  expect(spoken('system')).toMatch(/instructions for ~\n.*Payroll.*Be brief/s)
})

it('leaves shell output that a coding agent injected out of a share that includes tool calls without their output', async () => {
  const { content } = await ada.call('shares.preview', { items, include: ['tools'], toolOutput: false })
  expect(textOf(content)).not.toMatch(/rhubarb|leeks/)
})

it('includes a shell command that a coding agent injected in a share preview when the user selects that passage', async () => {
  const { items: units, total } = await ada.call('conversations.units', { conversation: items[0] as ConversationId })
  const chosen = units.filter(({ text }) => /dawn|rhubarb/.test(text)).map(({ id }) => id)
  const { parts, content } = await ada.call('shares.preview', { items: chosen })
  expect([parts, textOf(content)]).toEqual([{ shared: 2, total }, expect.stringContaining('rhubarb')])
})

it('leaves a whole <system-reminder> block out of a share when the user omits only the block’s first paragraph', async () => {
  const [conversation] = items as [ConversationId]
  const { items: units } = await ada.call('conversations.units', { conversation })
  const unitOf = (words: string) => units.find(({ text }) => text.includes(words)) as (typeof units)[number]
  // The second unit opens a reminder, which continues in the next one.
  const omit = [unitOf('dawn').message, unitOf('Be brief').id, unitOf('Print it').id]
  const { content } = await ada.call('shares.preview', { items, omit, title: '' })
  expect(textOf(content)).toBe('Add a schedule\n\nWater daily')
  const { id: share } = await ada.call('shares.create', { items, omit, title: '', draft: true })
  expect((await ada.call('shares.preview', { share, comment: 'Edited' })).content.units).toEqual(content.units)
  await ada.call('shares.revoke', { share })
})

it('does not reveal an omitted question through the share’s title when the title repeats that question', async () => {
  const title = 'Is this rash serious?'
  const { id } = await ada.call('library.capture', { title, text: `${title}\n\nHow do I prune roses?` })
  const { items: units } = await ada.call('conversations.units', { conversation: id })
  const { content } = await ada.call('shares.preview', { items: [id], omit: units.slice(0, 1).map((unit) => unit.id) })
  expect(textOf(content)).not.toContain('rash')
  await ada.call('conversations.delete', { conversation: id })
})

it.each([
  ['Her number is +1 415 555 0134. What should I write?', 'Her number is…', {}],
  ['Her card is 4539 1488 0343 6467. What should I write?', 'Her card is…', {}],
  ['It was for Blue Heron Cottage Lodge. What should I write?', 'It was for…', { redact: ['Blue Heron Cottage Lodge'] }],
  ['It was for a small flat by the sea. What should I write?', 'It was for a small…', {}],
])('ends a shortened title before a hidden detail that its cut would split: %s', async (rest, end, source) => {
  const start = 'My old landlord still will not return any of my deposit.'
  const { id } = await ada.call('library.capture', { text: `${start} ${rest}` })
  const { content } = await ada.call('shares.preview', { items: [id], ...source })
  expect(content.title).toBe(`${start} ${end}`)
  await ada.call('conversations.delete', { conversation: id })
})

it('ends the marked title of a preview where the shared title ends', async () => {
  const text = 'My landlord Margaret Okafor will not return my deposit. Her number is +1 415 555 0134. What should I write?'
  const { id } = await ada.call('library.capture', { text })
  const { content, marked } = await ada.call('shares.preview', { items: [id], hidePersonal: true })
  expect(content.title).toBe('My landlord [redacted name 1] will not return my deposit. Her number is…')
  expect(marked?.find(({ place }) => place === 'title')?.text).toMatch(/Okafor.*Her number is…$/)
  await ada.call('conversations.delete', { conversation: id })
})

it('prints speakers, model names, artifact titles and attachment text in the CLI’s preview of a share', async () => {
  const printed = previewLines(await ada.call('shares.preview', { items, include: ['hidden'] })).join('\n')
  for (const part of ['## user', '## assistant (ft:gpt-4o:[redacted model])', 'Leaflet', 'Bed 1: leeks'])
    expect(printed).toContain(part)
})

it('redacts a word from a share preview, in any letter case, when the word is on the account’s list of private words', async () => {
  await ada.call('shares.set-words', { words: ['Initech'] })
  expect((await ada.call('shares.preview', { comment: 'For INITECH' })).content.comment).toBe('For [redacted]')
})

it('returns a conversation’s hidden messages to an MCP client only when the client passes “hidden: true”', async () => {
  const read = async (hidden?: boolean) =>
    JSON.stringify(
      await ada.call('assistant.call', { name: 'test', tool: 'read_conversation', input: { conversation: items[0], hidden } }),
    )
  expect([(await read()).includes('hernia'), (await read(true)).includes('hernia')]).toEqual([false, true])
})

it('can redact more words from a share after its source conversation was edited or deleted', async () => {
  const { id } = await ada.call('library.capture', { text: 'Initech pays Globex', title: 'Deal' })
  const share = await publish(ada, 'Note', { link: true }, { items: [id] })
  const [unit] = (await ada.call('conversations.units', { conversation: id })).items
  await ada.call('units.edit', { unit: unit?.id ?? expect.unreachable(), text: 'Never shared' })
  async function redact(...words: string[]): Promise<string> {
    const { digest } = await ada.call('shares.preview', { share, redact: words })
    await ada.call('shares.edit', { share, redact: words, digest })
    return textOf((await ada.call('shares.get', { share })).content ?? expect.unreachable())
  }
  expect(await redact('Globex')).toBe('Deal\n\nNote\n\n[redacted] pays [redacted]')
  await ada.call('conversations.delete', { conversation: id })
  expect(await redact('Globex', 'pays')).toBe('Deal\n\nNote\n\n[redacted] [redacted] [redacted]')
})

it('lists the active shares of a conversation, also after the conversation is deleted', async () => {
  const [live, revoked] = [await publish(ada, 'A', { link: true }, { items }), await publish(ada, 'B', { link: true }, { items })]
  await publish(ada, 'Unrelated', { link: true })
  // Newer shares push these two off the first page that the search reads.
  await Promise.all(Array.from({ length: 50 }, () => ada.call('shares.create', { comment: 'Draft', draft: true })))
  expect((await ada.call('shares.of-conversations', { conversations: items })).items.map(({ id }) => id)).toEqual([revoked, live])
  await ada.call('shares.revoke', { share: revoked })
  await ada.call('conversations.delete', { conversation: items[0] as ConversationId })
  expect((await ada.call('shares.of-conversations', { conversations: items })).items.map(({ id }) => id)).toEqual([live])
})

it('removes a command’s random output and the reply to a question for a password, but not a commit', async () => {
  const [key, commit] = ['5d1f0c9a7be34c2e8a6b90f4d37e21ac', '9fceb02d0ae598e95dc970b74767f19372d61af8']
  const ran = (id: string, command: string, text: string) => [
    { type: 'tool-call', name: 'Bash', id, input: { command } },
    { type: 'tool-result', id, text },
  ]
  const said = [
    makeMessage('user', 'Deploy it'),
    { role: 'assistant', parts: [...ran('a', 'op read op://shop/x', key), ...ran('b', 'git rev-parse HEAD', commit)] },
    makeMessage('assistant', 'What is the database password?'),
    makeMessage('user', 'marmalade'),
  ].map((message, index) => ({ ...message, id: `m${index}`, parent: index === 0 ? null : `m${index - 1}` }))
  await using node = await socialNode()
  const counts = { conversations: 1, documents: 0, messages: said.length, notes: 0, blobs: 0 }
  const archive = await zipOf({
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    'conversations/a.json': { source: 'codex', key: 'bare', title: 'Deploy', messages: said },
  })
  await node.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([archive]))
  await node.node.idle()
  const conversation = (await node.call('conversations.list', {})).items[0]?.id as ConversationId
  const units = (await node.call('conversations.units', { conversation })).items.map(({ id }) => id)
  const { content, redactions } = await node.call('shares.preview', { items: units })
  expect(redactions.map(({ text }) => text)).toEqual([key, 'marmalade'])
  expect(textOf(content)).toContain(commit)
})
