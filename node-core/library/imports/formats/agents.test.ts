import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines, shownTurns } from '../../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import type { Conversation } from '../../../contract/content.ts'
import { createIntake } from '../intake/intake.ts'
import { memoryAccess } from '../reading/access.ts'
import { craftZip } from '../reading/archives/crafted-zip.ts'
import { memorySpool } from '../reading/archives/spool.ts'
import { openSource } from '../reading/source.ts'

const folder = join(import.meta.dirname, '../../../../tests/fixtures/agents')
let store: TestStore
beforeEach(async () => {
  store = await testStore()
})
afterEach(() => store[Symbol.asyncDispose]())

const read = async (files: Record<string, unknown>) => (await importInto(store, sourceOf(files))).conversations
const listed = async () => (await store.call('conversations.list', {})).items
const at = (second: number) => new Date(Date.UTC(2026, 8, 8, 9, 0, second)).toISOString()
async function storeAsIs(conversation: Conversation) {
  const intake = createIntake(store.intakeParts(store.random(16)))
  await intake.add(conversation)
  await intake.flush()
}

for (const { file, right, expect: wanted } of JSON.parse(readFileSync(join(folder, 'cases.json'), 'utf8')))
  it(`imports the coding agent sample file ${file} with the expected result “${right}”`, async () => {
    const { report, conversations } = await importInto(store, join(folder, file))
    const [conversation] = conversations
    expect(await listed()).toHaveLength(wanted.conversations)
    expect([...report.warnings, ...report.conversations.unreadable]).toEqual([])
    if (wanted.messages) expect(report.messages.total).toBe(wanted.messages)
    if (wanted.title) expect(conversation?.title).toBe(wanted.title)
    if (wanted.date) expect(new Date(conversation?.created ?? 0).toISOString()).toContain(wanted.date)
    const all = JSON.stringify(conversation?.messages.map(({ parts }) => parts))
    for (const word of wanted.find) expect(all).toContain(word)
    for (const [word, count] of Object.entries(wanted.hits ?? {})) expect(all.split(word).length - 1).toBe(count)
    const shown = shownTurns(conversation).join('\n')
    for (const text of wanted.showHas ?? []) expect(shown).toContain(text)
    for (const text of wanted.showLacks ?? []) expect(shown).not.toContain(text)
    for (const text of wanted.showOnce ?? []) expect(shown.split(text)).toHaveLength(2)
    const again = await importInto(store, join(folder, file))
    expect(again.report.conversations).toMatchObject({ imported: 0, updated: 0 })
  })

