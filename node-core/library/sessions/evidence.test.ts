/** A summary claims only what the steps show. */
import { describe, expect, it } from 'vitest'
import type { Part } from '../../contract/content.ts'
import type { MessageId } from '../../contract/ids.ts'
import { commitsIn } from '../../text/tools/work.ts'
import { repeats, resultOf, signatureOf } from './runs.ts'
import { summarize } from './summary.ts'
import { readTurn } from './turn.ts'

const signature = (command: string) => signatureOf(command, undefined)

describe('a later run', () => {
  it.each([
    ['npx tsc --noEmit', 'npm run typecheck'],
    ['go build ./...', 'go test ./...'],
    ['pytest tests/test_a.py::test_b', 'pytest -q tests'],
    ['python3 -m fares 2', 'python3 -m fares 2 | tail'],
  ])('shows the error of “%s” if it is “%s”', (failed, later) =>
    expect(repeats(signature(later), signature(failed), '')).toBe(true),
  )

  it.each([
    ['npx tsc --noEmit', 'npx vitest run'],
    ['npx tsc --noEmit', 'npx vite build'],
    ['pytest', 'npm test'],
    ['npm test --grep "Fares|Piers"', 'npm test --grep "Fares"'],
    ['go test ./fares', 'go test ./piers'],
    ['pytest', 'pytest -k other'],
    ['cd web && npm test', 'cd api && npm test'],
    ['python3 - <<EOF\nrate\nEOF', 'python3 - <<EOF\n1\nEOF'],
  ])('does not show the error of %j if it is %j', (failed, later) =>
    expect(repeats(signature(later), signature(failed), '')).toBe(false),
  )
})

it.each([
  ['done', 'error: reader offline\n 31 pass\n 0 fail', 'passed'],
  ['done', ' 30 pass\n 1 fail', 'failed'],
  ['failed', ' 31 pass\n 0 fail', 'failed'],
  ['failed', "error: unknown option '--all'", undefined],
  ['unknown', 'Starting', undefined],
] as const)('judges a check in the state %s with the output %j', (state, output, result) =>
  expect(resultOf(signature('bun test | tail'), { state, output })).toBe(result),
)

it.each([
  ['git commit -am "Fix fares"', 'ok 3f9a1c2', ['3f9a1c2 Fix fares']],
  ['git commit -qm "Fix fares"', '', [' Fix fares']],
  ["git commit -q -F - <<'EOF'\nFix fares\nEOF\ngit log --oneline", '3f9a1c2 Fix fares', ['3f9a1c2 Fix fares']],
  ['git commit -qm "Fix fares" || true', '', []],
  ['git commit -qm "Fix fares"; git log --oneline', '1111111 Start', []],
  ['git commit --dry-run -m "Fix fares"', '', []],
  ['grep -A1 "git commit -m x" log.txt', '[main 3f9a1c2] x', []],
  ['echo git commit -m x', 'git commit -m x', []],
  ['cat > a.sh <<EOF\ngit commit -m x\nEOF', '', []],
])('finds the commits of %j with the output %j', (command, output, commits) => {
  const found = commitsIn({ step: { kind: 'shell', command }, state: 'done', output })
  expect(found.map(({ hash, subject }) => `${hash} ${subject}`)).toEqual(commits)
})

it('takes the outcome from the answer after a question', async () => {
  const said = (key: string, part: Part) => ({ id: key as MessageId, key, role: 'assistant' as const, parts: [part] })
  const edit = said('a', { type: 'tool-call', name: 'Write', input: { path: 'a.py', content: 'x' } })
  const asking = await readTurn([edit, said('a-question-0', { type: 'text', text: '- Move refunds to a nightly job' })])
  const closing = await readTurn([said('b', { type: 'text', text: 'Short trips cost the minimum fare.' })])
  expect(summarize([asking, closing], undefined).outcome).toEqual(['Short trips cost the minimum fare.'])
})
