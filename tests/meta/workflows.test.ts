/** Nothing here can run GitHub's workflows, so these tests check their text. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { expect, it } from 'vitest'
import { downloads } from '../../resources/package/product.mjs'
import { releaseGroups } from '../kit/release-groups.ts'
import { requires } from '../kit/requires.ts'

const root = join(import.meta.dirname, '../..')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const jobs = globSync('.github/workflows/*.yml', { cwd: root }).flatMap((path) => read(path).split(/^ {4}steps:/m))

it('every GitHub Actions job that runs the full, release or soak test suite installs micromamba', () => {
  const installing = jobs.filter((job) => /npm run test:(full|release|soak)/.test(job))
  expect(installing).not.toEqual([])
  for (const job of installing) expect(job).toMatch(/setup-micromamba.*ci-debian\.sh/s)
})

it('the release suite’s workflow has a job for every group', () => {
  expect(read('.github/workflows/release-suite.yml')).toContain(`group: [${Object.keys(releaseGroups).join(', ')}]`)
})

it('the GitHub release workflow builds the npm package and installers for a version tag', () => {
  const release = read('.github/workflows/release.yml')
  expect(release).toContain('tags: ["v*"]')
  expect(release).toMatch(/release-step\.sh headless\n.*release-step\.sh installers\n.*release-step\.sh draft/s)
})

it('the release workflow makes a draft only after the self-test of every package that the site offers', () => {
  const release = read('.github/workflows/release.yml')
  expect(release).toMatch(/try-package\.sh.*needs: \[self-test, image, release-suite\].*release-step\.sh draft/s)
  const patterns = [...release.matchAll(/files: "(.+)"/g)].flatMap(([, list = '']) => list.split(' '))
  for (const { file } of Object.values(downloads('1.0.0')).flatMap(({ files }) => files))
    expect(
      patterns.some((pattern) => matchesGlob(file, pattern)),
      file,
    ).toBe(true)
})

it.for([
  ['Owner/Vivim', '', 'https://owner.github.io/Vivim'],
  ['Owner/Owner.github.io', '', 'https://owner.github.io'],
  ['Owner/Vivim', 'https://example.org', 'https://example.org'],
])('derives the site’s address from the repository %s and the custom domain “%s”', async ([repository, custom, site], test) => {
  await requires(test, 'posix')
  const env = { ...process.env, GITHUB_SERVER_URL: 'https://github.com', GITHUB_REPOSITORY: repository, SITE_URL: custom }
  expect(execFileSync('bash', [join(root, 'resources/package/github-addresses.sh')], { env, encoding: 'utf8' })).toContain(
    `VIVIM_SITE_URL=${site}\n`,
  )
})

it('takes the tag from the release event when it publishes, because the ref can be empty', () => {
  const publish = read('.github/workflows/publish.yml')
  expect(publish).not.toMatch(/github\.ref/)
  expect(publish).toMatch(/checkout@v\d+\s+with:\s+ref: .*github\.event\.release\.tag_name/)
})

it('tests a clone with git’s default settings, whose line ends are never converted', () => {
  expect(jobs.join()).not.toContain('autocrlf')
  expect(read('.gitattributes')).toMatch(/^\* -text$/m)
})
