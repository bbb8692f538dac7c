import { expect, it } from 'vitest'
import { sourceOf } from '../../../tests/kit/exports/exports.ts'
import { testStore } from '../../../tests/kit/store/store.ts'

const jsonl = (...lines: unknown[]): string =>
  lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n')
const line = (uuid: string, parentUuid: string | null, type: string, message: object) => ({
  uuid,
  parentUuid,
  sessionId: 's',
  type,
  message,
  timestamp: '2026-01-02T00:00:00Z',
})
const why = line('1', null, 'user', { content: 'Why' })
const because = line('2', '1', 'assistant', { id: 'a', content: 'Because' })
const activity = (title: string, minute: number, more: object = { safeHtmlItem: [{ html: 'Because' }] }) => ({
  header: 'Gemini Apps',
  title,
  time: `2026-01-02T00:0${minute}:00Z`,
  ...more,
})
const chatgpt = (answer: object) => [
  {
    id: 'c',
    title: 'Why',
    mapping: { q: { message: { author: { role: 'user' }, content: { parts: ['Why'] } } }, a: { parent: 'q', message: answer } },
  },
]

/** Imports each set of files in turn. Returns the last report and each conversation as one line. */
async function imported(...runs: Record<string, unknown>[]) {
  await using store = await testStore()
  const reports = []
  for (const files of runs) reports.push((await store.run(sourceOf(files))).report)
  const { items } = await store.call('conversations.list', {})
  const shown: string[] = []
  for (const { id, source, title } of items) {
    const units = await store.call('conversations.units', { conversation: id })
    shown.push([source, title, ...units.items.map(({ role, text }) => `${role}:${text}`)].join(' '))
  }
  return { report: reports.at(-1), shown: shown.sort(), created: items[0]?.created }
}
const exchange = (source: string): string => `${source} Why user:Why assistant:Because`

