/** Nothing here can run GitHub's workflows, so these tests check their text. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '../..')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const jobs = globSync('.github/workflows/*.yml', { cwd: root }).flatMap((path) => read(path).split(/^ {4}steps:/m))

it('every GitHub Actions job that runs the full or soak test suite installs micromamba', () => {
  const installing = jobs.filter((job) => /npm run test:(full|soak)/.test(job))
  expect(installing).not.toEqual([])
  for (const job of installing) expect(job).toMatch(/setup-micromamba.*ci-debian\.sh/s)
})

it('the GitHub release workflow builds the npm package and installers, with SHA-256 checksums, for a version tag', () => {
  const release = read('.github/workflows/release.yml')
  expect(release).toContain('tags: ["v*"]')
  expect(release).toMatch(
    /npm run dist:npm\n.*sha256sum.*dist\/SHA256SUMS-headless.*npm run dist\n.*dist\/packages\/SHA256SUMS-/s,
  )
})
