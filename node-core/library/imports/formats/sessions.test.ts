import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines, shownTurns } from '../../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { continuationOf } from '../../../assistants/continuing/history.ts'
import type { Conversation } from '../../../contract/content.ts'
import { markdownLines } from '../../../text/markdown-lines.ts'
import { loadOpencodeReader } from '../index.ts'
import { createIntake } from '../intake/intake.ts'
import { memoryFile } from '../reading/export-file.ts'
import { structureOf } from './shared/unknown.ts'
import { transcriptOf } from './transcript/turns.ts'

const folder = join(import.meta.dirname, '../../../../tests/fixtures/sessions')
let store: TestStore
beforeEach(async () => {
  store = await testStore()
})
afterEach(() => store[Symbol.asyncDispose]())

const run = (files: Record<string, unknown>) => importInto(store, sourceOf(files))
const listed = async () => (await store.call('conversations.list', {})).items
const codes = ({ warnings }: { warnings: { code?: string | undefined }[] }) => warnings.map(({ code }) => code)
/** The text that a share holds by default. */
function said(conversation: Conversation | undefined) {
  const messages = conversation?.messages.map((one) => ({ ...one, parts: one.parts.filter(({ type }) => type === 'text') })) ?? []
  return shownTurns(conversation && { ...conversation, messages }).filter((turn) => !turn.endsWith(': '))
}
const saidIn = async (files: Record<string, unknown>) => said((await run(files)).conversations[0])
async function storeAsIs(conversation: Conversation) {
  const intake = createIntake(store.intakeParts(store.random(16)))
  await intake.add(conversation)
  await intake.flush()
}

for (const { file, right, expect: wanted } of JSON.parse(readFileSync(join(folder, 'cases.json'), 'utf8')))
  it(`imports the session sample ${file} with the expected result “${right}”`, async () => {
    const { report, conversations } = await importInto(store, join(folder, file))
    const [conversation] = conversations
    expect(await listed()).toHaveLength(wanted.conversations)
    expect(codes(report)).toEqual(wanted.warns ? ['history-missing'] : [])
    if (wanted.messages) expect(report.messages.total).toBe(wanted.messages)
    if (wanted.title) expect(conversation?.title).toBe(wanted.title)
    if (wanted.date) expect(new Date(conversation?.created ?? 0).toISOString()).toContain(wanted.date)
    const all = JSON.stringify(conversations.flatMap(({ messages }) => messages.map(({ parts }) => parts)))
    for (const word of wanted.find) expect(all).toContain(word)
    for (const [word, count] of Object.entries(wanted.hits ?? {})) expect(all.split(word).length - 1).toBe(count)
    const shown = said(conversation).join('\n')
    for (const text of wanted.showHas ?? []) expect(shown).toContain(text)
    for (const text of [...(wanted.showLacks ?? []), 'Quillon']) expect(shown).not.toContain(text)
    for (const text of wanted.showOnce ?? []) expect(shown.split(text)).toHaveLength(2)
    // `vivim show` also prints the names of tools.
    for (const text of wanted.showLacks ?? []) expect(all).not.toContain(`"name":"${text}"`)
    expect((await importInto(store, join(folder, file))).report.conversations).toMatchObject({ imported: 0, updated: 0 })
  })

const meta = (id: string, base?: string, end = 0) => ({
  type: 'session_meta',
  payload: { id, ...(base && { forked_from_id: base, history_base: { thread_id: base, end_ordinal_exclusive: end } }) },
})
const item = (payload: object) => ({ type: 'response_item', payload })
const message = (role: string, ...texts: string[]) =>
  item({ type: 'message', role, content: texts.map((text) => ({ type: 'input_text', text })) })
const turn = (word: string) => [message('user', word), message('assistant', `${word}!`)]
const turns = (...words: string[]) => words.flatMap((word) => [`user: ${word}`, `assistant: ${word}!`])
const codex = (...lines: object[]) => ({ 'a.jsonl': jsonLines(meta('a'), ...lines) })

