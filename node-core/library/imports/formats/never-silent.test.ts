/** Programs change their formats often. Whatever holds prose is shown or reported, even if its kind is unknown. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { agentWork } from '../../../../tests/kit/exports/agent-work.ts'
import { makeExport, openPath, sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines } from '../../../../tests/kit/store/importing.ts'
import { testStore } from '../../../../tests/kit/store/store.ts'
import { attempt } from '../../../contract/attempt.ts'
import type { ExportFile } from './format.ts'
import { descriptors } from './index.ts'

type Files = Record<string, Uint8Array | string>
const PROSE = 'The quillon guards the hand that holds the blade.'
const fixture = (path: string) => ({ 'a.json': readFileSync(join(import.meta.dirname, '../../../../tests/fixtures', path)) })
const contentsOf = async (files: readonly ExportFile[]): Promise<Files> =>
  Object.fromEntries(await Promise.all(files.map(async (file) => [file.path, await file.bytes(2 ** 24)])))
const turns = (answerer: string, field: string) => [
  { role: 'user', [field]: 'Why?' },
  { role: answerer, [field]: 'Because.' },
]

const generated = [
  'chatgpt',
  'claude',
  'gemini',
  'deepseek',
  'grok',
  'lechat',
  'lmstudio',
  'jan',
  'openwebui',
  'librechat',
  'copilot',
]
const samples: Record<string, () => Files | Promise<Files>> = {
  ...Object.fromEntries(
    generated.map((name) => [name, async () => contentsOf((await makeExport(name, { seed: 1, conversations: 1 })).source.files)]),
  ),
  ...Object.fromEntries(
    Object.entries(agentWork).map(([name, write]) => [
      name,
      async () => {
        const root = testFolder()
        write(join(root, 'agent'), join(root, 'work'))
        return await contentsOf(await openPath(root, ''))
      },
    ]),
  ),
  'qwen': () => fixture('answers/qwen-think.json'),
  'perplexity': () => fixture('sessions/perplexity-export.json'),
  'google-ai-mode': () => ({ 'MyActivity.html': fixture('steps/ai-mode.html')['a.json'] }),
  'ai-studio': () => ({ 'a.json': JSON.stringify({ chunkedPrompt: { chunks: turns('model', 'text') } }) }),
  'transcript': () => ({ 'a.json': JSON.stringify({ messages: turns('assistant', 'content') }) }),
  'sillytavern': () => ({ 'a.jsonl': jsonLines({ is_user: true, mes: 'Why?' }, { is_user: false, mes: 'Because.' }) }),
}

async function read(files: Files) {
  await using store = await testStore()
  const { report, conversations } = await importInto(store, sourceOf(files))
  const messages = conversations.flatMap((one) => one.messages).filter(({ hidden }) => !hidden)
  const findings = [...report.warnings, ...report.conversations.unreadable].filter(({ code }) => code !== 'database-copy').length
  return { messages, findings }
}

/** For each list around the words `answer`, a copy of the value in which that list has one more record, of a new kind. */
function* withNewRecord(value: unknown, answer: string, path: string, seen: Set<string>): Generator<[string, unknown]> {
  if (typeof value !== 'object' || value === null) return
  const isList = Array.isArray(value)
  if (isList && !seen.has(path) && JSON.stringify(value).includes(answer)) {
    seen.add(path)
    yield [path, [...value, { type: 'novel', id: 'novel', text: PROSE }]]
  }
  for (const [key, inner] of Object.entries(value))
    for (const [place, changed] of withNewRecord(inner, answer, `${path}.${isList ? '*' : key}`, seen))
      yield [place, isList ? value.with(Number(key), changed) : { ...value, [key]: changed }]
}

function* changesOf(name: string, content: Buffer, answer: string): Generator<[string, Files[string]]> {
  if (content.toString('latin1', 0, 6) === 'SQLite') {
    const copy = join(testFolder(), 'copy.db')
    writeFileSync(copy, content)
    new Database(copy).exec(`CREATE TABLE novel (session_id TEXT, text TEXT); INSERT INTO novel VALUES ('s', '${PROSE}')`).close()
    return yield ['a table', readFileSync(copy)]
  }
  const text = content.toString()
  const whole = name.endsWith('.jsonl') ? undefined : attempt(() => JSON.parse(text))
  const lines = whole
    ? undefined
    : attempt(() =>
        text
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line)),
      )
  for (const [place, changed] of withNewRecord(whole ?? lines, answer, '', new Set()))
    yield [`a record in “${place}”`, lines ? jsonLines(...(changed as unknown[])) : JSON.stringify(changed)]
}

it('has a sample of every source', () => {
  const sampled = new Set(Object.keys(samples).map((name) => name.split(' ')[0]))
  expect(descriptors.map(({ source }) => source).filter((source) => !sampled.has(source))).toEqual(['vivim'])
})

it.each(Object.keys(samples))('shows or reports a record, a table or a file of an unknown kind in %s', async (name) => {
  const files = await samples[name]()
  const before = await read(files)
  const texts = before.messages.flatMap(({ role, parts }) =>
    role === 'assistant' ? parts.filter(({ type }) => type === 'text') : [],
  )
  const answer = /[\w .]{4,30}/.exec(texts.at(-1).text)[0]
  const changed: [string, Files][] = [['a file', { ...files, 'novel.data': PROSE }]]
  for (const [path, content] of Object.entries(files))
    for (const [what, bytes] of changesOf(path, Buffer.from(content), answer))
      changed.push([`${what} of ${path}`, { ...files, [path]: bytes }])
  const silent: string[] = []
  for (const [what, variant] of changed) {
    const { messages, findings } = await read(variant)
    if (findings <= before.findings && !JSON.stringify(messages.map(({ parts }) => parts)).includes('quillon')) silent.push(what)
  }
  // Qwen's list of messages is a copy of its history.
  expect(silent.filter((what) => !what.includes('.chat.messages'))).toEqual([])
})