describe('importing Codex sessions', () => {
  const meta = (second: number, more = {}) => ({
    timestamp: at(second),
    type: 'session_meta',
    payload: { id: 't', timestamp: at(second), ...more },
  })
  const message = (second: number, role: string, text: string) => ({
    timestamp: at(second),
    type: 'response_item',
    payload: { type: 'message', role, content: [{ type: 'input_text', text }] },
  })
  const turn = (second: number, word: string) => [message(second, 'user', word), message(second + 1, 'assistant', `${word}!`)]
  const turns = (...words: string[]) => words.flatMap((word) => [`user: ${word}`, `assistant: ${word}!`])
  const base = (end: number) => ({ history_base: { thread_id: 't', end_ordinal_exclusive: end } })
  const first = jsonLines(meta(0), ...turn(1, 'tides'))
  const second = jsonLines(meta(10, base(3)), ...turn(11, 'two'), ...turn(13, 'three'))

  it('appends to a stored conversation when the session’s continuation file arrives in a later import', async () => {
    await read({ 'a.jsonl': first })
    await read({ 'b.jsonl': second })
    expect(await listed()).toMatchObject([{ title: 'tides', messages: 6, branches: 0, created: Date.parse(at(0)) }])
    const { report } = await importInto(store, sourceOf({ 'a.jsonl': first, 'b.jsonl': second }))
    expect(report.messages.added).toBe(0)
  })

  it('adds an earlier session file’s turn to the start of a stored conversation, without changing stored message ids', async () => {
    const stored = ['two', 'two!', 'three', 'three!']
    await storeAsIs({
      source: 'codex',
      key: 't',
      title: 'two',
      updated: Date.parse(at(14)),
      messages: stored.map((text, n) => ({
        id: `line-${n + 2}`,
        parent: n === 0 ? null : `line-${n + 1}`,
        role: n % 2 ? 'assistant' : 'user',
        time: Date.parse(at(11 + n)),
        parts: [{ type: 'text', text }],
      })),
    })
    const [thread] = await read({ 'a.jsonl': first, 'b.jsonl': second })
    expect(shownTurns(thread)).toEqual(turns('tides', 'two', 'three'))
    expect(thread?.messages.find(({ id }) => id === 'line-2')?.parts).toEqual([{ type: 'text', text: 'two' }])
    expect(await listed()).toMatchObject([{ title: 'tides', messages: 6, branches: 0 }])
  })

  it('creates a branch when a later session file rewinds the conversation, and ignores a duplicate copy of a file', async () => {
    const whole = jsonLines(meta(0), ...turn(1, 'tides'), ...turn(3, 'dropped'))
    const [thread] = await read({ 'a.jsonl': whole, 'copy/a.jsonl': whole, 'b.jsonl': second })
    expect(shownTurns(thread)).toEqual(turns('tides', 'two', 'three'))
    expect(thread?.messages).toHaveLength(8)
  })

  it('hides the last two turns after a two-turn rollback, not counting an agent-injected message as a turn', async () => {
    const undo = { type: 'event_msg', payload: { type: 'thread_rolled_back', num_turns: 2 } }
    const aborted = message(7, 'user', '<turn_aborted>x</turn_aborted>')
    const [thread] = await read({ 'a.jsonl': first + jsonLines(...turn(3, 'two'), ...turn(5, 'three'), aborted, undo) })
    expect(shownTurns(thread)).toEqual(turns('tides'))
  })

  it('hides text that Codex added as a user message, such as <new_notice>, but shows tags that the user typed', async () => {
    const own = '<my_data>1</my_data>'
    const echo = { type: 'event_msg', payload: { type: 'user_message', message: own } }
    const added = [message(1, 'user', '<new_notice>x</new_notice>'), message(1, 'user', 'Warning: low disk')]
    const [thread] = await read({ 'a.jsonl': jsonLines(meta(0), ...added, message(2, 'user', own), echo) })
    expect(shownTurns(thread)).toEqual([`user: ${own}`])
  })

  it('archives a subagent’s already imported conversation when the subagent is imported again with its parent session', async () => {
    const source = { subagent: { thread_spawn: { parent_thread_id: 't' } } }
    const child = jsonLines(meta(5, { id: 'c', source }), ...turn(6, 'task'))
    await read({ 'c.jsonl': child })
    const { report, conversations } = await importInto(store, sourceOf({ 'a.jsonl': first, 'c.jsonl': child }))
    expect(conversations).toMatchObject([{ key: 'c', archived: true }, { key: 't' }])
    expect(report.messages.added).toBe(2)
  })

  it('replaces a stored title taken from agent-injected instructions with the user’s first prompt on re-import', async () => {
    const key = '47aa2dba-d9e2-4c8d-809f-001680289e32'
    await storeAsIs({ source: 'codex', key, title: 'AGENTS.md instructions for /home/mirela/allotment', messages: [] })
    await importInto(store, join(folder, 'codex-plugins.jsonl'))
    expect(await listed()).toMatchObject([{ title: 'Add a watering schedule' }])
  })
})