const samples: [source: string, name: string, content: unknown][] = [
  [
    'claude-code',
    'replayed.jsonl',
    jsonl(
      { type: 'summary', summary: 'Other', leafUuid: 'x' },
      why,
      because,
      { ...why, uuid: '3' },
      { ...because, uuid: '4', parentUuid: '3' },
    ),
  ],
  [
    'claude-code',
    'queued.jsonl',
    jsonl({ ...line('1', null, 'attachment', {}), attachment: { type: 'queued_command', prompt: 'Why' } }, because),
  ],
  [
    'qwen-code',
    'qwen.jsonl',
    jsonl(
      line('1', null, 'user', { parts: [{ text: 'Why' }] }),
      line('2', '1', 'assistant', { parts: [{ text: 'Because' }] }),
    ).replaceAll('"s"', '"q"'),
  ],
  [
    'chatgpt',
    'research.json',
    chatgpt({ metadata: { chatgpt_sdk: { widget_state: '{"report_message":{"content":{"parts":["Because"]}}}' } } }),
  ],
  [
    'chatgpt',
    'canvas.json',
    chatgpt({
      author: { role: 'assistant' },
      recipient: 'canmore.update_textdoc',
      content: { parts: ['{"updates":[{"replacement":"Because"}]}'] },
    }),
  ],
  [
    'gemini',
    'activity.json',
    [
      activity('Created Gemini Canvas titled Reasons', 1, { subtitles: [{ name: 'Because' }] }),
      activity('Added chat from link: Why', 0, {}),
    ],
  ],
  [
    'librechat',
    'nested.json',
    {
      conversationId: 'c',
      title: 'Why',
      messages: [
        {
          messageId: '1',
          isCreatedByUser: true,
          text: 'Why',
          children: [{ messageId: '2', isCreatedByUser: false, text: 'Because' }],
        },
      ],
    },
  ],
  [
    'grok',
    'grok.json',
    {
      conversations: [
        {
          conversation: { conversation_id: 'c', title: 'Why' },
          responses: [
            { response_id: '1', sender: 'human', message: 'Why' },
            { parent_response_id: '1', message: 'Because' },
          ],
        },
      ],
    },
  ],
  [
    'copilot',
    'sheet.csv',
    'sep=;\nHistory;;;\nConversation;Time;Author;Message\n;;;\nWhy;2.1.26 9:00;AI;Because\nWhy;2.1.26 9:00;Human;Why',
  ],
  [
    'gemini-cli',
    'rewound.jsonl',
    jsonl(
      { sessionId: 's', projectHash: 'p' },
      { id: '1', type: 'user', content: [{ text: 'Why' }] },
      { id: '2', type: 'gemini', content: 'No' },
      { $rewindTo: '2' },
      { id: '3', type: 'gemini', content: 'Because' },
    ),
  ],
  [
    'ai-studio',
    'Why',
    {
      chunkedPrompt: {
        chunks: [
          { role: 'user', text: 'Why' },
          { role: 'model', text: 'Because' },
        ],
      },
    },
  ],
  [
    'cursor',
    'cursor.jsonl',
    jsonl(
      { role: 'user', message: { content: '<user_query>\nWhy\n</user_query>' } },
      { role: 'assistant', message: { content: 'Because' } },
    ),
  ],
  [
    'github-copilot',
    'vscode.jsonl',
    jsonl(
      { kind: 0, v: { requests: [{ message: { text: 'Why' }, response: [{ value: 'Be' }, { value: 'x' }] }] } },
      { kind: 2, k: ['requests', 0, 'response'], i: 1, v: [{ value: 'cause' }] },
    ),
  ],
  [
    'github-copilot',
    'events.jsonl',
    jsonl({ type: 'user.message', data: { content: 'Why' } }, { type: 'assistant.message', data: { content: 'Because' } }),
  ],
  [
    'opencode',
    'opencode.json',
    {
      messages: [
        { info: { role: 'user' }, parts: [{ type: 'text', text: 'Why' }] },
        { info: { role: 'assistant' }, parts: [{ type: 'step-start' }, { type: 'text', text: 'Because' }] },
      ],
    },
  ],
  ['sillytavern', 'tavern.jsonl', jsonl({ is_user: true, mes: 'Why' }, { mes: 'Because', swipes: ['Because', 'No'] })],
  ['copilot', 'spaced.csv', 'Conversation, Time, Author, Message\nWhy, 2026-01-02, AI, "Because"\nWhy, 2026-01-02, Human, Why'],
  ['aider', 'aider.md', '# aider chat started at 2026-01-02 09:00:00\n\n#### Why  \n\nBecause\n'],
  ['perplexity', 'thread.md', '<img src="pplx-full-logo.png"/>\n\n# Why\n\nBecause'],
  ['copilot', 'tight.csv', 'Conversation, Time, Author, Message\nWhy, 2026-01-02, AI,"Because"\nWhy, 2026-01-02, Human, Why'],
  ['transcript', 'model.md', '## User\nWhy\n## GPT-4o mini\nBecause'],
  [
    'transcript',
    'extension.json',
    {
      messages: [
        { role: 'Prompt', say: 'Why' },
        { role: 'Response', say: 'Because' },
      ],
    },
  ],
  ['claude', 'chat.md', '**You:** Why\n\n---\n\n**Claude:** Because'],
  [
    'transcript',
    'list.json',
    [
      { role: 'user', content: 'Why' },
      { role: 'assistant', content: 'Because' },
    ],
  ],
  [
    'transcript',
    'share.jsonl',
    {
      conversations: [
        { from: 'human', value: 'Why' },
        { from: 'gpt', value: 'Because' },
      ],
    },
  ],
]

it.each(samples)(
  'imports a conversation in the format %s from the file %s, and counts it as unchanged on a second import',
  async (source, name, content) => {
    expect(await imported({ [name]: content }, { [name]: content })).toMatchObject({
      shown: [exchange(source)],
      report: { warnings: [], conversations: { unchanged: 1, unreadableTotal: 0 } },
    })
  },
)

it('imports the exports of several services from one folder, and lists the unrecognized files', async () => {
  const each = new Map(samples.map(([source, ...file]) => [source, file]))
  const { shown, report } = await imported({
    ...Object.fromEntries(each.values()),
    'odd.json': { chats: 1 },
    'cat.png': 'meow',
    'user.json': { id: 1 },
  })
  expect(shown).toEqual([...each.keys()].map(exchange).sort())
  expect(report).toMatchObject({ warnings: [{ ref: 'cat.png' }], conversations: { unreadable: [{ ref: 'odd.json' }] } })
})

