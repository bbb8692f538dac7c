/** A conversation is stored as the person saw it, and the report says where that is in doubt. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines } from '../../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import type { Conversation } from '../../../contract/content.ts'
import { withoutMarkers } from '../../../contract/library/inline-markers.ts'
import { createIntake } from '../intake/intake.ts'
import { elementLimit } from '../reading/limits.ts'
import { transcriptOf } from './transcript/turns.ts'

const folder = join(import.meta.dirname, '../../../../tests/fixtures/formats')
const sample = (name: string) => readFileSync(join(folder, name), 'utf8')
let store: TestStore
beforeEach(async () => {
  store = await testStore()
})
afterEach(() => store[Symbol.asyncDispose]())

const listed = async () => (await store.call('conversations.list', {})).items
const units = async () => (await store.call('conversations.units', { conversation: (await listed())[0]?.id ?? '' })).items
/** The units that a share holds by default, each with the addresses that it cites. */
const said = async () =>
  (await units())
    .filter(({ kind, role, text }) => /user|assistant/.test(role) && !/^tool-|reasoning/.test(kind) && text)
    .map(({ role, text, citations = [] }) =>
      [`${role}:`, withoutMarkers(text).trim(), ...citations.map(({ url }) => url)].join(' '),
    )
async function read(name: string, content: unknown) {
  const { report } = await importInto(store, sourceOf({ [name]: content }))
  return { said: await said(), findings: [...report.warnings, ...report.conversations.unreadable].map(({ code }) => code) }
}
const exchange = ['user: Why?', 'assistant: Because.']
const fenced = (text: string, language = '', fence = '```') => `${fence}${language}\n${text}\n${fence}`

const casesIn = (name: string) =>
  JSON.parse(sample(`../${name}/cases.json`)).map((one: { file: string }) => ({ ...one, file: `../${name}/${one.file}` }))

for (const { file, right, expect: wanted } of [...casesIn('formats'), ...casesIn('answers')])
  it(`imports the sample ${file} with the expected result “${right}”`, async () => {
    const { report } = await importInto(store, join(folder, file))
    expect(report).toMatchObject({
      warnings: wanted.warns ? [expect.anything()] : [],
      conversations: { imported: wanted.conversations, unreadableTotal: 0 },
    })
    const [summary] = await listed()
    if (wanted.messages) expect(summary?.messages).toBe(wanted.messages)
    if (wanted.title) expect(summary?.title).toBe(wanted.title)
    if (wanted.date) expect(new Date(summary?.created ?? 0).toISOString()).toContain(wanted.date)
    const shown = (await said()).join('\n')
    for (const text of wanted.showHas ?? []) expect(shown).toContain(text.replace('\nuser · ', 'user: '))
    for (const text of wanted.showLacks ?? []) expect(shown).not.toContain(text)
    for (const text of wanted.showOnce ?? []) expect(shown.split(text)).toHaveLength(2)
    expect((await importInto(store, join(folder, file))).report.conversations).toMatchObject({ imported: 0, updated: 0 })
  })