describe('Codex forks', () => {
  const undo = { type: 'event_msg', payload: { type: 'thread_rolled_back', num_turns: 2 } }
  const a = jsonLines(meta('a'), ...turn('tides'), ...turn('later'), undo)
  const b = jsonLines(meta('b', 'a', 3), ...turn('two'), ...turn('other'))
  const c = jsonLines(meta('c', 'b', 6), ...turn('three'))

  it('hold the turns of every ancestor up to the fork point, whatever happened there afterwards', async () => {
    const { conversations, report } = await run({ 'a.jsonl': a, 'b.jsonl': b, 'c.jsonl': c })
    expect(conversations.map(said)).toEqual([[], turns('tides', 'two', 'other'), turns('tides', 'two', 'three')])
    expect(conversations[2]?.messages).toHaveLength(6)
    expect(report.warnings).toEqual([])
  })

  it('are completed in place when the parent arrives, and stay complete when imported alone again', async () => {
    const [alone] = (await run({ 'b.jsonl': b })).conversations
    expect(alone?.extra?.['notUnderstood']).toMatchObject({ missingHistory: true })
    const [, whole] = (await run({ 'a.jsonl': a, 'b.jsonl': b })).conversations
    expect(whole?.messages.slice(2).map(({ id }) => id)).toEqual(alone?.messages.map(({ id }) => id))
    expect((await run({ 'b.jsonl': b })).report.warnings).toEqual([])
    expect(await listed()).toContainEqual(expect.objectContaining({ title: 'tides', messages: 6, branches: 0 }))
  })

  it('get a warning if they form a cycle', async () => {
    const { report } = await run({ 'a.jsonl': jsonLines(meta('a', 'b', 6), ...turn('tides')), 'b.jsonl': b })
    expect(codes(report)).toEqual(['history-missing', 'history-missing'])
    expect(await listed()).toHaveLength(2)
  })
})

describe('a program’s markup', () => {
  it.each([
    ['See :codex-file-citation{path="/home/ada/a b.pdf" purpose="source"}.', 'See `a b.pdf`.'],
    ['Done. 【F:src/a.ts†L1-L2】\n\n::git-commit{cwd="/home/ada"}', 'Done. `a.ts`'],
    ['Done.<oai-mem-citation>\nMEMORY.md:1|note=[cut short', 'Done.'],
    ['It writes `<oai-mem-citation>`:\n```\n<oai-mem-citation>\n```', undefined],
  ])('is removed from the Codex answer %j, except in code', async (answer, shown) => {
    expect(await saidIn(codex(message('assistant', answer)))).toEqual([`assistant: ${shown ?? answer}`])
  })

  it.each([
    ['# Selected text:\n\n/home/ada/a.ts\n\n## My request:\nWhy?', 'Why?'],
    ['<in-app-browser-context>x</in-app-browser-context>\n\n## My request:\nWhy?', 'Why?'],
    [
      '<send_user_message_question_reply>\n[{"question":"Now?","answer":"Yes"}]\n</send_user_message_question_reply>',
      '> Now?\n\nYes',
    ],
    ['Some background.\n\n## My request:\nWhy?', undefined],
  ])('is removed from the Codex prompt %j', async (prompt, shown) => {
    expect(await saidIn(codex(message('user', prompt)))).toEqual([`user: ${shown ?? prompt}`])
  })

  it('includes the summary that Codex logs as an answer when it compacts', async () => {
    const summary = { ...message('assistant', 'dues'), metadata: { compaction_output: true } }
    expect(await saidIn(codex(...turn('one'), summary, ...turn('two')))).toEqual(turns('one', 'two'))
  })

  it('includes the files that Gemini CLI adds to a prompt, and the summary that a patch follows', async () => {
    const record = (id: string, type: string, ...texts: string[]) => ({ id, type, content: texts.map((text) => ({ text })) })
    const session = jsonLines(
      { sessionId: 's', projectHash: 'p' },
      record('1', 'user', 'Read @a', '\n--- Content from referenced files ---', 'Content from @a:', 'dues'),
      record('2', 'gemini', 'Read.'),
      { $set: { lastUpdated: '2026-11-04T09:00:00Z' } },
      record('3', 'user', '<state_snapshot>dues</state_snapshot>'),
      record('4', 'gemini', 'Got it.'),
      record('5', 'gemini', 'Read.'),
      { $patch: { removeIds: ['1', '2'] } },
    )
    expect(await saidIn({ 'a.jsonl': session })).toEqual(['user: Read @a', 'assistant: Read.'])
  })
})