it('imports a complete JSONL record that follows a truncated one on the same line, and lists the line as unreadable', async () => {
  expect(await imported({ 'a.jsonl': jsonl(why, `{"uuid":"cu${JSON.stringify(because)}`) })).toMatchObject({
    shown: [exchange('claude-code')],
    report: { conversations: { unreadable: [{ ref: 'a.jsonl line 2' }] } },
  })
})

it('lists a VS Code chat file as unreadable, without prototype pollution, when it assigns to a “constructor” path', async () => {
  const { report } = await imported({
    'a.jsonl': jsonl({ kind: 0, v: { requests: [] } }, { kind: 1, k: ['requests', 'constructor', 'polluted'], v: 1 }),
  })
  expect([report?.conversations.unreadableTotal, 'polluted' in Array]).toEqual([1, false])
})

it('reads 01/02/2026 in a CSV as day-first if the file also has 13/02/2026, otherwise as month-first with a warning', async () => {
  const csv = (date: string) => ({ 'a.csv': `Timestamp,ClientApp,Prompt\n${date},App,Later\n01/02/2026,App,First` })
  expect(await imported(csv('13/02/2026'))).toMatchObject({ created: Date.UTC(2026, 1, 1), report: { warnings: [] } })
  expect(await imported(csv('03/02/2026'))).toMatchObject({
    created: Date.UTC(2026, 0, 2),
    report: { warnings: [{ code: 'month-first' }] },
  })
})

it('groups Gemini turns by chat URL, but does not regroup turns first imported from an export without URLs', async () => {
  const turns = ['A', 'B', 'C'].map((prompt, at) => activity(`Kysyit asiaa ${prompt}`, at))
  const linked = {
    'a.json': turns.map((turn, at) => ({ ...turn, details: [{ url: `https://gemini.google.com/app/abcdef${at % 2}` }] })),
  }
  expect((await imported(linked)).shown).toEqual([
    'gemini A user:A assistant:Because user:C assistant:Because',
    'gemini B user:B assistant:Because',
  ])
  expect((await imported({ 'a.json': turns }, linked)).shown).toEqual((await imported({ 'a.json': turns })).shown)
})

it.each(['### Question', '## Question', '## Answer', '### User', '### System'])(
  'treats the Markdown heading “%s” inside a transcript’s answer as text, not as the start of a new message',
  async (heading) => {
    const { shown } = await imported({ 'quiz.md': `## User\nQuiz\n## Assistant\nOne\n\n${heading}\n\nTwo` })
    expect(shown.map((text) => text.replaceAll('\n', ''))).toEqual([
      `transcript Quiz user:Quiz assistant:One assistant:${heading} assistant:Two`,
    ])
  },
)

it('imports two chats as separate conversations when they start with the same messages and then differ', async () => {
  const chat = (...texts: string[]) => ({
    messages: texts.map((content, at) => ({ role: at % 2 ? 'assistant' : 'user', content })),
  })
  const [cats, dogs] = [
    ['Cats', 'Purr'],
    ['Dogs', 'Bark'],
  ] as const
  const greeted = await imported({ 'a.json': chat('Hi!', 'Hello', ...cats) }, { 'b.json': chat('Hi!', 'Hello', ...dogs) })
  expect(greeted.shown).toHaveLength(2)
  const { shown, report } = await imported(
    { 'pets.jsonl': jsonl(chat('Ready?', 'Yes', ...cats), chat('Ready?', 'Yes', ...dogs)) },
    { 'pets.jsonl': jsonl(chat('Ready?', 'Yes', ...cats), chat('Ready?', 'Yes', ...dogs, 'Loud?', 'Very')) },
  )
  expect(shown.map((text) => text.split(':').at(-1))).toEqual(['Purr', 'Very'])
  expect(report?.messages).toMatchObject({ added: 2, branches: 0 })
})

it.each(['s.jsonl (2)', 's.txt'])('reads a session named %s only with its own format, beside another file', async (name) => {
  const session = jsonl(
    line('1', null, 'user', { role: 'user', content: 'Why' }),
    line('2', '1', 'assistant', { role: 'assistant', id: 'a', content: 'Because' }),
  )
  const other = chatgpt({ author: { role: 'assistant' }, content: { parts: ['Because'] } })
  const { shown } = await imported({ [name]: session, 'conversations.json': other })
  expect(shown).toEqual([exchange('chatgpt'), exchange('claude-code')])
})