describe('Markdown exports', () => {
  const opencode = (...answers: string[]) =>
    [
      '**Session ID:** ses_1',
      '## User\n\nWhy?',
      ...answers.map((one) => `## Assistant (Build · Small (local) · 4s)\n\n${one}`),
      '',
    ].join('\n\n---\n\n')
  const tool = (output: string, heading = 'Output') =>
    `**Tool: bash**\n\n**Input:**\n${fenced('{}', 'json')}\n\n**${heading}:**\n${fenced(output)}`
  const browser = (answer: string) =>
    `**Exported:** 1/2/2026\n\n## Prompt:\n\n> 17/11/2026 10:00:00\n\nWhy?\n\n## Response:\n17/11/2026, 6:15:22 p.m. · gpt-6\n\n${answer}`

  it.each([
    [
      'output with its own code blocks',
      opencode(`${tool(`${fenced('a', 'sh')}\n\ndues\n\n${fenced('b')}\n\ndues`)}\n\nBecause.`),
    ],
    ['two outputs that are cut inside a code block', opencode(tool('```\ndues'), 'Because.', tool('```\ndues', 'Error'))],
    ['output that is another export', opencode(tool(opencode(`${tool('x')}\n\ndues`, 'dues')), 'Because.')],
    [
      'output with zero bytes, under a label with no-break spaces',
      opencode(tool('\0\0dues'), 'Because.').replace('## Assistant ', '##\u00a0Assistant\u00a0'),
    ],
    ['reasoning before a tool', opencode(`_Thinking:_\n\nFirst.\n\ndues\n\n${tool('x')}`, 'Because.')],
    ['reasoning before the answer', opencode('_Thinking:_\n\nFirst.\n\ndues\n\n\nBecause.')],
    [
      'a request and its response',
      browser(
        `**search**\n\n*Request*\n\n${fenced('{}', 'javascript', '````')}\n\n*Response*\n\n${fenced('```\ndues', 'plaintext', '````')}\n\nBecause.`,
      ),
    ],
    [
      'a response with several results',
      browser(`*Response*\n\n${fenced('a', 'plaintext', '````')}\n\n${fenced('b.md\ndues', 'plaintext', '````')}\n\nBecause.`),
    ],
    ['a call in one line', browser(`${fenced('Create File: dues', 'plaintext', '````')}\n\nBecause.`)],
    [
      'a plugin’s turn',
      ['You:\nWhy?', 'Plugin (file_search):\ndues', 'ChatGPT:\nBecause.']
        .map((turn) => `#### ${turn.replace('\n', '\n<time datetime="2026-01-02T10:00:00.000Z">10:00</time>\n\n')}`)
        .join('\n\n'),
    ],
    ['quoted thinking', browser('> Thinking:\n> \n> dues\n\nBecause.')],
    ['quoted steps after some text', browser('Because.\n\n> Ran a command\n>\n> - dues\n> - **Done**')],
    ['quoted steps in another language', browser('> **検索しました**\n>\n> dues\n\nBecause.')],
    ['fenced reasoning under a heading', browser(`### Thinking\n${fenced('```\ndues\n```', '', '````')}\n\nBecause.`)],
    ['quoted reasoning under a heading', browser('### Thought Process\n\n> First.\n>\n> dues\n\nBecause.')],
    [
      'folded reasoning with its duration',
      browser('<details>\n<summary>🧠 Reasoning (5s)</summary>\ndues\n</details>\n\nBecause.'),
    ],
    ['a tool’s element', browser('<tool-use data-tool-name="read">\ndues\n</tool-use>\n\nBecause.')],
    [
      'Copilot CLI’s steps',
      ['👤 User\n\nWhy?', `✅ \`bash\`\n\n${fenced('dues')}`, '💬 Copilot\n\nBecause.', '💭 Reasoning\n\ndues']
        .map((section) => `<sub>⏱️ 4s</sub>\n\n### ${section}`)
        .join('\n\n---\n\n'),
    ],
    ['folded reasoning', browser('<details>\n<summary>Thought for 4s</summary>\n\ndues\n</details>\n\nBecause.')],
  ])('keep %s, but not as the answer', async (_, text) => {
    expect((await read('a.md', text)).said).toEqual(exchange)
    expect(JSON.stringify(await units())).toContain('dues')
  })

  it('keep an answer’s own quotation, and give the turn its time and model', async () => {
    expect((await read('a.md', browser('> Thinking is hard.'))).said).toContain('assistant: > Thinking is hard.')
    expect((await units())[1]).toMatchObject({ time: Date.UTC(2026, 10, 17, 18, 15, 22), model: 'gpt-6' })
  })

  it('warn if the end of the reasoning is a guess', async () => {
    const text = opencode('_Thinking:_\n\nFirst.\n\nThe user owes dues.\n\nBecause.')
    expect(await read('a.md', text)).toEqual({ said: exchange, findings: ['reasoning-unclear'] })
  })

  it.each([
    ['reasoning with two blank lines inside it', opencode('_Thinking:_\n\nFirst.\n\n\ndues\n\nBecause.')],
    ['interrupted reasoning', opencode('_Thinking:_\n\nFirst.\n\ndues')],
    ['output that starts and ends inside code blocks', opencode(tool('a\n```\n\ndues\n\n```js\nb'))],
    ['reasoning without an end', browser('**Thinking:**\n\ndues\n\nBecause.')],
    ['an untitled leading quotation', browser('> dues\n\nBecause.')],
    ['nested folds', browser('<details><summary>Tool: a</summary>\n<details>b</details>\ndues\n</details>')],
    ['an untitled block in the exporter’s fence', browser(`${fenced('dues', 'plaintext', '````')}\n\nBecause.`)],
    ['a fold with an unknown summary', browser('<details><summary>Ran 2 commands</summary>\ndues\n</details>')],
    ['VS Code’s commands', 'User: Why?\n\nGitHub Copilot: Wait.\n\nRan terminal command: cat dues'],
    ['VS Code’s files', 'User: Why?\n\nGitHub Copilot: Read [](file:///dues), lines 1 to 9'],
    ['Codex’s screen', browser('• Ran cat a\n  └ dues')],
    ['Gemini CLI’s screen', browser('│ ✓  Shell cat a │\n│ dues │')],
    ['reasoning as a speaker', '## User\nWhy?\n## Think\ndues\n## Assistant\nBecause.'],
    ['a tool as a speaker', '## User\nWhy?\n## Tool\ndues\n## Assistant\nBecause.'],
    ['a result in the user’s turn', "**User:**\n[read_file for 'a'] Result:\ndues\n\n**Assistant:**\nBecause."],
  ])('warn about %s, which a share would include', async (_, text) => {
    expect((await read('a.md', text)).findings).toEqual(['reasoning-unclear'])
  })

  it.each([
    ['set apart', fenced('Thought process: dues', 'plaintext', '````'), { said: exchange, findings: [] }],
    ['warn about', 'Thinking:\n\ndues', { findings: ['reasoning-unclear'] }],
  ])('%s reasoning when they are saved as JSON', async (_, start, wanted) => {
    const messages = [
      { role: 'Prompt', say: 'Why?' },
      { role: 'Response', say: `${start}\n\nBecause.` },
    ]
    expect(await read('a.json', { messages })).toMatchObject(wanted)
  })

  it('do not warn about an answer that only speaks of reasoning and tools', async () => {
    const answer = '## Reasoning\n\nThinking helps.\n\n## Tools\n\n- Tool use: rare\n\nWrite `<think>`.'
    expect((await read('a.md', browser(answer))).findings).toEqual([])
  })

  it('warn about a label in an unclosed fence, and still start a turn there', async () => {
    const text = `## User\nWhy?\n## Assistant\n\`\`\`js\na(\n## User\nGo on\n## Assistant\n${fenced('b()')}`
    expect(await read('a.md', text)).toEqual({ said: expect.arrayContaining(['user: Go on']), findings: ['fence-unclosed'] })
  })

  it('are recognized if the first prompt comes after a 100 kB answer', async () => {
    await read('a.md', `## Assistant\n\n${'word '.repeat(20_000)}\n\n## User\n\nWhy?`)
    expect(await listed()).toMatchObject([{ messages: 2 }])
  })
})

