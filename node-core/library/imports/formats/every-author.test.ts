/** No reader takes an unknown speaker, or what a tool returned, for something that the person or the model said. */
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../../tests/kit/cleanup.ts'
import { makeExport, openPath, sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines, sharedByDefault } from '../../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { restateAuthors } from '../authors.ts'
import { descriptors } from './index.ts'

let store: TestStore
beforeEach(async () => {
  store = forTest(await testStore())
})

async function read(files: Record<string, unknown>) {
  const { report, conversations } = await importInto(store, sourceOf(files))
  return { said: await sharedByDefault(store), warnings: report.warnings.map(({ code }) => code), conversations }
}
const exchange = ['user: Why?', 'assistant: Because.']

const data = 'AAAA'
const block = { type: 'image', source: { type: 'base64', media_type: 'image/png', data } }
const words = (text: string) => ({ type: 'text', text })
const use = { type: 'tool_use', id: 'c', name: 'Read', input: {} }
const result = { type: 'tool_result', tool_use_id: 'c', content: [words('dues'), block] }
/** A prompt, a call, its result with a picture, and an answer. */
const turns = [
  { role: 'user', content: [words('Why?')] },
  { role: 'assistant', content: [use] },
  { role: 'user', content: [result] },
  { role: 'assistant', content: [words('Because.')] },
]
const response = { functionResponse: { id: 'c', name: 'read_many_files', response: { output: 'Tool execution succeeded.' } } }
const returned = [response, { text: 'dues' }, { inlineData: { mimeType: 'image/png', data } }]
const googleTurns = [
  { role: 'user', parts: [{ text: 'Why?' }] },
  { role: 'model', parts: [{ functionCall: { id: 'c', name: 'read_many_files', args: {} } }] },
  { role: 'user', parts: returned },
  { role: 'model', parts: [{ text: 'Because.' }] },
]
const linked = (lines: object[]) =>
  jsonLines(...lines.map((line, at) => ({ uuid: `u${at}`, parentUuid: at ? `u${at - 1}` : null, sessionId: 's', ...line })))
const qwenTypes = ['user', 'assistant', 'tool_result', 'assistant']
const entry = (message: object, at: number) => ({ type: 'message', id: `m${at}`, message })

const written = {
  'claude-code': { 'a.jsonl': linked(turns.map((message) => ({ type: message.role, message }))) },
  'qwen-code': { 'a.jsonl': linked(googleTurns.map((message, at) => ({ type: qwenTypes[at], message }))) },
  'gemini-cli': {
    'a.json': {
      sessionId: 's',
      projectHash: 'p',
      messages: [
        { id: 'a', type: 'user', content: 'Why?' },
        { id: 'b', type: 'gemini', content: 'Because.', toolCalls: [{ id: 'c', name: 'read_many_files', result: returned }] },
      ],
    },
  },
  'pi': {
    'a.jsonl': jsonLines(
      { type: 'session', id: 's', cwd: '/' },
      ...turns
        .with(2, { role: 'toolResult', content: [words('dues'), { type: 'image', mimeType: 'image/png', data }] })
        .map(entry),
    ),
  },
  'droid': { 'a.jsonl': jsonLines({ type: 'session_start', id: 's', title: 'A', cwd: '/' }, ...turns.map(entry)) },
  'cursor': { 'a.jsonl': jsonLines(...turns.map(({ role, content }) => ({ role, message: { content } }))) },
  'cline': { 'a.json': turns.with(0, { role: 'user', content: [words('<task>Why?</task>')] }) },
  'kimi-code': {
    'wire.jsonl': jsonLines(
      { type: 'metadata', protocol_version: '1', created_at: 1 },
      ...turns.map((message) => ({ type: 'context.append_message', message })),
    ),
  },
}

