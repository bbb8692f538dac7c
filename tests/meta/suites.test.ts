import { expect, it } from 'vitest'
import { sampled, sized } from '../kit/soak.ts'
import { slow, suiteOf, testFiles, variants } from '../kit/suites.ts'

const filesOf = (suite?: string): string[] => Object.values(testFiles(suite)).flat()

it('every test file belongs to exactly one of the “quick”, “full” and “soak” test suites', () => {
  expect(filesOf('quick')).toContain('tests/meta/suites.test.ts')
  expect([...filesOf('quick'), ...filesOf('full'), ...filesOf('soak')].sort()).toEqual([...new Set(filesOf())].sort())
})

it('assigns a test file to the quick or the full suite by its folder', () => {
  for (const folder of ['node-core/new', 'tests/social', 'tests/compat']) expect(suiteOf(`${folder}/a.test.ts`)).toBe('quick')
  for (const folder of ['tests/e2e', 'tests/network', 'tests/new']) expect(suiteOf(`${folder}/a.test.ts`)).toBe('full')
})

it('the full suite runs every file that is listed as too slow for the quick suite', () => {
  expect(filesOf('full')).toEqual(expect.arrayContaining([...slow]))
})

it('the full suite keeps a test of the same kind for each variant that only the soak suite runs', () => {
  const pathOf = (name: string) => `tests/${name}.test.ts`
  expect(filesOf('soak').sort()).toEqual(Object.keys(variants).map(pathOf).sort())
  expect(filesOf('full')).toEqual(expect.arrayContaining(Object.values(variants).map(pathOf)))
})

it('sampled() picks the same items from a list on every call, in their original order', () => {
  const items = Array.from({ length: 50 }, (_, index) => index)
  const chosen = sampled(items, 5)
  expect(chosen).toHaveLength(sized(5, 50))
  expect(sampled(items, 5)).toEqual(chosen.toSorted((a, b) => a - b))
})
