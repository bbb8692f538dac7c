// @ts-check
// `npm run verify [-- BASE]`: the checks, and the tests that the changes since BASE affect.
import { execFileSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { groupsTouchedBy } from '../../tests/kit/suites.ts'
import { ensureBuilt } from './build.mjs'
import { check } from './check.mjs'
import { root, say } from './runtime.mjs'
import { test } from './test.mjs'

const git = (/** @type {string[]} */ ...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim().split('\n')

/**
 * Runs the tests of the quick and the full suite that import a changed file, and those that lie beside a changed file of the same
 * name. After a change to the node's source it runs the whole full suite, because Vitest sees no import of the node in the tests of
 * the built program or in `tests/dom`.
 * It names the release suite's groups that the changes touch, but does not run them.
 * @param {string[]} args
 * @returns {Promise<number>} the exit code
 */
export async function verify([base = 'main']) {
  const [since = ''] = git('merge-base', 'HEAD', base)
  const changed = [...git('diff', '--name-only', since), ...git('ls-files', '--others', '--exclude-standard')]
  const ownTests = changed
    .filter((path) => /\.tsx?$/.test(path))
    .flatMap((path) => globSync(path.replace(/(\.test)?(\.tsx?)$/, '{,.full}.test$2'), { cwd: root }))
  await ensureBuilt()
  const affected = [`--changed=${since}`, '--passWithNoTests']
  const changesNode = changed.some((path) => path.startsWith('node-core/') && !/\.test\.tsx?$/.test(path))
  const codes = [
    await check(),
    await test(affected, { suite: 'quick' }),
    await test(changesNode ? [] : affected, { suite: 'full' }),
  ]
  if (ownTests.length > 0) codes.push(await test(['--passWithNoTests', ...ownTests], { environment: { VIVIM_SUITE: 'full' } }))
  const passed = codes.every((code) => code === 0)
  say(passed ? 'The checks and the affected tests passed.' : 'A check or a test failed: see above.')
  const groups = groupsTouchedBy(changed)
  if (groups.length > 0) say(`These changes touch the release suite. Run: npm run test:release -- ${groups.join(' ')}`)
  return passed ? 0 : 1
}
