// @ts-check
// Runs a test suite, lists its times and its skipped tests, and prints the counts on the last line.
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { cache, root, runNode } from './runtime.mjs'
import { describeTimes } from './test-times.mjs'

/** @typedef {import('../../tests/kit/counts-reporter.ts').Counts} Counts */

/** Tests that drive a browser or a program of the system, whose own time limits can expire on a busy machine. */
const retryable = [
  /^tests\/(e2e|desktop|system)\//,
  // Chromium gives up on ICE and QUIC handshakes after a fixed time.
  /^tests\/network\/\w+\/(calls|http3|phone-webtransport)\./,
  // These journeys drive Chromium through every step, like those in e2e.
  /^tests\/network\/\w+\/(home-to-home|invite-browsers|mail-homes|web-address)\./,
]
/** If more files fail than this, none is retried. */
const maxRetriedFiles = 3
const maxListedFailures = 20

/**
 * @param {string[]} args passed to vitest; a file filter among them selects from the suite, or from all if that is the quick one
 * @param {{ suite?: 'quick' | 'full' | 'quick,full' | 'release', projects?: string[], environment?: Record<string, string> }} [options]
 * @returns {Promise<number>} the exit code
 */
export async function test(args, { suite, projects = ['unit', 'ui', 'dom', 'programs', 'isolated', 'node'], environment } = {}) {
  mkdirSync(cache, { recursive: true })
  const chosen = projects.flatMap((project) => ['--project', project])
  const variables = {
    VIVIM_BUILT: '1',
    VIVIM_SUITE: suite === 'quick' && hasFileFilter(args) ? '' : (suite ?? ''),
    ...environment,
  }
  const first = await run([...chosen, ...args], variables)
  const ci = process.env['CI'] === 'true'
  const again = ci ? filesToRetry(first.counts) : []
  const second = again.length > 0 ? await run([...chosen, '--maxWorkers=1', ...again], variables) : undefined
  const recovered = second?.code === 0 && second.counts.failed === 0
  const { counts } = first
  for (const line of describeTimes(counts.seconds)) console.log(line)
  for (const [reason, number] of Object.entries(counts.reasons)) {
    console.log(`Skipped: ${number} ${number === 1 ? 'test' : 'tests'}: ${reason}`)
  }
  const incomplete = ci && process.platform === 'linux' && counts.skipped > counts.excused
  if (incomplete) console.log('This run failed: with CI=true, a test that could run must not be skipped.')
  for (const line of counts.details.slice(0, maxListedFailures))
    console.log(`${recovered ? 'Failed, and passed when its file was run again alone' : 'Failed'}: ${line}`)
  const failed = recovered ? 0 : counts.failed
  console.log(`${counts.passed + counts.failed - failed} passed, ${failed} failed, ${counts.skipped} skipped`)
  const code = recovered ? 0 : first.code
  return code !== 0 ? code : failed > 0 || incomplete ? 1 : 0
}

/**
 * Whether an argument selects files, as opposed to being an option or an option's value.
 * @param {string[]} args
 */
function hasFileFilter(args) {
  return args.some((arg, index) => !arg.startsWith('-') && (/[/\\]|\.test/.test(arg) || !/^-[^=]*$/.test(args[index - 1] ?? '')))
}

/**
 * The failed files, if they are few and all are retryable. They are run once more, one at a time.
 * @param {Counts} counts
 */
function filesToRetry({ failures, unhandled }) {
  const files = Object.keys(failures)
  return unhandled === 0 &&
    files.length <= maxRetriedFiles &&
    files.every((file) => retryable.some((pattern) => pattern.test(file)))
    ? files
    : []
}

/**
 * @param {string[]} args
 * @param {Record<string, string>} variables
 * @returns {Promise<{ code: number, counts: Counts }>}
 */
async function run(args, variables) {
  const path = join(cache, `counts-${process.pid}.json`)
  const vitest = join(root, 'node_modules/vitest/vitest.mjs')
  const code = await runNode([vitest, 'run', ...args], { more: { ...variables, VIVIM_TEST_COUNTS: path } })
  const counts = read(path)
  rmSync(path, { force: true })
  return { code, counts }
}

/**
 * A run that ended before it could count has failed.
 * @param {string} path
 * @returns {Counts}
 */
function read(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'))
  } catch {
    return { passed: 0, failed: 1, skipped: 0, excused: 0, reasons: {}, failures: {}, details: [], unhandled: 1, seconds: {} }
  }
}
