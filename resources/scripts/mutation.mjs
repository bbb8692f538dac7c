// @ts-check
// `npm run test:mutation`: Stryker changes a module in small ways, and lists the changes that the test file beside it does not notice.
import { existsSync, mkdtempDisposableSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { npm } from './install.mjs'
import { cache, fail, root, say } from './runtime.mjs'

/** The modules that decide who reads what. */
const guards = [
  'contract/scope.ts',
  'library/projects/scopes.ts',
  'social/sharing/rules/policy.ts',
  'social/sharing/within-scope.ts',
  'social/membership/send-gate.ts',
  'social/membership/list-state.ts',
  'social/membership/confirmations.ts',
  'base/records/merge.ts',
  'social/circles/merge.ts',
  'social/messages/merge.ts',
  'social/sharing/rules/merge-shares.ts',
  'base/source-rule.ts',
  'base/sources/record-copies.ts',
  'base/sources/sweep.ts',
].map((path) => `node-core/${path}`)

const version = '10.3.0'
/** Outside the lockfile, so that only those who run this command download the tool. */
const installFolder = join(cache, `stryker-${version}`)
const installed = (/** @type {string} */ name) => createRequire(join(installFolder, 'package.json')).resolve(name)

async function install() {
  // npm writes this file last.
  if (existsSync(join(installFolder, 'node_modules/.package-lock.json'))) return
  say(`Installing Stryker ${version} (once) …`)
  const packages = ['core', 'vitest-runner'].map((name) => `@stryker-mutator/${name}@${version}`)
  // Without its peer dependencies, Stryker finds the project's Vitest in a folder above.
  if ((await npm(['install', '--prefix', installFolder, '--legacy-peer-deps', ...packages])) !== 0)
    fail('Stryker could not be installed: see npm’s message above.')
}

const moduleOf = (/** @type {string} */ target) => target.replace(/:[\d:-]+$/, '')
const testOf = (/** @type {string} */ module) =>
  ['.test.ts', '.full.test.ts'].map((ending) => module.replace(/\.ts$/, '') + ending).find(existsSync)

/**
 * @param {string} module
 * @param {string[]} targets the module, or ranges of its lines
 * @returns {Promise<{ status: string }[]>} the mutants
 */
async function mutate(module, targets) {
  const { Stryker } = await import(pathToFileURL(installed('@stryker-mutator/core')).href)
  // Node does not run TypeScript below `node_modules`, so the mutated copy cannot be in the cache folder.
  using folder = mkdtempDisposableSync(join(tmpdir(), 'vivim-mutation-'))
  Object.assign(process.env, { VIVIM_MUTATION_TEST: testOf(module), NODE_COMPILE_CACHE: join(folder.path, 'compiled') })
  return await new Stryker({
    mutate: targets,
    ignorePatterns: ['**', '!package.json', '!node-core/**', '!tests/kit/**'],
    tempDirName: join(folder.path, 'copy'),
    disableTypeChecks: false,
    plugins: [installed('@stryker-mutator/vitest-runner')],
    testRunner: 'vitest',
    vitest: { configFile: join(import.meta.dirname, 'mutation-vitest.mjs'), related: false },
    concurrency: 1,
    // A mutant that times out counts as noticed, so a busy machine must not cause that.
    timeoutMS: 30_000,
    logLevel: 'warn',
    warnings: { slow: false },
    reporters: ['clear-text'],
    clearTextReporter: { logTests: false, reportTests: false, reportScoreTable: false },
  }).runMutationTest()
}

/**
 * @param {string[]} args modules, each with an optional range of lines
 * @returns {Promise<number>} the exit code: 1 if a mutant went unnoticed
 */
export async function testMutants(args) {
  process.chdir(root)
  const byModule = Map.groupBy(args.length > 0 ? args : guards, moduleOf)
  if (!byModule.keys().every((module) => module.startsWith('node-core/') && existsSync(module) && testOf(module))) {
    say('Usage: npm run test:mutation [-- FILE[:FIRST-LAST]…], where FILE is in node-core and has a test file beside it')
    return 2
  }
  await install()
  const rows = []
  for (const [module, targets] of byModule) {
    say(`Mutating ${targets.join(', ')} …`)
    const mutants = await mutate(module, targets)
    const count = (/** @type {string[]} */ ...statuses) => mutants.filter(({ status }) => statuses.includes(status)).length
    rows.push({
      module,
      'killed': count('Killed'),
      'hung or crashed': count('Timeout', 'RuntimeError'),
      'survived': count('Survived'),
      'not covered': count('NoCoverage'),
      'ignored': count('Ignored'),
    })
  }
  console.table(rows)
  return rows.some((row) => row.survived + row['not covered'] > 0) ? 1 : 0
}
