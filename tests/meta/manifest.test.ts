/** Consistency of the manifest, the lockfile and the tracked files. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { z } from 'zod'

const root = join(import.meta.dirname, '../..')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const versions = z.record(z.string(), z.string())
const manifest = z
  .object({ scripts: versions, dependencies: versions, devDependencies: versions, optionalDependencies: versions })
  .parse(JSON.parse(read('package.json')))
const lock = z
  .object({
    packages: z.record(
      z.string(),
      z.object({ version: z.string().optional(), resolved: z.string().optional(), optionalDependencies: versions.optional() }),
    ),
  })
  .parse(JSON.parse(read('package-lock.json')))

it('package.json pins every dependency to an exact version', () => {
  const { dependencies, devDependencies, optionalDependencies } = manifest
  for (const [name, version] of Object.entries({ ...dependencies, ...devDependencies, ...optionalDependencies })) {
    expect(version, name).toMatch(/^(npm:[\w-]+@)?\d+\.\d+\.\d+$/)
  }
})

it('package-lock.json contains no “resolved” registry URLs', () => {
  expect(Object.entries(lock.packages).filter(([, entry]) => entry.resolved !== undefined)).toEqual([])
})

it('has a lockfile entry for every optional dependency, including those for other platforms', () => {
  const missing = Object.entries(lock.packages).flatMap(([path, entry]) =>
    Object.keys(entry.optionalDependencies ?? {}).filter(
      (name) => !(`${path}/node_modules/${name}` in lock.packages) && !(`node_modules/${name}` in lock.packages),
    ),
  )
  expect(missing).toEqual([])
})

// Each copy has its own registry of schemas, so a certificate's classes work only with the copy that declared them.
it('installs one copy of the ASN.1 schema library', () => {
  expect(Object.keys(lock.packages).filter((path) => path.endsWith('/@peculiar/asn1-schema'))).toHaveLength(1)
})

it('runs every npm script through resources/scripts/run.mjs', () => {
  for (const [name, script] of Object.entries(manifest.scripts)) expect(script).toBe(`node resources/scripts/run.mjs ${name}`)
})

it('Git tracks no build output, coverage reports, logs or node_modules', () => {
  const tracked = execFileSync('git', ['-c', 'safe.directory=*', 'ls-files'], { cwd: root, encoding: 'utf8' }).split('\n')
  expect(tracked.filter((path) => /^(node_modules|out|dist|coverage)\//.test(path) || /\.(log|tsbuildinfo)$/.test(path))).toEqual(
    [],
  )
})