describe('what the person said through a tool', () => {
  const call = (name: string, input: object, output: unknown) => [
    item({ type: 'function_call', name, call_id: 'c', arguments: JSON.stringify(input) }),
    item({ type: 'function_call_output', call_id: 'c', output }),
  ]
  const answers = JSON.stringify({ answers: { a: { answers: ['Blue', 'user_note: or green'] }, b: { answers: ['hunter2'] } } })
  const questions = [
    { id: 'a', question: 'Colour?' },
    { id: 'b', question: 'Password?', isSecret: true },
  ]

  it('stands between Codex’s question and its answer, unless it is a secret', async () => {
    expect(
      await saidIn(codex(...call('request_user_input', { questions }, answers), message('assistant', 'Blue then.'))),
    ).toEqual(['assistant: Colour?', 'user: Blue\n\nor green', 'assistant: Blue then.'])
  })

  it('is never read from the output of another tool', async () => {
    const refusal = 'The user rejected permission to use this specific tool call with the following feedback: dues'
    expect(await saidIn(codex(...call('shell', { questions }, answers), ...call('shell', {}, refusal)))).toEqual([])
  })

  it('is read from opencode’s answers and refusals', async () => {
    const output = 'User has answered your questions: "A?"="Say "hi". Twice", "B?"="Unanswered", "C?"="No". You can now continue.'
    const error = 'The user rejected permission to use this specific tool call with the following feedback: Keep it'
    const parts = [
      {
        type: 'tool',
        tool: 'question',
        state: { input: { questions: ['A?', 'B?', 'C?'].map((question) => ({ question })) }, output },
      },
      { type: 'tool', tool: 'bash', state: { input: {}, error } },
    ]
    expect(
      await saidIn({ 'a.json': { info: { id: 'ses_1' }, messages: [{ info: { id: 'm', role: 'assistant' }, parts }] } }),
    ).toEqual(['assistant: A?', 'user: Say "hi". Twice', 'assistant: C?', 'user: No', 'user: Keep it'])
  })
})

it('shares nothing that `vivim continue` quoted, in a session or as one prompt', async () => {
  const text = (words: string) => [{ type: 'text' as const, text: words }]
  const history = continuationOf(
    'a'.repeat(26) as never,
    '',
    [
      { role: 'system', parts: text('dues 1') },
      { role: 'user', parts: text('<system-reminder>dues 2</system-reminder>\n> my own quote\n\nWhy?') },
      { role: 'assistant', parts: [{ type: 'tool-result', text: 'dues 3\n\ndues 4' }] },
      { role: 'assistant', folded: true, parts: text('dues 5') },
      { role: 'tool', parts: text('dues 6') },
      { role: 'assistant', parts: text('Because.') },
    ],
    10_000,
  )
  const session = await saidIn(codex(...history.turns.map(({ role, text }) => message(role, text))))
  expect(session).toEqual(['user: > my own quote\n\nWhy?', 'assistant: Because.'])
  expect((await saidIn(codex(message('user', history.prompt)))).join()).not.toContain('dues')
})

it('leaves out VS Code’s undone turns, its own prompts and text of an unknown kind', async () => {
  const request = (text: string, more = {}) => ({ message: { text }, response: [{ value: `${text}!` }], ...more })
  const requests = [
    request('one', { shouldBeRemovedOnSend: { afterUndoStop: 'stop' } }),
    request('dues', { isSystemInitiated: true, response: [{ kind: 'novel', value: 'private words' }] }),
    request('two', { shouldBeRemovedOnSend: { requestId: 'r' } }),
    request('three', { isHidden: true }),
  ]
  const { conversations, report } = await run({ 'a.json': { responderUsername: 'Copilot', requests } })
  expect(said(conversations[0])).toEqual(turns('one'))
  expect(codes(report)).toEqual(['records-unknown'])
})

it('shows a notebook edit of VS Code as an edit', async () => {
  const response = [{ kind: 'notebookEditGroup', uri: { path: '/a.ipynb' }, edits: [] }]
  const { conversations } = await run({
    'a.json': { responderUsername: 'Copilot', requests: [{ message: { text: 'Fix' }, response }] },
  })
  expect(conversations[0]?.messages[1]?.parts).toMatchObject([{ type: 'tool-call', name: 'edit' }])
})

