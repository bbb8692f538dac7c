import { expect, it } from 'vitest'
import { shortPath } from './short-path.ts'

it('adds folders only to the paths that would look alike', () => {
  const paths = ['apps/web/src/index.ts', 'apps\\api\\src\\index.ts', 'src/index.ts', 'apps/web/src/cart.ts']
  expect(paths.map((path) => shortPath(path, paths))).toEqual([
    'web/src/index.ts',
    'api/src/index.ts',
    'src/index.ts',
    'src/cart.ts',
  ])
})
