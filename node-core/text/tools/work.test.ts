import { expect, it } from 'vitest'
import { findWork, splitWorkQuery } from './work.ts'

const call = (name: string, data: unknown, text = '', error = false) => [
  { kind: 'tool-call', name, data, text: '' },
  { kind: 'tool-result', text, error },
]
const found = (units: ReturnType<typeof call>, query: string) =>
  splitWorkQuery(query).conditions.map((one) => findWork(units, one)?.text)[0]

it('takes conditions out of a query, and leaves addresses and other words', () => {
  expect(splitWorkQuery('tides FILE:"my app\\a.ts" commit:ABC1234 commit:soon file:///etc')).toEqual({
    conditions: [
      { kind: 'file', value: 'my app/a.ts' },
      { kind: 'commit', value: 'abc1234' },
    ],
    rest: 'tides   commit:soon file:///etc',
  })
})

it('finds a file that was changed, but not one that was read, has a longer name or failed to change', () => {
  const input = { file_path: '/work/src/tide.ts', old_string: 'a', new_string: 'b' }
  expect(found(call('Edit', input), 'file:src/tide.ts')).toBe('/work/src/tide.ts')
  expect(found(call('apply_patch', '*** Begin Patch\n*** Update File: src/tide.ts\n-a\n+b'), 'file:/work/src/tide.ts')).toBe(
    'src/tide.ts',
  )
  expect(found(call('Edit', input), 'file:ide.ts')).toBeUndefined()
  expect(found(call('Read', input), 'file:tide.ts')).toBeUndefined()
  expect(found(call('Edit', input, 'No match', true), 'file:tide.ts')).toBeUndefined()
})

it('finds a commit by its short or full hash where it was made, but not where it was listed', () => {
  const line = '[main (root-commit) 1a2b3c4] Fix tides'
  const [commit, full] = [{ command: 'git add -A && git -c user.name=A commit -m "Fix tides"' }, `1a2b3c4${'0'.repeat(33)}`]
  expect(found(call('Bash', commit, `${line}\n 1 file changed`), `commit:${full}`)).toBe(line)
  expect(found(call('shell', commit, JSON.stringify({ output: `${line}\n 1 file` })), 'commit:1a2b3c4')).toBe(line)
  expect(found(call('Bash', { command: 'git commit -qm Fix && git rev-parse HEAD' }, full), 'commit:1a2b3c4')).toBe(full)
  expect(found(call('Bash', { command: 'git log --oneline' }, '1a2b3c4 Fix tides'), 'commit:1a2b3c4')).toBeUndefined()
  expect(found(call('Bash', commit, line), 'commit:1a2b3c5')).toBeUndefined()
})