it('keeps a note on its paragraph when the person’s answer is moved out of a stored message', async () => {
  const file = join(folder, 'vscode-question.json')
  await using other = await testStore({ seed: 2 })
  const [fresh = expect.unreachable()] = (await importInto(other, file)).conversations
  const [prompt, answer = expect.unreachable()] = fresh.messages
  const parts = [{ type: 'unknown', kind: 'questionCarousel', raw: {} }, ...(fresh.messages.at(-1)?.parts ?? [])]
  await storeAsIs({ ...fresh, current: answer.id, messages: [prompt, { ...answer, parts }] } as Conversation)
  const conversation = (await listed())[0]?.id ?? ''
  const units = async () => (await store.call('conversations.units', { conversation })).items
  const { id = '', text } = (await units()).at(-1) ?? {}
  await store.call('notes.create', { target: id, text: 'Check this' })
  for (let round = 0; round < 2; round++) await importInto(store, file)
  expect(await store.call('units.get', { unit: id })).toMatchObject({ text })
  expect(JSON.stringify(await units())).toContain('name them after rivers')
})

describe('opencode’s database', () => {
  function changed(file: string, sql: string) {
    const database = new Database(readFileSync(join(folder, file)))
    const bytes = database.exec(sql).serialize()
    database.close()
    return importInto(store, { name: 'opencode.db', files: [memoryFile('opencode.db', bytes)] })
  }

  it.each([
    ['opencode-undo.db', 'session', 'msg_10', 0],
    ['opencode-2.db', 'session_v2', 'msg_12', 2],
  ])('in %s leaves out what %s says was undone from %s on', async (file, table, id, shown) => {
    const { conversations } = await changed(file, `UPDATE ${table} SET revert = '{"messageID":"${id}"}'`)
    expect(said(conversations[0])).toHaveLength(shown)
    const { items } = await store.call('conversations.units', { conversation: (await listed())[0]?.id ?? '' })
    expect(items).toHaveLength(shown)
  })

  it('keeps a turn that opencode 1 added after the upgrade, and those of opencode 2 as a branch', async () => {
    const { conversations } = await changed(
      'opencode-upgraded.db',
      `INSERT INTO message VALUES ('msg_30', 'ses_1', 1793799000000, 0, '{"role":"user"}');
       INSERT INTO part VALUES ('prt_30', 'msg_30', 'ses_1', 0, 0, '{"type":"text","text":"Back again"}');
       UPDATE session SET time_updated = 1793799000000`,
    )
    expect(said(conversations[0]).at(-1)).toBe('user: Back again')
    expect(conversations[0]?.messages).toHaveLength(5)
  })

  it('gives a followed session without its undone turns or an unfinished answer', async () => {
    const { exportedSession, sessionState } = await loadOpencodeReader()
    const follow = async (file: string) =>
      saidIn({ 'a.json': await exportedSession(join(folder, file), 'ses_1', { finishedOnly: true }) })
    expect(await follow('opencode-undo.db')).toHaveLength(2)
    expect(await follow('opencode-2.db')).toHaveLength(3)
    expect(await sessionState(join(folder, 'opencode-2.db'), 'ses_1')).toEqual({ size: 4, changed: 1793782890000 })
  })

  it('names a newer table, keeps its rows, and never reads credentials', async () => {
    const { report, conversations } = await changed(
      'opencode-2.db',
      `CREATE TABLE turn_v3 (session_id, data); INSERT INTO turn_v3 VALUES ('ses_1', '{"text":"newer words"}');
       CREATE TABLE credential (text); INSERT INTO credential VALUES ('Bearer secret')`,
    )
    expect(codes(report)).toEqual(['table-unknown', 'records-unknown'])
    expect(report.notUnderstood).toEqual([
      { source: 'opencode', count: 1, shape: '{session_id: string, data: {text: string}, table: "turn_v3"}' },
    ])
    expect(JSON.stringify(conversations)).toContain('newer words')
    expect(JSON.stringify([report, conversations])).not.toContain('Bearer')
  })
})