describe('importing Claude Code sessions', () => {
  const line = (n: number, type: string, content: unknown) => ({
    type,
    uuid: `u${n}`,
    parentUuid: n > 1 ? `u${n - 1}` : null,
    sessionId: 's',
    timestamp: at(n),
    message: { role: type, content },
  })
  const queued = (operation: string, content?: string) => ({
    type: 'queue-operation',
    operation,
    content,
    sessionId: 's',
    timestamp: at(2),
  })
  const start = jsonLines(line(1, 'user', 'one'), line(2, 'assistant', 'working'), queued('enqueue', 'also two'))

  it('imports a queued prompt as a user message when the session file records the prompt only as a queue operation', async () => {
    const [session] = await read({ 's.jsonl': start + jsonLines(queued('remove'), line(3, 'assistant', 'done')) })
    expect(shownTurns(session)).toEqual(['user: one', 'assistant: working', 'user: also two', 'assistant: done'])
  })

  it('does not duplicate a prompt that was still queued at the first import and had been sent by the second import', async () => {
    await read({ 's.jsonl': start })
    const [session] = await read({ 's.jsonl': start + jsonLines(queued('dequeue'), line(3, 'user', 'also two')) })
    expect(shownTurns(session)).toEqual(['user: one', 'assistant: working', 'user: also two'])
    expect(await listed()).toMatchObject([{ branches: 0 }])
  })

  it('leaves out a queued prompt that the user withdrew', async () => {
    const [session] = await read({ 's.jsonl': start + jsonLines(queued('popAll', 'also two')) })
    expect(session?.messages).toHaveLength(2)
  })

  it('shows only the user’s prompt when a message also contains editor context and unknown markup', async () => {
    const blocks = ['<ide_selection>a</ide_selection>', '<new_notice>b</new_notice>', 'Fix it'].map((text) => ({
      type: 'text',
      text,
    }))
    const clear = '<command-name>/clear</command-name>\n<command-args></command-args>'
    const [session] = await read({ 's.jsonl': jsonLines(line(1, 'user', clear), line(2, 'user', blocks)) })
    expect(shownTurns(session)).toEqual(['user: /clear', 'user: Fix it'])
    expect(session?.title).toBe('Fix it')
    expect(JSON.stringify(session)).toMatch(/new_notice.*ide_selection/)
  })
})

it('leaves stored message ids unchanged when an LM Studio chat is re-imported after a message was deleted in LM Studio', async () => {
  const chat = (...texts: string[]) => ({
    'a.conversation.json': {
      name: 'Chat',
      createdAt: 1_737_000_000_000,
      messages: texts.map((text) => ({
        currentlySelected: 0,
        versions: [{ type: 'singleStep', role: 'user', content: [{ type: 'text', text }] }],
      })),
    },
  })
  await read(chat('one', 'two', 'three'))
  const [later] = await read(chat('one', 'three', 'four'))
  expect(later?.messages.map(({ id }) => id)).toEqual(['0.0', '2.0', expect.stringMatching(/^2\.0~/)])
  await read(chat('one', 'three', 'four'))
  expect(await listed()).toMatchObject([{ messages: 4, branches: 1 }])
})

it('converts a Cursor timestamp with a time zone to UTC for the conversation’s creation time', async () => {
  const { conversations } = await importInto(store, join(folder, 'cursor-timestamp.jsonl'))
  expect(conversations[0]?.created).toBe(Date.UTC(2026, 8, 8, 10, 11))
})

it('imports a Cline tool result as a tool message, and feedback inside a tool result as a user message', async () => {
  const user = (...texts: string[]) => ({ role: 'user', content: texts.map((text) => ({ type: 'text', text })) })
  const [task] = await read({
    'history.json': [
      user('<task>\nFix it\n</task>'),
      user("[read_file for 'a.xml'] Result:", 'a file with <answer>42</answer>', '<environment_details>x</environment_details>'),
      user('[attempt_completion] Result:', 'The user has provided feedback.\n<feedback>\nAgain\n</feedback>'),
      user("[ask_followup_question for 'Which?\nPick one'] Result:\n<answer>\nBlue\n</answer>"),
      user("[execute_command for 'ls\nls'] Result:", 'a.xml'),
    ],
  })
  expect(task?.messages.map(({ role }) => role)).toEqual(['user', 'tool', 'user', 'user', 'tool'])
  expect(task?.messages[3]?.parts).toEqual([{ type: 'text', text: 'Blue' }])
  expect(task?.messages[2]?.parts.filter(({ type }) => type === 'text')).toEqual([{ type: 'text', text: 'Again' }])
})

it('imports an image from a Cline user as a visible message, and a tool’s screenshot as a collapsed message', async () => {
  const image = { type: 'image', source: { type: 'base64', media_type: 'image/png', data: 'iVBORw0KGgo=' } }
  const user = (text: string) => ({ role: 'user', content: [{ type: 'text', text }, image] })
  const [task] = await read({
    'history.json': [
      user('<task>\nFix it\n</task>'),
      user('<environment_details>x</environment_details>'),
      user('[TASK RESUMPTION] This task was interrupted.'),
      user('[browser_action for launch] Result:'),
    ],
  })
  expect(task?.messages.map(({ role, folded }) => `${role} ${!!folded}`)).toEqual([
    'user false',
    'user false',
    'user false',
    'tool true',
  ])
  expect(task?.messages[2]?.parts.map(({ type }) => type)).toEqual(['attachment'])
})

