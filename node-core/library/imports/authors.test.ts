/** Who wrote a part decides whether a default share holds it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { sourceOf } from '../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines } from '../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { authorsOf } from '../../contract/library/authors.ts'
import { selectUnits } from '../../social/sharing/content/select.ts'
import { createUsageReader, rootThreadOf, tokensOf } from '../sessions/usage.ts'
import { restateAuthors } from './authors.ts'

const folder = join(import.meta.dirname, '../../../tests/fixtures/origins')
let store: TestStore
beforeEach(async () => {
  store = forTest(await testStore())
})

const listed = async () => (await store.call('conversations.list', {})).items
async function shared() {
  const library = new Proxy({}, { get: (_, name) => (input) => store.call(name, input) })
  return (await selectUnits(library, {}, { items: [(await listed())[0]?.id] })).shared.flat()
}
async function read(...lines: object[]) {
  const { report } = await importInto(store, sourceOf({ 'a.jsonl': jsonLines(...lines) }))
  const said = (await shared()).map(({ role, text, file }) => `${role}: ${file?.kind ?? text.trim()}`)
  return { said, warnings: report.warnings.map(({ code }) => code) }
}
function tokensIn(conversations) {
  const tokens = tokensOf(
    conversations.map(({ source, key, extra, messages }) => {
      const reader = createUsageReader(source, rootThreadOf(key, extra))
      for (const message of messages) reader.add(message)
      return reader.usage
    }),
  )
  return ['input', 'output', 'cacheRead', 'cacheWrite'].map((kind) => tokens.reduce((sum, one) => sum + one[kind], 0))
}

const cases = ['cases.json', 'more.json'].flatMap((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')))
for (const { file, right, expect: wanted } of cases.filter(({ file }) => file.includes('.')))
  it(`imports the sample ${file} with the expected result “${right}”`, async () => {
    const imported = await importInto(store, join(folder, file)).catch((error) => {
      if (!wanted.mayAsk) throw error
    })
    if (wanted.mayAsk && (await listed()).length === 0) return
    const { report, conversations } = imported
    const units = await shared()
    const text = units.map((unit) => unit.text).join('')
    expect(report.warnings).toEqual([])
    for (const one of wanted.showHas ?? wanted.shareHas ?? []) expect(text).toContain(one)
    for (const one of wanted.showLacks ?? wanted.shareLacks ?? []) expect(text).not.toContain(one)
    if (wanted.shareFiles) expect(units.filter((unit) => unit.file)).toHaveLength(wanted.shareFiles)
    if (wanted.sharePrompts) expect(units.filter(({ role, first }) => role === 'user' && first)).toHaveLength(wanted.sharePrompts)
    if (wanted.title) expect(conversations[0].title).toBe(wanted.title)
    if (wanted.date) expect(new Date(conversations[0].created).toISOString()).toContain(wanted.date)
    if (wanted.tokens) expect(tokensIn(conversations)).toEqual(wanted.tokens)
    expect((await importInto(store, join(folder, file))).report.conversations).toMatchObject({ imported: 0, updated: 0 })
    const again = structuredClone(conversations[0])
    restateAuthors(again)
    expect(again).toEqual(conversations[0])
  })

describe('a picture', () => {
  const picture = { type: 'attachment', kind: 'image' }
  const run = (name: string) => [
    { type: 'tool-call', name, id: name },
    { type: 'tool-result', id: name },
  ]
  it.each([
    ['in a prompt', { role: 'user', parts: [{ type: 'text' }, picture] }, 'person'],
    ['in an answer without tools', { role: 'assistant', parts: [picture] }, 'model'],
    ['from a tool that makes pictures', { role: 'assistant', parts: [...run('imagegen'), picture] }, 'model'],
    ['from the tool of ChatGPT', { role: 'tool', author: 'dalle.text2im', parts: [picture] }, 'model'],
    [
      'that a tool opened after another made one',
      { role: 'assistant', parts: [...run('imagegen'), ...run('Read'), picture] },
      'tool',
    ],
    [
      'at the end of an answer that used tools',
      { role: 'assistant', parts: [...run('browser'), { type: 'text' }, picture] },
      'tool',
    ],
    ['in a tool’s message', { role: 'tool', author: 'file_search', parts: [picture] }, 'tool'],
    ['in a result that was sent as a prompt', { role: 'user', parts: [{ type: 'tool-result' }, picture, picture] }, 'tool'],
  ])('%s has its author', (_, message, author) => expect(authorsOf(message).at(-1)).toBe(author))
})

const START = Date.UTC(2026, 10, 2, 9)
const claude = (type: string, content: unknown, more: object = {}, message: object = {}) => ({
  type,
  uuid: type,
  parentUuid: type === 'user' ? null : 'user',
  sessionId: 's',
  cwd: '/ferry',
  timestamp: new Date(START + 300).toISOString(),
  message: { role: type, content, ...message },
  ...more,
})
const answer = claude('assistant', 'Because.')
const blocks = (...texts: string[]) => texts.map((text) => ({ type: 'text', text }))

describe('a prompt of Claude Code', () => {
  it.each([
    '<heartbeat>60</heartbeat>',
    'Why?\n<system-reminder>x</system-reminder>',
    'This session is being continued from a previous conversation, it says. Why?',
  ])('stays whole if it was typed: %j', async (text) => {
    const { said, warnings } = await read(claude('user', text, { promptSource: 'typed' }), answer)
    expect([said.slice(0, -1).join('\n').replaceAll('user: ', ''), warnings]).toEqual([text, []])
  })

  it.each([
    [blocks('<ide_opened_file>dues</ide_opened_file>', 'Why?'), 'typed'],
    ['<system-reminder>dues</system-reminder>\nWhy?', 'sdk'],
  ])('loses the context in %j although it was typed', async (content, promptSource) => {
    const prompt = claude('user', content, { promptSource, origin: { kind: 'human' } })
    expect(await read(prompt, answer)).toEqual({ said: ['user: Why?', 'assistant: Because.'], warnings: [] })
  })

  it.each(['<novel_tag>dues</novel_tag>', 'Why?\n<skill>dues</skill>', 'Why?\n<system-reminder>dues</system-reminder>\nSay.'])(
    'is a guess if the file does not say who wrote %j',
    async (text) => {
      const { said, warnings } = await read(claude('user', text), answer)
      expect([said.join().includes('dues'), warnings]).toEqual([false, ['author-guessed']])
    },
  )

  it('is no guess if it is a command with arguments', async () => {
    const command =
      '<command-name>/add</command-name>\n<command-message>add</command-message>\n<command-args>tides</command-args>'
    expect(await read(claude('user', command), answer)).toEqual({
      said: ['user: /add tides', 'assistant: Because.'],
      warnings: [],
    })
  })

  it('is not added again from the queue if it holds a tag', async () => {
    const text = 'Why?\n<skill>x</skill>'
    const queued = { type: 'queue-operation', operation: 'enqueue', content: text, sessionId: 's' }
    const { said } = await read(queued, claude('user', text, { promptSource: 'queued' }), answer)
    expect(said.join().match(/Why/g)).toHaveLength(1)
  })

  it('is the program’s if a timer sent it', async () => {
    expect((await read(claude('user', 'dues', { promptSource: 'system' }), answer)).said).toEqual(['assistant: Because.'])
  })
})

it('shares the tags in a prompt of a chat site', async () => {
  const parts = [{ type: 'text', text: 'Why?\n<skill>rowing</skill>\n<system-reminder>dues</system-reminder>' }]
  await store.import([{ source: 'claude', key: 'k', messages: [{ id: 'm', parent: null, role: 'user', parts }] }])
  expect((await shared()).map(({ text }) => text).join('')).toBe('Why?\n<skill>rowing</skill>\n')
})

it('takes an advisor’s result for tool output, without a warning', async () => {
  const advice = { type: 'advisor_tool_result', tool_use_id: 'a', content: { type: 'advisor_result', text: 'Pay the dues.' } }
  const content = [{ type: 'server_tool_use', id: 'a', name: 'advisor', input: {} }, advice, ...blocks('Because.')]
  expect(await read(claude('user', 'Why?'), claude('assistant', content))).toEqual({
    said: ['user: Why?', 'assistant: Because.'],
    warnings: [],
  })
})

it('shares a skill of pi by its name', async () => {
  const entry = (role: string, content: string) => ({ type: 'message', id: role, message: { role, content } })
  const skill = '<skill name="tides" location="/s.md">\ndues\n</skill>'
  const { said } = await read({ type: 'session', id: 's', cwd: '/' }, entry('user', skill), entry('assistant', 'High.'))
  expect(said).toEqual(['user: /skill:tides', 'assistant: High.'])
})

const timestamp = '2026-12-01T00:00:00Z'
const meta = (id = 'c', more = {}) => ({ type: 'session_meta', timestamp, payload: { id, cwd: '/ferry', timestamp, ...more } })
const event = (payload: object, at = timestamp) => ({ type: 'event_msg', timestamp: at, payload })
const item = (payload: object) => ({ type: 'response_item', timestamp, payload })
const message = (role: string, text: string) => item({ type: 'message', role, content: [{ type: 'input_text', text }] })
const typed = (text: string) => [message('user', text), event({ type: 'user_message', message: text })]
const context = { type: 'turn_context', timestamp, payload: { model: 'gpt' } }
const step = '[external_agent_tool_result]\ndues\n[/external_agent_tool_result]'
const exchange = ['user: Why?', 'assistant: Because.']

describe('Codex', () => {
  it.each([
    ['a skill', [message('user', '<skill>\n<name>tides</name>\n<path>/s.md</path>\ndues</skill>')], ['user: $tides']],
    [
      'a skill that the prompt names',
      [...typed('$tides'), message('user', '<skill>\n<name>tides</name>\n<path>/</path></skill>')],
      ['user: $tides'],
    ],
    ['a review', [event({ type: 'entered_review_mode', user_facing_hint: 'changes' })], ['user: /review changes']],
    ['a typed tag', typed('<heartbeat>60</heartbeat>'), ['user: <heartbeat>60</heartbeat>']],
    ['an automation', typed('<heartbeat>\n<automation_id>dues</automation_id>\n</heartbeat>'), []],
  ])('shares the prompt for %s', async (_, lines, prompts) => {
    expect(await read(meta(), context, ...lines, message('assistant', 'So.'))).toEqual({
      said: [...prompts, 'assistant: So.'],
      warnings: [],
    })
  })

  const view = item({ type: 'function_call', name: 'view_image', call_id: 'v', arguments: '{}' })
  const sent = item({
    type: 'message',
    role: 'user',
    content: [{ type: 'input_image', image_url: 'data:image/png;base64,AAAA' }],
  })
  const script = [
    item({ type: 'custom_tool_call', name: 'js_repl', call_id: 's', input: '' }),
    item({ type: 'custom_tool_call_output', call_id: 's', output: '' }),
  ]
  it.each([
    ['no picture that the agent opened', [view, sent], []],
    ['no picture that a script opened', [...script, sent], []],
    [
      'a picture that the person sent during a turn',
      [...script, sent, event({ type: 'user_message', message: '' })],
      ['user: image'],
    ],
    ['a picture that the person sent alone', [sent], ['user: image']],
    [
      'a picture that the model made',
      [view, item({ type: 'image_generation_call', id: 'ig_1', result: 'AAAA' })],
      ['assistant: image'],
    ],
  ])('shares %s', async (_, lines, pictures) => {
    expect((await read(meta(), context, ...typed('Why?'), ...lines)).said).toEqual(['user: Why?', ...pictures])
  })

  it('counts the first response of a fork once, and that of an equal session too', async () => {
    const usage = { input_tokens: 10, output_tokens: 1 }
    const turn = (at: string) => [
      message('assistant', 'Hi'),
      event({ type: 'token_count', info: { total_token_usage: usage, last_token_usage: usage } }, at),
    ]
    const files = {
      'a.jsonl': jsonLines(meta('a'), ...turn(timestamp)),
      'b.jsonl': jsonLines(meta('b', { forked_from_id: 'a' }), meta('a'), ...turn('2026-12-02T00:00:00Z')),
      'c.jsonl': jsonLines(meta('c'), ...turn(timestamp)),
    }
    expect(tokensIn((await importInto(store, sourceOf(files))).conversations)).toEqual([20, 2, 0, 0])
  })
})

it('counts a response that a side question repeats once', async () => {
  const response = { id: 'msg', usage: { input_tokens: 10 } }
  const aside = { isSidechain: true, agentId: 'aside', uuid: 'again', requestId: 'second', timestamp }
  const lines = jsonLines(
    claude('user', 'Why?'),
    ...[{ requestId: 'first' }, aside].map((more) => claude('assistant', 'So.', more, response)),
  )
  expect(tokensIn((await importInto(store, sourceOf({ 'a.jsonl': lines }))).conversations)).toEqual([10, 0, 0, 0])
})

describe('Codex’s copy of a Claude Code session', () => {
  const copy = (...answers: string[]) => [
    meta(),
    event({ type: 'task_started', turn_id: 'external-import-turn-1', started_at: START / 1000 }),
    ...typed('<system-reminder>dues</system-reminder>\nWhy?'),
    ...answers.map((text) => message('assistant', text)),
  ]
  const ownTurn = (text: string) => [
    event({ type: 'task_started', turn_id: 'own' }),
    context,
    ...typed('More?'),
    message('assistant', text),
  ]

  it.each([
    [['Because.\n\n[external_agent_tool_call: Bash]\ncommand: dues\n[/external_agent_tool_call]']],
    [[step.replace('dues', '```\n[/external_agent_tool_result]\n\ndues'), 'Because.']],
    [['[external_agent_tool_result: error]\ndues', 'API Error: 400 dues', 'Because.', '<EXTERNAL SESSION IMPORTED>']],
  ])('shares only the words of %j', async (answers) => {
    expect(await read(...copy(...answers))).toEqual({ said: exchange, warnings: [] })
  })

  it.each([
    ['in a code block', copy(`\`\`\`\n${step}\n\`\`\``)],
    ['in a turn of its own', [...copy('Because.'), ...ownTurn(step)]],
  ])('keeps the marks that an answer quotes %s', async (_, lines) => {
    expect((await read(...lines)).said.join()).toContain(step)
  })

  it('shares no step if it was saved as a plain list', async () => {
    const list = [
      ['user', 'Why?'],
      ['assistant', step],
      ['assistant', 'Because.'],
    ].map(([role, content]) => ({ role, content }))
    expect((await read(...list)).said).toEqual(exchange)
  })

  it('shares no step if it was saved as Markdown', async () => {
    const answers = [`Because.\n\n${step}`, '<EXTERNAL SESSION IMPORTED>'].map((text) => `## Assistant\n\n${text}`)
    await importInto(store, sourceOf({ 'a.md': ['# Codex conversation', '## User\n\nWhy?', ...answers].join('\n\n') }))
    expect((await shared()).map(({ text }) => text.trim())).toEqual(['Why?', 'Because.'])
  })

  it('has the date of the original, also after a second import', async () => {
    for (const _ of [1, 2]) await read(...copy('Because.'))
    expect(await listed()).toMatchObject([{ created: START, updated: START, messages: 2 }])
  })

  it('is skipped while it adds nothing to the original', async () => {
    await read(claude('user', 'Why?'), answer)
    expect((await read(...copy('Because.'))).warnings).toEqual(['copy-skipped'])
    expect(await listed()).toHaveLength(1)
  })

  it('names its original once it is continued', async () => {
    await read(claude('user', 'Why?'), answer)
    const { conversations } = await importInto(store, sourceOf({ 'a.jsonl': jsonLines(...copy('Because.'), ...ownTurn('No.')) }))
    expect(conversations).toMatchObject([{ archived: false, extra: { copyOf: [{ source: 'claude-code', key: 's' }] } }])
  })
})