describe('what a tool returned', () => {
  it.each(Object.entries(written))('is in no default share of %s', async (source, files) => {
    expect(await read(files)).toMatchObject({ said: exchange, warnings: [], conversations: [{ source }] })
  })

  it.each([[turns], [googleTurns]])('is in no default share of a plain list (%#)', async (list) => {
    expect((await read({ 'a.json': list })).said).toEqual(exchange)
  })

  it.each(['qwen-code', 'gemini-cli'])('is found in a stored session of %s, without its file', async (source) => {
    const [session] = (await read(written[source])).conversations
    const stored = structuredClone(session)
    for (const message of stored.messages) {
      if (message.role === 'user') delete message.folded
      for (const part of message.parts) delete part.author
    }
    expect(stored).not.toEqual(session)
    restateAuthors(stored)
    expect(stored).toEqual(session)
  })

  it.each([
    ['## USER 🧑‍💻', '## MODEL ✨'],
    ['🧑‍💻 ## USER', '✨ ## MODEL'],
  ])('is in no default share of Gemini CLI’s Markdown with the label “%s”', async (user, model) => {
    const step = (name: string) => `**Tool ${name}**:\n\`\`\`json\n${JSON.stringify({ name: 'dues' }, null, 2)}\n\`\`\``
    const all = [
      `${user}\n\nWhy?`,
      `${model}\n\nWait.${step('Command')}${step('Command')}`,
      `${user}\n\n${step('Response')}--- a.txt ---\n\ndues`,
      `${model}\n\nBecause.`,
    ]
    const { said } = await read({ 'a.md': all.join('\n\n---\n\n') })
    expect(said).toEqual(['user: Why?', 'assistant: Wait.', 'assistant: Because.'])
  })
})

describe('an unknown speaker', () => {
  const generated = ['chatgpt', 'claude', 'claude-code', 'codex', 'openwebui', 'deepseek', 'grok', 'lechat', 'lmstudio', 'jan']
  const fixtures = {
    'antigravity': 'agents/antigravity-transcript.jsonl',
    'github-copilot': 'steps/copilot-subagent.jsonl',
  }
  const elsewhere = {
    'has a fixed place or a flag for each side': 'gemini google-ai-mode perplexity librechat sillytavern aider',
    'lets the assistant have any name, as tested below': 'transcript copilot',
    'reads a database': 'opencode openclaw goose hermes zed',
    'has no sample here': 'qwen grok-build ai-studio',
  }
  const sampled = [...new Set([...generated, ...Object.keys(fixtures), ...Object.keys(written)])]

  it('is considered for every source', () => {
    const listed = [...sampled, ...Object.values(elsewhere).flatMap((names) => names.split(' '))]
    expect(listed.sort()).toEqual([...new Set(descriptors.flatMap(({ formats }) => formats[0]?.source))].sort())
  })

  async function sampleOf(source: string) {
    if (written[source]) return sourceOf(written[source]).files
    if (fixtures[source])
      return await openPath(join(import.meta.dirname, '../../../../tests/fixtures', fixtures[source]), 'a.jsonl')
    return (await makeExport(source, { seed: 1, conversations: 1 })).source.files
  }
  const answerLabel = /(?<=": ?")(?:assistant(?:\.message)?|model|gemini|(?:planner_)?response)(?="\s*[,}])/gi

  it.each(sampled)('gives no answer in %s', async (source) => {
    const files = {}
    for (const file of await sampleOf(source)) {
      const bytes = await file.bytes(2 ** 24)
      files[file.path] = /\.jsonl?$|^export$/.test(file.path) ? Buffer.from(bytes).toString().replace(answerLabel, 'hook') : bytes
    }
    const { said, conversations } = await read(files)
    expect(conversations).not.toEqual([])
    expect(said.filter((line) => line.startsWith('assistant:') || line.includes('Because.'))).toEqual([])
  })

  it.each([
    ['that names nobody', [{ content: 'dues' }, { role: 'Socrates', content: 'Because.' }], exchange],
    [
      'beside another one',
      [
        { role: 'retriever', content: 'dues' },
        { role: 'Socrates', content: 'Because.' },
      ],
      ['user: Why?', 'assistant: dues', 'assistant: Because.'],
    ],
  ])('%s gives a warning in a list that has no other assistant', async (_, others, said) => {
    const messages = [{ role: 'user', content: 'Why?' }, ...others]
    expect(await read({ 'a.json': { messages } })).toMatchObject({ said, warnings: ['reasoning-unclear'] })
  })
})