describe('records that an importer does not know', () => {
  const claude = { type: 'user', uuid: 'u', parentUuid: null, sessionId: 's', message: { role: 'user', content: 'one' } }
  const novel = { type: 'novel', payload: { text: 'private words' } }
  it.each([
    ['a Codex line', [meta('a'), ...turn('one'), novel]],
    ['a Codex event', [meta('a'), ...turn('one'), { type: 'event_msg', payload: novel }]],
    ['a Codex item', [meta('a'), ...turn('one'), item(novel)]],
    ['a Codex speaker', [meta('a'), ...turn('one'), message('novel', 'private words')]],
    ['a Cursor line', [{ role: 'user', message: { content: 'one' } }, novel]],
    ['an Antigravity step', [{ step_index: 0, source: 'PEER', type: 'novel', content: 'private words' }]],
    [
      'a Codex message without a speaker',
      [meta('a'), ...turn('one'), item({ type: 'message', novel: 1, content: 'private words' })],
    ],
    ['a Claude Code line', [claude, novel]],
    ['a Claude Code attachment', [claude, { type: 'attachment', attachment: { type: 'novel', prompt: 'private words' } }]],
    ['a Gemini CLI record', [{ sessionId: 's', projectHash: 'p' }, { id: '1', type: 'user', content: 'one' }, { $novel: novel }]],
    ['a pi entry', [{ type: 'session', id: 's', cwd: '/' }, { type: 'message', message: claude.message }, novel]],
    ['a Copilot CLI event', [{ type: 'user.message', data: { content: 'one' } }, novel]],
  ])('are counted, kept and not shown, such as %s', async (_, lines) => {
    const { report, conversations } = await run({
      'a.jsonl': jsonLines(...lines, { type: 'counter', payload: { id: 'a1', n: 1 } }),
    })
    expect(report.warnings).toMatchObject([{ code: 'records-unknown', params: { records: 1 } }])
    expect(report.notUnderstood).toMatchObject([{ count: 1, shape: expect.stringContaining('novel') }])
    expect(JSON.stringify(report.notUnderstood)).not.toContain('private')
    expect(JSON.stringify(conversations[0])).toContain('private words')
    expect(said(conversations[0]).join()).not.toContain('private')
  })

  it('are described without text, paths or ids, also where those are keys', () => {
    const record = { type: 'note', kind: 'my diary', files: { '/home/ada/a': 1, 'diary': 2 }, calls: { call_9fK2x: [true] } }
    expect(structureOf(record)).toBe('{type: "note", kind: string, files: {*: number}, calls: {*: [boolean]}}')
  })
})

describe('a SpecStory file that an earlier release read', () => {
  async function storedAsBefore(file: string) {
    const [preamble = '', ...rest] = markdownLines(readFileSync(join(folder, file), 'utf8'))
      .map(({ line, fenced }) => (!fenced && line.startsWith('_**') ? '\0' : line))
      .join('\n')
      .split('\0')
    const turns = rest.map((text, at) => ({ role: at % 2 ? ('assistant' as const) : ('user' as const), lines: [text] }))
    await storeAsIs(transcriptOf({ before: [preamble], turns }) ?? expect.unreachable())
    return (await listed())[0]?.id ?? ''
  }

  it('gets its swallowed turns back in the same conversation, without a copy', async () => {
    const id = await storedAsBefore('specstory-fence.md')
    for (let round = 0; round < 2; round++) await importInto(store, join(folder, 'specstory-fence.md'))
    expect(await listed()).toMatchObject([{ id, messages: 6, branches: 0 }])
  })

  it('keeps a note on its paragraph while the tool output becomes tool content', async () => {
    const conversation = await storedAsBefore('specstory-tools.md')
    const units = async () => (await store.call('conversations.units', { conversation })).items
    const answer = (await units()).at(-1) ?? expect.unreachable()
    await store.call('notes.create', { target: answer.id, text: 'Check this' })
    for (let round = 0; round < 2; round++) await importInto(store, join(folder, 'specstory-tools.md'))
    expect((await units()).filter(({ kind }) => kind !== 'tool-result').slice(1)).toMatchObject([
      { id: answer.id, text: answer.text },
    ])
  })
})

it.each([
  ['Du hast gesagt:', 'ChatGPT:'],
  ['Dijiste:', 'ChatGPT dijo:'],
  ['あなた:', 'ChatGPT:'],
  ['你说：', 'ChatGPT 说：'],
  ['Du hast gesagt', 'Gemini hat gesagt'],
])('splits copied text at “%s” and “%s”, but not where an answer names an assistant', async (user, assistant) => {
  const text = `Sidebar\n${user}\none\n${assistant}\nClaude can do:\nthis\n${user}\ntwo\n${assistant}\ntwo!`
  expect(await saidIn({ 'a.txt': text })).toEqual(['user: one', 'assistant: Claude can do:\nthis', ...turns('two')])
})
