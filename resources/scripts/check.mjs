// @ts-check
// `npm run check`: format and lint, types of each environment, import layers, dead code, and the meta tests. Every
// step runs, even if another fails.
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { cache, root, runNode, say } from './runtime.mjs'

const bin = (/** @type {string} */ path) => join(root, 'node_modules', path)
const steps = {
  'format and lint (biome)': [bin('@biomejs/biome/bin/biome'), 'check', '--error-on-warnings', '.'],
  // The native compiler is several times faster. The other tools need the JavaScript API of the package `typescript`.
  'types (tsc)': [bin('typescript-native/bin/tsc'), '--build'],
  'import layers (dependency-cruiser)': [
    bin('dependency-cruiser/bin/dependency-cruiser.mjs'),
    ...['--config', '.dependency-cruiser.mjs', '--output-type', 'err', 'node-core', 'main', 'preload', 'renderer', 'tests'],
  ],
  'dead code and unused dependencies (knip)': [bin('knip/bin/knip.js')],
  'packages of the desktop app (dist:check)': [join(root, 'resources/scripts/run.mjs'), 'dist:check'],
  'rules of the code (tests/meta)': [
    bin('vitest/vitest.mjs'),
    'run',
    '--project',
    'node',
    '--project',
    'ui',
    'meta/ambient',
    'meta/design-tokens',
    'meta/message-types',
    'meta/workflows',
  ],
}

/** @returns {Promise<number>} the exit code: 1 when any step failed */
export async function check() {
  mkdirSync(cache, { recursive: true })
  /** @type {string[]} */
  const failed = []
  // Two workers take steps from one iterator. Each step's output is printed when it ends.
  const queue = Object.entries(steps).values()
  const work = async (/** @type {number} */ worker) => {
    const log = join(cache, `check-${process.pid}-${worker}.log`)
    for (const [name, args] of queue) {
      const output = openSync(log, 'w')
      if ((await runNode(args, { stdio: ['ignore', output, output] })) !== 0) failed.push(name)
      closeSync(output)
      say(`\n— ${name}\n${readFileSync(log, 'utf8').trimEnd()}`)
      rmSync(log)
    }
  }
  await Promise.all([1, 2].map(work))
  say(failed.length ? `\nCheck failed: ${failed.join('; ')}.` : '\nCheck passed.')
  return failed.length ? 1 : 0
}
