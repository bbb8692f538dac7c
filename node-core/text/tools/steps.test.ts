import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { replacementLines, totalChanges } from './changes.ts'
import { changesIn, failedCommands, pairResults, stepOf, tallyOf } from './steps.ts'

const call = (name: string, data: unknown, id?: string) => ({ kind: 'tool-call', text: '', name, data, call: id })
const result = (text: string, id?: string, error = false) => ({ kind: 'tool-result', text, call: id, error })
const patch = '*** Begin Patch\n*** Update File: a.ts\n@@\n keep\n-old\n+new\n*** End Patch'
const [before, after] = ['keep\nold', 'keep\nnew']

it.each([
  ['Claude Code', 'Edit', { file_path: 'a.ts', old_string: before, new_string: after }],
  ['Claude Code', 'MultiEdit', { file_path: 'a.ts', edits: [{ old_string: before, new_string: after }] }],
  ['Codex', 'apply_patch', patch],
  ['Codex', 'shell', { command: ['apply_patch', patch] }],
  ['Codex', 'exec_command', { cmd: `apply_patch <<'EOF'\n${patch}\nEOF` }],
  ['Gemini CLI', 'replace', { file_path: 'a.ts', old_string: before, new_string: after }],
  ['opencode', 'edit', { filePath: 'a.ts', oldString: before, newString: after }],
  ['opencode', 'patch', { patchText: '--- a/a.ts\n+++ b/a.ts\n@@ -1,2 +1,2 @@\n keep\n-old\n+new\n' }],
  ['Cursor', 'StrReplace', { path: 'a.ts', old_string: before, new_string: after }],
])(
  'turns a file edit by the agent %s with the tool %s into a diff, whether its input is an object or JSON text',
  (_agent, name, data) => {
    for (const unit of [call(name, data), { kind: 'tool-call', name, text: JSON.stringify(data, null, 2) }])
      expect(stepOf(unit)).toMatchObject({ kind: 'edit', changes: [{ path: 'a.ts', lines: [' keep', '-old', '+new'] }] })
  },
)

it.each([
  ['Write', { path: 'a.py', contents: 'x = 1' }, { kind: 'edit', changes: [{ written: 'x = 1' }] }],
  ['shell', { command: ['bash', '-lc', 'ls -l'] }, { kind: 'shell', command: 'ls -l' }],
  ['local_shell', { command: ['echo', 'a b'] }, { kind: 'shell', command: "echo 'a b'" }],
  ['run_shell_command', { command: 'ls' }, { kind: 'shell', command: 'ls' }],
  ['update_plan', { plan: [{ step: 'A', status: 'completed' }] }, { kind: 'plan', items: [{ text: 'A', state: 'done' }] }],
  ['TodoWrite', { todos: [{ content: 'A', status: 'in_progress' }] }, { kind: 'plan', items: [{ text: 'A', state: 'active' }] }],
  ['Task', { description: 'Look', prompt: 'Find it' }, { kind: 'agent', task: 'Look', prompt: 'Find it' }],
  ['Edit', { file_path: 7 }, { kind: 'other' }],
  ['mcp__db__query', { sql: 'select 1' }, { kind: 'other' }],
])('classifies a call to the tool “%s” as a file edit, shell command, plan, subagent task or other', (name, data, step) =>
  expect(stepOf(call(name, data))).toMatchObject(step),
)

it('never throws when it formats a tool call, for any tool and input', async () => {
  const names = fc.constantFrom('Edit', 'apply_patch', 'shell', 'Read', 'TodoWrite', 'Task', 'Delete')
  const input = fc.dictionary(fc.constantFrom('path', 'edits', 'command', 'todos', 'paths', 'patch', 'prompt'), fc.jsonValue())
  await fc.assert(
    fc.property(names, fc.oneof(input, fc.jsonValue()), (name, data) => void expect(stepOf(call(name, data)).kind).toBeTruthy()),
  )
})

it('pairs each tool result with its tool call by call id, or by order when there are no ids', () => {
  const [a, b, c, d] = [call('Read', {}, 'a'), call('Read', {}, 'b'), call('Read', {}), call('Read', {})]
  const pairs = pairResults([a, b, result('B', 'b'), result('A', 'a'), c, d, result('C'), result('D')])
  expect([a, b, c, d].map((one) => pairs.get(one)?.text)).toEqual(['A', 'B', 'C', 'D'])
})

it('counts a file that an agent edited twice as one changed file, and does not count a file whose edit failed', () => {
  const edit = (path: string, id: string) => call('Edit', { path, old_string: before, new_string: after }, id)
  const shell = ['cd app && npm test', 'cat pytest.ini'].map((command) => call('Bash', { command }))
  const units = [edit('a', '1'), edit('a', '2'), edit('b', '3'), result('No match', '3', true), ...shell]
  expect(totalChanges(changesIn(units))).toEqual([{ path: 'a', added: 2, removed: 2 }])
  expect(tallyOf(units)).toMatchObject({ edited: 1, tests: 1, commands: 1, others: 1 })
})

it('shows all old lines and all new lines when a file edit replaces 2,000 lines with 2,000 different ones', () => {
  const lines = (prefix: string) => Array.from({ length: 2000 }, (_, n) => prefix + n).join('\n')
  expect(replacementLines(lines('a'), lines('b'))).toHaveLength(4000)
})

describe('failedCommands', () => {
  it.each([
    [{ text: 'No such file', error: true }, ['make']],
    [{ text: 'Chunk ID: 1\nWall time: 0.1 seconds\nProcess exited with code 2\nOutput:\n' }, ['make']],
    [{ text: 'Exit code: 1\nWall time: 0 seconds\nOutput:\n' }, ['make']],
    [{ text: 'Exit code: 0\nWall time: 0 seconds\nOutput:\nExit code: 1' }, []],
    [{ text: 'Done' }, []],
  ])('reads the result %j', (result, failed) => {
    const call = { kind: 'tool-call', name: 'exec_command', text: '', data: { cmd: 'make' } }
    expect(failedCommands([call, { kind: 'tool-result', ...result }])).toEqual(failed)
  })
})
