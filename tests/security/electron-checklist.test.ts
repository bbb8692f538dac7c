/** Electron's security checklist, applied to the sources and bundles. Each check must also fail when its defence is removed. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { fuses } from '../../resources/package/product.mjs'
import { points, type Texts } from './electron-checklist.ts'

const root = join(import.meta.dirname, '../..')
const read = (patterns: string[]): Texts =>
  Object.fromEntries(
    globSync(patterns, { cwd: root, exclude: (path) => /\.test\.ts$/.test(String(path)) }).map((path) => [
      path.replaceAll('\\', '/'),
      readFileSync(join(root, path), 'utf8'),
    ]),
  )
const places = {
  sources: read([
    'main/**/*.ts',
    'preload/*.ts',
    'renderer/index.html',
    'node-core/contract/{http/page-policy,desktop/shell-names}.ts',
  ]),
  bundles: read(['out/main/**/*.js', 'out/preload/*.cjs', 'out/renderer/index.html']),
}

describe.each(Object.entries(places))('the check of Electron’s security checklist on the file set “%s”', (_, texts) => {
  it('scans the main script, the preload script and index.html', () => {
    for (const path of [/main\/main\.[tj]s$/, /preload\/preload\.c?[tj]s$/, /renderer\/index\.html$/])
      expect(Object.keys(texts)).toContainEqual(expect.stringMatching(path))
  })

  it.each(points)(
    'passes for recommendation $number ($name), and fails when that protection is removed',
    ({ wrong, without }) => {
      expect(wrong(texts)).toEqual([])
      for (const take of without) {
        const taken = Object.fromEntries(Object.entries(texts).map(([path, text]) => [path, take(text)]))
        expect(taken, String(take)).not.toEqual(texts)
        expect(wrong(taken), String(take)).not.toEqual([])
      }
    },
  )
})

it('Electron is pinned to an exact version, 45 or later (Electron security recommendation 16)', () => {
  expect(manifest.devDependencies.electron).toMatch(/^\d+\.\d+\.\d+$/)
  expect(Number(manifest.devDependencies.electron.split('.')[0])).toBeGreaterThanOrEqual(45)
})

it('the Electron fuses disable running as Node.js and loading code outside the ASAR (security recommendation 19)', () => {
  expect(fuses).toMatchObject({
    runAsNode: false,
    enableCookieEncryption: true,
    enableNodeOptionsEnvironmentVariable: false,
    enableNodeCliInspectArguments: false,
    enableEmbeddedAsarIntegrityValidation: true,
    onlyLoadAppFromAsar: true,
    grantFileProtocolExtraPrivileges: false,
  })
})
