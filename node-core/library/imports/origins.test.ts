import { describe, expect, test } from 'vitest'
import type { Conversation, JsonObject, Message, Part } from '../../contract/content.ts'
import { MAX_FOLDERS, originsOf } from '../../contract/library/origins.ts'
import { recordOrigins } from './origins.ts'

const message = (extra: JsonObject, ...parts: Part[]): Message => ({ id: 'm', parent: null, role: 'assistant', parts, extra })
const call = (input: JsonObject): Part => ({ type: 'tool-call', name: 'shell', input })
function origins(fields: Partial<Conversation>) {
  const conversation: Conversation = {
    source: 'claude-code',
    key: 'own',
    project: { id: '/home/pat/a' },
    messages: [],
    ...fields,
  }
  recordOrigins(conversation)
  return originsOf(conversation.extra)
}

describe('the folders of a session', () => {
  test.each([
    ['a changed working folder', message({ cwd: '/home/pat/b' })],
    ['/cd', message({ lines: [{ type: 'relocated', relocatedCwd: '/home/pat/b' }] })],
    ['a turn of Codex', message({ lines: [{ type: 'turn_context', payload: { cwd: '/home/pat/b' } }] })],
    ['a result', message({}, { type: 'tool-result', text: '', raw: { cwd: '/home/pat/b' } })],
    ['the folder of a command', message({}, call({ cmd: 'ls', workdir: '/home/pat/b' }))],
    ['cd with a relative path', message({}, call({ command: ['bash', '-lc', 'true && cd ../b && ls'] }))],
    ['git -C, which moves no later command', message({}, call({ command: 'git -C ../b diff && git -C ../b log; cd .' }))],
    ['npm --prefix', message({}, call({ command: 'grep -C 3 x y && npm --prefix="../b" test' }))],
    ['cd from the home folder', message({}, call({ command: 'cd ~/b; cd $X; cd -; cd /home/pat/a' }))],
  ])('include %s', (_, one) => {
    expect(origins({ messages: [one] })).toMatchObject({ folders: ['/home/pat/b'], hasMoreFolders: false, originals: [] })
  })

  test('are cut when there are too many', () => {
    const found = origins({ messages: Array.from({ length: 1000 }, (_, at) => message({ cwd: `/work/${at}` })) })
    expect([found.folders.length, found.hasMoreFolders]).toEqual([MAX_FOLDERS + 1, true])
  })
})

const uuid = '11111111-2222-4333-8444-555555555555'
test.each<[string, Partial<Conversation>, object]>([
  ['a fork of Claude Code', { messages: [message({ forkedFrom: { sessionId: uuid } })] }, { source: 'claude-code', key: uuid }],
  ['a fork of Codex', { source: 'codex', extra: { forked_from_id: uuid } }, { source: 'codex', key: uuid }],
  ['a fork of pi', { source: 'pi', extra: { session: { parentSession: `/s/1_${uuid}.jsonl` } } }, { source: 'pi', key: uuid }],
  ['a continuation', { extra: { continuedFrom: 'id' } }, { conversation: 'id' }],
  [
    'a copy by Codex',
    { source: 'codex', extra: { lines: [{ payload: { turn_id: 'external-import-turn-1' } }] } },
    { source: 'claude-code' },
  ],
])('%s names its original', (_, fields, original) => {
  expect(origins(fields).originals).toEqual([original])
})
