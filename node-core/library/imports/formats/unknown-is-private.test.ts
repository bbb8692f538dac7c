/** A default share holds only what the person and the model said, whatever else a program wrote beside it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../../tests/kit/cleanup.ts'
import { sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines, sharedByDefault } from '../../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'

const folder = join(import.meta.dirname, '../../../../tests/fixtures/steps')
let store: TestStore
beforeEach(async () => {
  store = forTest(await testStore())
})

async function read(name: string, content: unknown) {
  const { report, conversations } = await importInto(store, sourceOf({ [name]: content }))
  // Nothing is deleted.
  if (JSON.stringify(content).includes('dues')) expect(JSON.stringify(conversations)).toContain('dues')
  const findings = [...report.warnings, ...report.conversations.unreadable].map(({ code }) => code)
  return { said: await sharedByDefault(store), findings }
}
const exchange = ['user: Why?', 'assistant: Because.']

for (const { file, right, expect: wanted } of JSON.parse(readFileSync(join(folder, 'cases.json'), 'utf8')))
  it(`imports the sample ${file} with the expected result “${right}”`, async () => {
    const { report } = await importInto(store, join(folder, file))
    expect(report).toMatchObject({
      warnings: wanted.warns ? [expect.anything()] : [],
      conversations: { imported: wanted.conversations, unreadableTotal: 0 },
    })
    const oldest = (await store.call('conversations.list', {})).items.at(-1)
    if (wanted.messages) expect(report.messages.total).toBe(wanted.messages)
    if (wanted.title) expect(oldest?.title).toBe(wanted.title)
    if (wanted.date) expect(new Date(oldest?.created ?? 0).toISOString()).toContain(wanted.date)
    const shared = (await sharedByDefault(store, oldest?.id)).join('\n')
    for (const text of wanted.showHas ?? []) expect(shared).toContain(text)
    for (const text of wanted.showLacks ?? []) expect(shared).not.toContain(text)
    for (const text of wanted.showOnce ?? []) expect(shared.split(text)).toHaveLength(2)
    expect((await importInto(store, join(folder, file))).report.conversations).toMatchObject({ imported: 0, updated: 0 })
  })

it.each(['codex-export.md', 'codex-app-copy.md'])('stores the steps of %s without the export’s own markup', async (file) => {
  const { conversations } = await importInto(store, join(folder, file))
  const steps = conversations[0]?.messages.flatMap(({ parts }) => parts.filter(({ type }) => type === 'tool-result'))
  expect(JSON.stringify(steps)).toMatch(/cat /)
  expect(JSON.stringify(steps)).not.toMatch(/## Activity|details>| {4}/)
})

describe('a heading at the speakers’ level', () => {
  const sections = (title: string, ...all: string[]) =>
    [`# ${title}`, ...all.map((one) => `## ${one.replace(': ', '\n\n')}`)].join('\n\n')
  const codex = (...all: string[]) => sections('Codex conversation', ...all)

  it.each([
    ['reasoning after a prompt', ['User: Why?', 'Reasoning: dues', 'Assistant: Because.'], []],
    ['indented output under a new name', ['User: Why?', 'Assistant: Because.', 'Shell:     $ cat dues'], ['reasoning-unclear']],
    ['output that is indented further', ['User: Why?', 'Assistant: Because.', 'Activity:       └ dues'], []],
    [
      'reasoning with a heading of its own',
      ['User: Why?', 'Reasoning: First.', 'Next: dues', 'Assistant: Because.'],
      ['reasoning-unclear'],
    ],
    ['reasoning that may be the answer’s own', ['User: Why?', 'Assistant: Because.', 'Reasoning: dues'], ['reasoning-unclear']],
    ['an unknown section after a prompt', ['User: Why?', 'Hook: dues', 'Assistant: Because.'], ['reasoning-unclear']],
  ])('starts a private part in an agent’s export, for %s', async (_, all, findings) => {
    expect(await read('a.md', codex(...all))).toEqual({ said: exchange, findings })
  })

  it('starts a private part in Gemini CLI’s export', async () => {
    const text = '## USER 🧑‍💻\n\nWhy?\n\n---\n\n## MODEL ✨\n\nBecause.\n\n## Thoughts\n\ndues'
    expect((await read('a.md', text)).said).toEqual(exchange)
  })

  it('is private at the end of an export too, if it interrupts an answer elsewhere', async () => {
    const text = codex('User: Why?', 'Assistant: Wait.', 'Review: dues', 'Assistant: Because.', 'Review: more dues')
    expect((await read('a.md', text)).said).toEqual(['user: Why?', 'assistant: Wait.', 'assistant: Because.'])
  })

  it('stays in the share if it is a plan, or one of an answer’s or a prompt’s own', async () => {
    const answer = ['Assistant: Either.', 'Pros: Cheap.', 'Cons: Slow.']
    const all = ['User: Which?', 'Goal: Speed.', 'Limits: None.', ...answer, 'Activity:     $ dues', 'Plan: Try it.', ...answer]
    const { said, findings } = await read('a.md', codex(...all))
    expect(findings).toEqual([])
    expect(
      said
        .join('\n')
        .match(/Speed|None|Cheap|Slow|Try it|dues/g)
        ?.join(),
    ).toBe('Speed,None,Cheap,Slow,Try it,Cheap,Slow')
  })

  it.each([
    ['an answer’s headings before another answer', ['User: Why?', 'Assistant: Either.', 'Pros: Cheap.', 'Cons: Slow.'], 1],
    ['a prompt that starts with its only heading', ['User: ', 'Task: Cheap. Slow.'], 0],
    ['a prompt that introduces its only heading', ['User: It says:', 'Error: Cheap. Slow.'], 0],
    ['a plan’s own headings', ['User: Why?', 'Assistant: So.', 'Plan: Try it.', 'Summary: Cheap. Slow.'], 0],
  ])('loses nothing of %s', async (_, all, warnings) => {
    const { said, findings } = await read('a.md', codex(...all, 'Assistant: Because.'))
    expect(said.join(' ')).toMatch(/Cheap.*Slow/s)
    expect(findings).toHaveLength(warnings)
  })

  it('stays among an answer’s own headings, although it is private elsewhere', async () => {
    const text = codex('User: Why?', 'Notes: dues', 'Assistant: Because.', 'Pros: Cheap.', 'Notes: Slow.')
    expect((await read('a.md', text)).said.join(' ').match(/dues|Cheap|Slow/g)).toEqual(['Cheap', 'Slow'])
  })

  it('stays with a warning in a text of unknown origin', async () => {
    const { said, findings } = await read(
      'a.md',
      sections('Notes', 'User: Why?', 'Assistant: Wait.', 'Lookup: dues', 'Assistant: So.'),
    )
    expect(said).toContain('assistant: dues')
    expect(findings).toEqual(['reasoning-unclear'])
  })
})

describe('a prompt', () => {
  const cursor = (...prompt: string[]) =>
    jsonLines(
      { role: 'user', message: { content: prompt.map((text) => ({ type: 'text', text })) } },
      { role: 'assistant', message: { content: 'Because.' } },
    )
  const copilot = (...prompts: object[]) =>
    jsonLines(...prompts.map((data) => ({ type: 'user.message', data })), {
      type: 'assistant.message',
      data: { content: 'Because.' },
    })

  it.each([
    ['unknown tags and plain text', ['dues\n<new_thing>\ndues\n</new_thing>\n<user_query>\nWhy?\n</user_query>\ndues']],
    ['another part', ['dues', '<user_query>Why?</user_query>']],
    ['a file that has the wrapper in it', ['<files>\n<user_query>dues</user_query>\n</files>\n<user_query>Why?</user_query>']],
  ])('is only what the program wrapped, beside %s', async (_, prompt) => {
    expect(await read('a.jsonl', cursor(...prompt))).toEqual({ said: exchange, findings: [] })
  })

  it.each([{ content: '<wakeup>dues</wakeup>' }, { content: 'dues', source: 'skill-pdf' }])(
    'is the program’s if it is %j',
    async (added) => expect((await read('a.jsonl', copilot(added, { content: 'Why?' }))).said).toEqual(exchange),
  )

  it.each(['<task>Sort it</task>', '<aim>Sort it</aim>\n<style_guide>Brief</style_guide>', 'Sort it\n<my_list>b a</my_list>'])(
    'keeps the person’s own tags in %j',
    async (content) => {
      await read('a.jsonl', copilot({ content }))
      await read('b.jsonl', cursor(`<user_query>${content}</user_query>`))
      for (const { id } of (await store.call('conversations.list', {})).items)
        expect((await sharedByDefault(store, id)).join('\n').replaceAll('user: ', '')).toContain(content)
    },
  )
})

it('shares the questions that Cursor asked, although it records no answer', async () => {
  const input = { questions: [{ prompt: 'Which?', options: [{ id: 'a', label: 'Red' }] }] }
  const lines = jsonLines(
    { role: 'user', message: { content: 'Paint it' } },
    { role: 'assistant', message: { content: [{ type: 'tool_use', name: 'AskQuestion', input }] } },
  )
  expect((await read('a.jsonl', lines)).said).toEqual(['user: Paint it', 'assistant: Which?\n\n- Red'])
})

it('keeps the reasoning that Cursor appends to an answer out of a share', async () => {
  await importInto(store, join(folder, 'cursor-reasoning.jsonl'))
  expect((await sharedByDefault(store)).slice(1)).toEqual([
    'assistant: I will look at the page first.',
    'assistant: It fits on one sheet now.',
  ])
})

const withHook = [
  ['user', 'Why?'],
  ['hook', 'dues'],
  ['assistant', 'Because.'],
]
it.each([
  [
    'a.messages.json',
    { version: 1, agent: 'lead', messages: withHook.map(([role, text]) => ({ role, content: [{ type: 'text', text }] })) },
  ],
  [
    'conversations.json',
    [{ uuid: 'a', name: 'A', chat_messages: withHook.map(([sender, text]) => ({ uuid: sender, sender, text })) }],
  ],
  ['list.json', { messages: withHook.map(([role, content]) => ({ role, content })) }],
  ['loose.json', withHook.map(([role, content]) => ({ role, content }))],
  [
    'copilot.csv',
    ['Conversation,Time,Author,Message', ...withHook.map((row, at) => `A,2025-06-15T10:00:0${at},${row}`)].join('\n'),
  ],
  ['prompt.json', { chunkedPrompt: { chunks: withHook.map(([role, text]) => ({ role, text })) } }],
  [
    'prod-grok-backend.json',
    {
      conversations: [
        {
          conversation: { id: 'c' },
          responses: withHook.map(([sender, message], at) => ({
            response: {
              _id: `r${at}`,
              parent_response_id: at ? `r${at - 1}` : undefined,
              sender: sender.replace('assistant', 'grok-4'),
              message,
            },
          })),
        },
      ],
    },
  ],
])('keeps an unknown speaker of %s out of a share, with a warning', async (name, content) => {
  expect(await read(name, content)).toEqual({ said: exchange, findings: ['reasoning-unclear'] })
})

it('finds Cursor’s reasoning when it has no-break spaces', async () => {
  const line = (role, text) => ({ role, message: { content: [{ type: 'text', text }] } })
  const file = jsonLines(line('user', 'Why?'), line('assistant', 'Because.\n\nThe\u00a0user\u00a0wants dues.'))
  expect((await read('a.jsonl', file)).said).toEqual(exchange)
})

describe('a saved page', () => {
  const unit = (role: string, html: string) => `<div data-content-search-unit-key="t:0:${role}">${html}</div>`
  const page = (answer: string, more = '') =>
    `<!DOCTYPE html><html><body><div data-turn-key="t">${unit('user', 'Why?')}${unit('assistant', answer)}</div>${more}</body></html>`

  it.each([
    '<h4 class="sr-only">dues</h4\n  >',
    '<div><button><span>dues</span></button></div>',
    '<div hidden><div>dues</div><br></div>',
    `<div style="height: 0px; opacity: 0"><p>${'dues '.repeat(30)}</p></div>`,
  ])('shares nothing of %s', async (html) => {
    expect(await read('a.html', page(`${html}<p>Because.</p>`))).toEqual({ said: exchange, findings: [] })
  })

  it('shares no button of a page that has only labels for screen readers', async () => {
    const html =
      '<h5 class="sr-only">You said</h5><p>Why?</p><h6 class="sr-only">Copilot said</h6><p>Because.</p><button>dues</button>'
    expect(await read('a.html', `<html><body>${html}</body></html>`)).toEqual({ said: exchange, findings: ['layout-guessed'] })
  })

  it.each(['data-message-author-role', 'data-role'])('has a warning if an unknown site marks its turns with %s', async (mark) => {
    const html = `<html><div ${mark}="user">Why?</div><div ${mark}="assistant">Because. <span>1:04pm</span></div></html>`
    expect((await read('a.html', html)).findings).toEqual(['layout-guessed'])
  })

  it('is read if it is one element that was copied from a long page', async () => {
    const html = `<main>${unit('user', 'Why?')}${'<i></i>'.repeat(10_000)}${unit('assistant', 'Because.')}</main>`
    expect(await read('a.html', html)).toEqual({ said: exchange, findings: [] })
  })

  it('keeps a button that is a word of a sentence', async () => {
    const { said } = await read('a.html', page('<div class="overflow-hidden"><p>Go to <button>Paris</button>.</p></div>'))
    expect(said.at(-1)).toBe('assistant: Go to Paris.')
  })

  it('is incomplete if ChatGPT has emptied a turn', async () => {
    expect((await read('a.html', page('Because.', '<div data-turn-key="u"></div>'))).findings).toEqual(['capture-incomplete'])
  })
})

it('removes ChatGPT’s citation marker from a pasted answer', async () => {
  const text = 'You said:\nWhy?\nChatGPT said:\nBecause. :chatgpt-content-reference{index="0"}'
  expect((await read('a.txt', text)).said).toEqual(exchange)
})

it('reads the turns of a list whose first record is of another kind', async () => {
  const said = (who: string, words: string) => ({ kind: 'said', body: { role: who, text: words } })
  const lines = jsonLines({ kind: 'start', note: 'dues' }, said('user', 'Why?'), said('assistant', 'Because.'))
  expect((await read('a.jsonl', lines)).said).toEqual(exchange)
})

it('reports a file that gives no conversation as unreadable', async () => {
  const empty = jsonLines({ type: 'session.start', data: { sessionId: 'a' } })
  expect(await read('a.jsonl', empty)).toEqual({ said: [], findings: ['no-conversation'] })
})

it('shares a character’s answers with a warning when a plain list has no other assistant', async () => {
  const messages = [
    { role: 'user', content: 'Why?' },
    { role: 'Socrates', content: 'Because.' },
  ]
  expect(await read('list.json', { messages })).toEqual({ said: exchange, findings: ['reasoning-unclear'] })
})