describe('importing again', () => {
  async function storeWithNote(conversation: Conversation | undefined, words: string) {
    const intake = createIntake(store.intakeParts(store.random(16)))
    await intake.add(conversation ?? expect.unreachable())
    await intake.flush()
    const { id } = (await units()).find(({ text }) => text.includes(words)) ?? expect.unreachable()
    await store.call('notes.create', { target: id, text: 'Check this' })
    await store.call('tags.add', { target: id, tag: 'kept' })
    return id
  }

  it('keeps a note on its words when their turn is split from the message that had swallowed it', async () => {
    const answer = 'Check the kiln.\n\n## Assistant (Build · Small (local) · 4s)\n\nThen pay the dues.'
    const turns = [
      { role: 'user' as const, lines: ['Why?'] },
      { role: 'assistant' as const, lines: [answer] },
    ]
    const unit = await storeWithNote(transcriptOf({ before: [], turns }), 'dues')
    for (const updated of [1, 0]) {
      const { report } = await importInto(store, sourceOf({ 'a.md': `## User\nWhy?\n## Assistant\n${answer}` }))
      expect(report.conversations).toMatchObject({ imported: 0, updated })
      expect(await said()).toEqual(['user: Why?', 'assistant: Check the kiln.', 'assistant: Then pay the dues.'])
      expect((await store.call('units.get', { unit })).text).toContain('Then pay the dues.')
    }
  })

  it.each([
    ['tool output', `**Tool: bash**\n\n**Input:**\n${fenced('{}', 'json')}\n\n**Output:**\n${fenced('dues')}`, 'dues'],
    ['components', '<box gap={1}><text>One</text><text>Two</text><text>Three</text></box>', '<box'],
  ])('repairs stored %s, and a note and a tag stay on the paragraph after it', async (_, start, gone) => {
    const answer = `${start}\n\nBecause.`
    const turns = [
      { role: 'user' as const, lines: ['Why?'] },
      { role: 'assistant' as const, lines: [answer] },
    ]
    const unit = await storeWithNote(transcriptOf({ before: [], turns }), 'Because.')
    for (const updated of [1, 0]) {
      const { report } = await importInto(store, sourceOf({ 'a.md': `## User\nWhy?\n## Assistant\n${answer}` }))
      expect(report.conversations).toMatchObject({ imported: 0, updated })
      expect((await said()).join()).not.toContain(gone)
      expect(await store.call('units.get', { unit })).toMatchObject({ text: 'Because.' })
      expect((await store.call('tags.list', { target: unit })).items).toHaveLength(1)
    }
  })
})

