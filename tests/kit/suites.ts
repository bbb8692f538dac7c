/** Assigns each test file to one suite, and decides whether it needs its own process. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ReleaseGroup, releaseGroups } from './release-groups.ts'

const root = join(import.meta.dirname, '../..')

type Suite = 'quick' | 'full' | 'release' | 'soak'

const groups = Object.keys(releaseGroups) as ReleaseGroup[]
const groupOf = (file: string): ReleaseGroup | undefined =>
  groups.find((group) => releaseGroups[group].tests.test(file.replace(/^tests\//, '')))

/** A name such as `sync.full.test.ts` states the suite. Otherwise the folder decides. */
export function suiteOf(file: string): Suite {
  const named = /\.(quick|full|soak)\.test\.tsx?$/.exec(file)?.[1] as Suite | undefined
  if (named) return named
  if (!file.startsWith('tests/') || file.startsWith('tests/meta/')) return 'quick'
  return groupOf(file) ? 'release' : 'full'
}

/** Tests that start few other programs. */
const light = (file: string): boolean => !file.startsWith('tests/') || /^tests\/(social|compat|meta)\//.test(file)

/** Source text of a test that may change state for the whole process. */
const globalChange =
  /\bvi\.(mock|doMock|stub|useFakeTimers|setSystemTime)|fake-indexeddb|globalThis|process\.(chdir|umask|env\S* (\?\?)?= )|(delete |assign\()process\.env|needs a process of its own/

/** Source text of a test that mocks a module or runs the UI's code. */
const mayNeedVite = /\bvi\.(mock|doMock)|\/renderer\/|fake-indexeddb/

/** Source text of a test that needs a browser or another program. */
const heavyImport = /requires\.ts|phone-friends\.ts|kit\/browser|\/(renderer|main)\/|process-node\.ts|machine\.ts/

/** The Vitest project that runs a file. See `vitest.config.ts`. */
function projectOf(file: string): 'unit' | 'ui' | 'dom' | 'programs' | 'isolated' | 'node' {
  if (file.startsWith('tests/dom/')) return 'dom'
  const text = readFileSync(join(root, file), 'utf8')
  // Only Vite can load the translations and the sample library.
  if (!light(file) && /renderer\/messages|resources\/sample\/index/.test(text)) return 'node'
  if (globalChange.test(text)) return /^tests\/(?!meta\/)/.test(file) && !mayNeedVite.test(text) ? 'isolated' : 'node'
  const isInProcess = light(file) || (/^tests\/(security|network)\//.test(file) && !heavyImport.test(text))
  if (!isInProcess) return 'programs'
  return /^(renderer|tests\/meta)\//.test(file) ? 'ui' : 'unit'
}

const allFiles = globSync('{node-core,main,preload,renderer,tests}/**/*.test.{ts,tsx}', { cwd: root }).map((file) =>
  file.replaceAll('\\', '/'),
)

/** The files of the suites in a list with commas, or of all suites, by project. `only` selects groups of the release suite. */
export function testFiles(suite?: string, only?: readonly string[]): Record<ReturnType<typeof projectOf>, string[]> {
  const files = allFiles
    .filter((file) => !suite || suite.split(',').includes(suiteOf(file)))
    .filter((file) => !only || only.includes(groupOf(file) ?? ''))
  return { unit: [], ui: [], dom: [], programs: [], isolated: [], node: [], ...Object.groupBy(files, projectOf) }
}

/** The release suite's groups that hold one of these paths as a test, or that test it. */
export function groupsTouchedBy(paths: readonly string[]): ReleaseGroup[] {
  const isTest = (path: string): boolean => /\.test\.tsx?$/.test(path)
  return groups.filter((group) => {
    const tests = Object.values(testFiles('release', [group])).flat()
    return paths.some((path) => (isTest(path) ? tests.includes(path) : releaseGroups[group].sources.test(path)))
  })
}
