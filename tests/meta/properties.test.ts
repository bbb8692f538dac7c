/** `fc.assert` returns a promise. A test that drops the promise ends before its property has been checked. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '../..')

it('every property test waits for its result', () => {
  const paths = globSync('{node-core,main,preload,renderer,resources,tests}/**/*.{ts,tsx}', { cwd: root })
  const dropsResult = /(?<!await |return |=>\s+)fc\.assert\(/
  expect(paths.filter((path) => dropsResult.test(readFileSync(join(root, path), 'utf8')))).toEqual([])
})