describe('Claude Code', () => {
  const line = (uuid: string, parentUuid: string | null, type: string, content = uuid) => ({
    parentUuid,
    type,
    message: { content },
    uuid,
    sessionId: 's',
  })
  const error = (uuid: string, parentUuid: string, subtype = 'api_error') => ({ type: 'system', subtype, uuid, parentUuid })
  const [prompt, answer] = [line('Why?', null, 'user'), line('Because.', 'Why?', 'assistant')]

  it('keeps an answer that was logged after several errors, and an edited prompt still makes a branch', async () => {
    const errors = [error('e1', 'Why?'), error('e2', 'e1')]
    const later = [
      error('t', 'e2', 'turn_duration'),
      line('Old', 't', 'user'),
      line('A', 'Old', 'assistant'),
      line('New', 't', 'user'),
    ]
    expect(await read('s.jsonl', jsonLines(prompt, ...errors, answer, ...later))).toEqual({
      said: [...exchange, 'user: New'],
      findings: [],
    })
  })

  it('warns if another kind of record leaves the answer off the visible branch', async () => {
    const lines = jsonLines(prompt, answer, error('x', 'Why?', 'novel'), line('Next', 'x', 'user'))
    expect((await read('s.jsonl', lines)).findings).toEqual(['answer-off-branch'])
  })

  it.each([
    ['is too long', () => JSON.stringify(line('big', null, 'user', 'x'.repeat(elementLimit))), 'entry-large'],
    ['is zero bytes', () => '\0'.repeat(100_000), 'not-json'],
    ['has zero bytes', () => '{"type":\0\0\0', 'not-json'],
  ])('loses only the first line if that %s', async (_, first, code) => {
    expect(await read('s.jsonl', `${first()}\n${jsonLines(prompt, answer)}`)).toEqual({ said: exchange, findings: [code] })
  })

  it('reads a text export with the older prompt sign, colours, reasoning and a second banner', async () => {
    const banner = ' ▐▛███▜▌   Claude Code v2.0.62\n▝▜█████▛▘  dues'
    const text = [
      banner,
      '> Why?\n  ⎿  Read dues',
      '∴ Thinking…\n\n  dues',
      '● Bash(cat\n      dues)\n  ⎿  a\n\n     dues',
      '\x1b[32m● Because.\x1b[0m',
      '  Read 2 files (ctrl+o to expand)',
      banner,
      '> /export',
    ]
    expect(await read('a.txt', text.join('\n\n'))).toEqual({ said: exchange, findings: [] })
  })
})

it('tries the next format if the detected one finds no message', async () => {
  const chat = {
    sessionId: 's',
    type: 'mode',
    messages: [
      { role: 'user', content: 'Why?' },
      { role: 'assistant', content: 'Because.' },
    ],
  }
  expect(await read('a.jsonl', jsonLines(chat))).toEqual({ said: exchange, findings: [] })
})

it('shows each Codex goal once, and names the session after the first', async () => {
  const first = sample('codex-goal.jsonl')
  const second = first.split('\n')[2]?.replace('Make every glaze test pass', 'Keep a &lt; b')
  const prompts = (await read('a.jsonl', `${first}${second}\n`)).said.filter((one) => one.startsWith('user'))
  expect(prompts).toEqual(['user: Make every glaze test pass', 'user: Keep a < b'])
  expect(await listed()).toMatchObject([{ title: 'Make every glaze test pass' }])
})

it('reads a block of Claude whose type is spelled another way', async () => {
  const message = { uuid: 'm', sender: 'human', content: [{ type: ' Text.', text: 'Why?' }] }
  expect((await read('conversations.json', [{ uuid: 'c', chat_messages: [message] }])).said).toEqual(['user: Why?'])
})

it('shows Claude’s edited document and its cards, but not its working files or a failed call', async () => {
  const call = (name: string, input: object, id?: string) => ({ type: 'tool_use', name, input, id })
  const content = [
    call('create_file', { path: '/home/claude/build.py', file_text: 'dues' }),
    call('create_file', { path: '/home/claude/a.md', file_text: 'Pay 5' }),
    call('str_replace', { path: '/home/claude/a.md', old_str: '5', new_str: '7' }, 'failed'),
    { type: 'tool_result', tool_use_id: 'failed', is_error: true },
    call('str_replace', { path: '/home/claude/a.md', old_str: '5', new_str: '$&6' }),
    call('present_files', { filepaths: ['/mnt/user-data/outputs/a.md'] }),
    call('recipe_display_v0', { title: 'Tea', steps: [{ id: 's1', content: 'Boil' }] }),
  ]
  const { said } = await read('conversations.json', [{ uuid: 'c', chat_messages: [{ uuid: 'm', sender: 'assistant', content }] }])
  expect(said).toEqual(['assistant: Pay 5', 'assistant: Pay $&6', 'assistant: - Tea\n  - Boil'])
})

it.each([
  ['<Gauge level="3"/>', ['markup-unknown']],
  ['\ue200novel\ue202{"a":1}\ue201', ['markup-unknown']],
  ['Use `<Gauge level="3"/>` for a List<String>.<br>', []],
])('warns about the answer %j with %j', async (answer, findings) => {
  expect((await read('a.md', `## User\n<Gauge level="3"/>\n## Assistant\n${answer}`)).findings).toEqual(findings)
})
