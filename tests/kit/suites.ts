/** Assigns each test file to one suite, and decides whether it needs its own process. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ReleaseGroup, releaseGroups } from './release-groups.ts'

const root = join(import.meta.dirname, '../..')

/** The browser tests of the quick suite. */
const journeys: readonly string[] = ['tests/e2e/social-journey.test.ts', 'tests/e2e/first-page.test.ts']

/** Tests that start few other programs. They are in the quick suite unless they are {@link slow}. */
const light = (file: string): boolean => !file.startsWith('tests/') || /^tests\/(social|compat|meta)\//.test(file)

/** Files that their folder would put in the quick suite, but that take too long for it. The full suite runs them. */
export const slow: readonly string[] = [
  'node-core/account/backup/increments.test.ts',
  'node-core/account/sync/fill.test.ts',
  'node-core/library/conversations/projection/arrival.test.ts',
  'node-core/library/conversations/projection/history.test.ts',
  'node-core/library/export/archive.test.ts',
  'node-core/library/imports/intake/gemini-windows.test.ts',
  'node-core/library/imports/intake/intake.test.ts',
  'node-core/library/imports/intake/later-exports.test.ts',
  'tests/compat/computers.test.ts',
  'tests/compat/delta-chat.test.ts',
  'tests/compat/mail.test.ts',
  'tests/compat/phone.test.ts',
  'tests/compat/projects.test.ts',
  'tests/compat/recall.test.ts',
  'tests/compat/releases.test.ts',
  'tests/compat/social.test.ts',
  'tests/social/capture.test.ts',
  'tests/social/chat-everyday.test.ts',
  'tests/social/chat-repair.test.ts',
  'tests/social/chat-restore.test.ts',
  'tests/social/demo.test.ts',
  'tests/social/federation-taking-back.test.ts',
  'tests/social/feed-cache.test.ts',
  'tests/social/late-member.test.ts',
  'tests/social/meaning.test.ts',
  'tests/social/post-states.test.ts',
  'tests/social/projects.test.ts',
  'tests/social/quota.test.ts',
  'tests/social/phone-library.test.ts',
  'tests/social/phone-offline.test.ts',
  'tests/social/recipient-crash.test.ts',
  'tests/social/restored-audience.test.ts',
  'tests/social/send-gate.test.ts',
  'tests/social/share-updates.test.ts',
  'tests/social/summary.test.ts',
]

/** Slow variants that only the soak suite runs, each with the test of the same kind that the full or the release suite keeps. */
export const variants: Readonly<Record<string, string>> = {
  'desktop/calls': 'network/calls',
  'desktop/first-phone': 'e2e/local-network',
  'desktop/handed-over': 'desktop/windows',
  'desktop/kills': 'e2e/kill-and-resume',
  'desktop/network': 'e2e/local-network',
  'desktop/second-node': 'e2e/other-nodes',
  'desktop/self-test': 'package/headless',
  'desktop/tray': 'desktop/life',
  'desktop/unseen': 'desktop/keys',
  'e2e/app-alone': 'desktop/alone',
  'e2e/deferred': 'e2e/reader',
  'e2e/forked-phone': 'e2e/forks',
  'e2e/notes-at-two-nodes': 'e2e/notes-together',
  'e2e/one-identity': 'e2e/two-nodes',
  'e2e/own-authority': 'e2e/other-nodes',
  'e2e/page-whole-path': 'e2e/whole-path',
  'e2e/phone-turns': 'e2e/phone',
  'e2e/reader-keys': 'e2e/reader',
  'e2e/revoked-node': 'e2e/devices',
  'e2e/succeeded': 'e2e/recovery',
  'e2e/tabs': 'e2e/import',
  'e2e/uploads': 'e2e/import',
  'electron/launch-electron': 'electron/stand-in',
  'network/delta-chat-homes': 'network/delta-chat-browser',
  'network/home-to-home': 'network/mail-homes',
  'network/mail-actions': 'network/mail',
  'network/overlays': 'network/tor-routing',
  'network/phone-webtransport': 'e2e/phone-transports',
  'network/web-address': 'network/tunnel',
  'network/hosted-homes': 'cluster/operating',
  'system/image': 'package/headless',
  'system/patroni': 'system/cluster-servers',
}

/** Files that drive outside programs, and that the full suite keeps from the release suite. */
export const kept: readonly string[] = [
  // One exchange with each release as a peer.
  'network/released-peer',
  // One journey for each area.
  'cluster/journeys',
  'desktop/start',
  'e2e/first-run',
  'e2e/messages',
  'e2e/notes',
  'e2e/pairing',
  'e2e/redaction',
  'e2e/search-model',
  'e2e/sharing',
  'e2e/tokens-and-mcp',
  'e2e/whole-path',
  'network/calls',
  'network/peer-sync',
  'package/headless',
  'system/examples',
  'system/recall',
  'system/upgrade',
  // The tests of promises and defences, which `tests/meta/promises.test.ts` names.
  'e2e/cli',
  'e2e/local-network',
  'e2e/private-journey',
  'e2e/share-commands',
  'network/delta-chat-audience',
  'network/delta-chat-own-phone',
  'network/edge',
  'network/http3',
  'network/invite-browsers',
  'network/mail',
  'network/mail-pairing',
  'network/readme-commands',
  'network/revoked-computer',
  'network/snac',
  'network/two-computer-homes',
  'network/two-computers',
]

const nameOf = (file: string): string => file.slice('tests/'.length, -'.test.ts'.length)
const groups = Object.keys(releaseGroups) as ReleaseGroup[]
const groupOf = (file: string): ReleaseGroup | undefined => groups.find((group) => releaseGroups[group].tests.test(nameOf(file)))

export function suiteOf(file: string): 'quick' | 'full' | 'release' | 'soak' {
  if (slow.includes(file)) return 'full'
  if (light(file) || journeys.includes(file)) return 'quick'
  if (Object.hasOwn(variants, nameOf(file))) return 'soak'
  return groupOf(file) && !kept.includes(nameOf(file)) && projectOf(file) !== 'unit' ? 'release' : 'full'
}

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

/** The files of a suite, or of all suites if none is given, by project. `only` selects groups of the release suite. */
export function testFiles(suite?: string, only?: readonly string[]): Record<ReturnType<typeof projectOf>, string[]> {
  const files = allFiles
    .filter((file) => !suite || suiteOf(file) === suite)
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
