import { cpSync } from 'node:fs'
import { join, resolve } from 'node:path'
import Database from 'better-sqlite3'
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { forTest, testFolder } from '../../../../tests/kit/cleanup.ts'
import { sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines, sharedByDefault } from '../../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { withoutDeadMarkers } from './perplexity/markers.ts'

const folder = join(import.meta.dirname, '../../../../tests/fixtures/newer')
let store: TestStore
beforeEach(async () => {
  store = forTest(await testStore())
})

async function read(from: Parameters<typeof importInto>[1], title?: string) {
  const { report, conversations } = await importInto(store, typeof from === 'string' ? resolve(folder, from) : from)
  const { items } = await store.call('conversations.list', {})
  const findings = [...report.warnings, ...report.conversations.unreadable].map(({ code }) => code)
  return { said: await sharedByDefault(store, items.find((one) => one.title === title)?.id), findings, conversations }
}

it.each([
  [
    'opencode-parts/opencode.db',
    undefined,
    ['user: Rename the table boats to ferries.', 'assistant: The table is now called ferries, in migration 002.'],
  ],
  ['opencode-failed-turn.json', undefined, ['user: Centre the label.', 'assistant: I am opening the template.']],
  [
    'cursor-chunks/state.vscdb',
    'Lantern colours',
    ['user: Make the lantern amber at dusk.', 'assistant: The lantern now fades to amber after sunset.'],
  ],
  [
    'codex-async.jsonl',
    undefined,
    [
      'user: Move the invoices to the new ledger.',
      'assistant: Should the old invoices keep their numbers, or be renumbered?',
      'assistant: All 40 invoices are in the new ledger.',
    ],
  ],
  [
    'claude-code-channel.jsonl',
    undefined,
    [
      'user: Watch the greenhouse sensors.',
      'assistant: I am watching them.',
      'user: Is the north vent open?',
      'assistant: Yes, since nine.',
    ],
  ],
  [
    'cloud-tasks',
    'Fix the sundial offset',
    ['user: The sundial page is an hour out.', 'assistant: I applied the equation of time to the gnomon.'],
  ],
  [
    'perplexity-marks.json',
    undefined,
    [
      'user: How long does rye starter keep?',
      'assistant: About two weeks in a fridge. Feed it before baking.',
      'assistant: ```python\nfeeds = days[1]\n```',
    ],
  ],
])('reads all of %s without a warning', async (file, title, said) => {
  expect(await read(file, title)).toMatchObject({ said, findings: [] })
})

it('titles a Perplexity thread by the first line of its prompt', async () => {
  expect((await read('perplexity-title.json')).conversations).toMatchObject([{ title: 'Why does this loop never end?' }])
})

it.each([
  'Take a[1], row[0][1] and `b [2]`.',
  'So \\(y_{max}[2]\\) is [1](https://example.org).',
  'True.[1]\n\n[1] https://example.org',
])('keeps the brackets of %j in a Perplexity answer', (answer) => {
  expect(withoutDeadMarkers(answer)).toBe(answer)
})

it('reports a part that ChatGPT’s manifest lists and the export lacks', async () => {
  expect((await read('part-missing')).findings).toEqual(['parts-missing'])
})

it('keeps each Gem as a document, whatever the language of its labels', async () => {
  const gem = (name: string) => `<b>名前:</b>${name}<br><b>カスタム指示:</b>Weigh &amp; dye.<br>Rinse.<br><br>`
  const { conversations } = await read(sourceOf({ 'gemini_gems_data.html': `<div>${gem('Wool')}${gem('Silk')}</div>` }))
  const messages = [{ parts: [{ text: 'Weigh & dye.\nRinse.' }] }]
  expect(conversations).toMatchObject(['Wool', 'Silk'].map((title) => ({ title, messages, extra: { kind: 'project' } })))
  expect(JSON.stringify((await read('gems')).conversations)).toContain('fleece')
})

it('reads Aider’s times as local, and gives a session the same key in every time zone', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  async function sessionIn(zone: string) {
    vi.stubEnv('TZ', zone)
    return (await read(sourceOf({ 'a.md': '# aider chat started at 2026-11-09 18:45:00\n\n#### Ring\n\nIt rings.\n' })))
      .conversations[0]
  }
  const [utc, tokyo] = [await sessionIn('UTC'), await sessionIn('Asia/Tokyo')]
  expect(tokyo).toMatchObject({ key: utc?.key, created: Date.UTC(2026, 10, 9, 9, 45) })
})

const item = (role: string, text: string) => ({
  type: 'response_item',
  payload: { type: 'message', role, content: [{ type: 'output_text', text }] },
})
const sent = (message: object) => ({
  type: 'event_msg',
  payload: { type: 'item_completed', item: { type: 'AgentMessage', delivery: 'async', ...message } },
})
const codex = (...lines: object[]) =>
  jsonLines({ type: 'session_meta', payload: { id: 's', cwd: '/', cli_version: '1' } }, item('user', 'Go'), ...lines)

it('shows a question of Codex once, with its choices', async () => {
  const update = sent({ content: [{ text: 'Halfway.' }] })
  const asked = sent({ questions: [{ title: 'Which day?', options: ['Friday', 'Monday'] }] })
  const { said } = await read(sourceOf({ 'a.jsonl': codex(update, update, item('assistant', 'Halfway.'), asked) }))
  expect(said).toEqual(['user: Go', 'assistant: Halfway.', 'assistant: Which day?', 'assistant: - Friday\n- Monday'])
})

it('keeps the rest of a session that has a damaged line and no file name', async () => {
  const upload = `${codex()}{"type":"response_item","payl\n${jsonLines(item('assistant', 'Gone.'))}`
  expect(await read(sourceOf({ upload }))).toMatchObject({ said: ['user: Go', 'assistant: Gone.'], findings: ['not-json-at'] })
})

it.each([
  ['cursor-chunks/state.vscdb', "UPDATE cursorDiskKV SET key = 'elsewhere' WHERE key LIKE 'composerConvHeaders%'"],
  ['opencode-parts/opencode.db', 'DELETE FROM session_message'],
])('reports a chat that %s lists without messages', async (file, change) => {
  const copy = join(testFolder(), file)
  cpSync(join(folder, file), copy)
  new Database(copy).exec(change).close()
  expect((await read(copy)).findings).toContain('chat-empty')
})

it('reports a named chat of an export that has no messages', async () => {
  const chats = [{ id: 'a', title: 'Rye', mapping: { root: { id: 'root', parent: null, message: null } } }]
  expect((await read(sourceOf({ 'conversations.json': chats }))).findings).toContain('chat-empty')
})
