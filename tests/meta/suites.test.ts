import { expect, it } from 'vitest'
import { releaseGroups } from '../kit/release-groups.ts'
import { sampled, sized } from '../kit/soak.ts'
import { groupsTouchedBy, kept, slow, suiteOf, testFiles, variants } from '../kit/suites.ts'

const filesOf = (suite?: string, groups?: string[]): string[] => Object.values(testFiles(suite, groups)).flat()
const pathOf = (name: string) => `tests/${name}.test.ts`

it('every test file belongs to exactly one of the “quick”, “full”, “release” and “soak” test suites', () => {
  expect(filesOf('quick')).toContain('tests/meta/suites.test.ts')
  expect(['quick', 'full', 'release', 'soak'].flatMap((suite) => filesOf(suite)).sort()).toEqual([...new Set(filesOf())].sort())
})

it('every file of the release suite belongs to exactly one of its groups', () => {
  const byGroup = Object.keys(releaseGroups).map((group) => filesOf('release', [group]))
  expect(byGroup).not.toContainEqual([])
  expect(byGroup.flat().sort()).toEqual(filesOf('release').sort())
})

it('assigns a test file to a suite by its folder', () => {
  for (const folder of ['node-core/new', 'tests/social', 'tests/compat']) expect(suiteOf(`${folder}/a.test.ts`)).toBe('quick')
  for (const folder of ['tests/dom', 'tests/security', 'tests/new']) expect(suiteOf(`${folder}/a.test.ts`)).toBe('full')
})

it('moves a network test to the release suite only if it drives an outside program', () => {
  expect(['network/by-mailbox', 'network/nat'].map(pathOf).map(suiteOf)).toEqual(['full', 'release'])
})

it('the full suite runs every file that it keeps from the release suite', () => {
  expect(filesOf('full')).toEqual(expect.arrayContaining(kept.map(pathOf)))
})

it.for([
  ['main/main.ts', ['desktop']],
  ['node-core/social/delta-chat/send.ts', ['releases', 'delta-chat']],
  ['tests/system/redis.test.ts', ['cluster']],
  ['main/updates/restart.test.ts', []],
  ['README.md', []],
])('a change to %s touches the release suite’s groups %j', ([path, groups]) => {
  expect(groupsTouchedBy([path])).toEqual(groups)
})

it('the full suite runs every file that is listed as too slow for the quick suite', () => {
  expect(filesOf('full')).toEqual(expect.arrayContaining([...slow]))
})

it('the full or the release suite keeps a test of the same kind for each variant that only the soak suite runs', () => {
  expect(filesOf('soak').sort()).toEqual(Object.keys(variants).map(pathOf).sort())
  expect([...filesOf('full'), ...filesOf('release')]).toEqual(expect.arrayContaining(Object.values(variants).map(pathOf)))
})

it('sampled() picks the same items from a list on every call, in their original order', () => {
  const items = Array.from({ length: 50 }, (_, index) => index)
  const chosen = sampled(items, 5)
  expect(chosen).toHaveLength(sized(5, 50))
  expect(sampled(items, 5)).toEqual(chosen.toSorted((a, b) => a - b))
})