it('shows only the later of two alternative answers in an imported Pi agent session with a model change between them', async () => {
  const entry = (id: string, parentId: string | null, role: string) => ({
    type: 'message',
    id,
    parentId,
    message: { role, content: id },
  })
  const header = { type: 'session', id: 's', cwd: '/a' }
  const change = { type: 'model_change', id: 'm', parentId: 'a' }
  const [session] = await read({
    's.jsonl': jsonLines(header, entry('a', null, 'user'), entry('b', 'a', 'assistant'), change, entry('c', 'm', 'assistant')),
  })
  expect(shownTurns(session)).toEqual(['user: a', 'assistant: c'])
})

it.each([
  [' 항목을 검색함', ['날씨']],
  [' için arama yapıldı', ['elma', 'armut', 'kiraz']],
])('removes the localized activity suffix “%s” from Gemini prompts', async (ending, prompts) => {
  const records = prompts.map((prompt, n) => ({
    header: 'Gemini Apps',
    products: ['Gemini Apps'],
    title: prompt + ending,
    time: at(50 - n),
    safeHtmlItem: [{ html: '<p>ok</p>' }],
  }))
  const [thread] = await read({ 'MyActivity.json': records })
  expect(shownTurns(thread)).toEqual(prompts.toReversed().flatMap((prompt) => [`user: ${prompt}`, 'assistant: ok']))
  expect(thread?.title).toBe(prompts.at(-1))
})

it.each([
  ['conversation', ['A,01,AI,2', 'A,01,Human,1', 'B,04,AI,4', 'B,04,Human,3', 'B,03,AI,2', 'B,03,Human,1']],
  ['time', ['A,01,AI,2', 'A,01,Human,1', 'B,03,AI,2', 'B,03,Human,1', 'B,04,AI,4', 'B,04,Human,3']],
])('puts each question before its answer when importing a Copilot CSV sorted by the column %s', async (_, rows) => {
  const csv = ['Conversation,Time,Author,Message', ...rows.map((row) => row.replace(/,(\d\d),/, ',2026-09-$1T10:00:00,'))].join(
    '\n',
  )
  const wanted = ['user: 1', 'assistant: 2', 'user: 3', 'assistant: 4']
  expect((await read({ 'a.csv': csv })).map(shownTurns)).toEqual([wanted.slice(0, 2), wanted])
})

it('tells the user to download the ZIP files when given only the manifest of a Claude export', async () => {
  const manifest = { data_files: [{ filename: 'conversations-000.zip', export_url: 'https://claude.ai/export/1' }] }
  await expect(read({ 'manifest-1.json': manifest })).rejects.toMatchObject({ fault: { reason: { code: 'claude-manifest' } } })
})

it('skips a symbolic link in a ZIP archive with a warning, and imports the other file', async () => {
  const zip = craftZip([
    { name: 'pi.jsonl', data: readFileSync(join(folder, 'pi-session.jsonl'), 'utf8') },
    { name: 'latest.jsonl', data: 'pi.jsonl', mode: 0o120777 },
  ])
  await using source = await openSource([{ kind: 'file', name: 'a.zip', access: memoryAccess(zip) }], memorySpool(1000))
  const { report } = await importInto(store, source)
  expect(report).toMatchObject({
    conversations: { imported: 1 },
    warnings: [{ ref: 'a.zip!/latest.jsonl', code: 'link-skipped' }],
  })
})

it('imports what resumes a Cline task in Plan mode as the person’s prompt', async () => {
  const user = (...texts: string[]) => ({ role: 'user', content: texts.map((text) => ({ type: 'text', text })) })
  const [task] = await read({
    'history.json': [
      user('<task>\nPlan a move\n</task>'),
      user(
        '[TASK RESUMPTION] The task was paused.',
        'New message to respond to with plan_mode_respond tool:\n<user_message>\nLeave the comments\n</user_message>',
        '\n# task_progress List',
      ),
    ],
  })
  expect(task?.messages[1]?.role).toBe('user')
  expect(task?.messages[1]?.parts.filter(({ type }) => type === 'text')).toEqual([{ type: 'text', text: 'Leave the comments' }])
})
