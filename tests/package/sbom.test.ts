/** The bill of materials names all that people get of other people's work. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { libraryUrls } from '../../renderer/components/content/artifact/library-urls.ts'
import { licenceTexts } from '../../resources/package/licences.mjs'
import { copiedLibraries, shipped } from '../../resources/package/lock.mjs'
import { natives, targets } from '../../resources/package/product.mjs'
import { billOfMaterials } from '../../resources/package/sbom.mjs'

const lock: { packages: Record<string, { name?: string; version: string; dev?: boolean; devOptional?: boolean }> } = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../package-lock.json'), 'utf8'),
)
const bill = billOfMaterials({ electron: true })
const purls = bill.components.map(({ purl }) => purl).sort()

it('the software bill of materials lists all of the lockfile’s production packages and the copied libraries, and no other npm package', () => {
  // npm marks what is there for development alone. The pinned Node runs the repository's scripts; no package brings it.
  const entries = Object.entries(lock.packages).filter(
    ([path, { dev, devOptional }]) => path !== '' && !dev && !devOptional && !/\/node-(bin-)?(linux|darwin|win)-/.test(path),
  )
  const copied = shipped(copiedLibraries).map((one) => [one.path, one] as const)
  const expected = [...entries, ...copied].map(
    ([path, { name, version }]) => `pkg:npm/${(name ?? path.replace(/^.*node_modules\//, '')).replace('@', '%40')}@${version}`,
  )
  expect(expected.length).toBeGreaterThan(150)
  expect(purls.filter((purl) => purl.startsWith('pkg:npm/'))).toEqual([...new Set(expected)].sort())
})

it('lists Electron and every platform’s native modules in the software bill of materials, and uses 512-bit hashes', () => {
  expect(purls.some((purl) => /^pkg:github\/electron\/electron@v\d+\.\d+\.\d+$/.test(purl))).toBe(true)
  expect(billOfMaterials({ electron: false }).components).toHaveLength(bill.components.length - 1)
  const names = bill.components.map(({ name }) => name)
  for (const name of [...natives, ...Object.values(targets).flatMap(({ packages }) => packages)]) expect(names).toContain(name)
  for (const component of bill.components) {
    if (!('hashes' in component)) continue
    expect(component.hashes.map(({ content }) => content).join(), component.name).toMatch(/^[0-9a-f]{128}$/)
  }
})

it('the software bill of materials is identical on a second run, and its dependency graph covers every npm package', () => {
  expect(JSON.stringify(billOfMaterials({ electron: true }))).toBe(JSON.stringify(bill))
  const refs = new Set([bill.metadata.component['bom-ref'], ...purls])
  expect(bill.dependencies.filter(({ ref, dependsOn }) => !refs.has(ref) || dependsOn.some((need) => !refs.has(need)))).toEqual(
    [],
  )
  expect(bill.dependencies.map(({ ref }) => ref).sort()).toEqual([...refs].filter((ref) => !ref.startsWith('pkg:github/')).sort())
})

it('ships the licence of each library that is copied into the app, and Mermaid’s notices', () => {
  const texts = licenceTexts()
  for (const url of Object.values(libraryUrls)) {
    const [, folder = '', name] = /^(.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\/)/.exec(url) ?? []
    const file = readdirSync(new URL(folder)).find((one) => one.startsWith('LICENSE')) ?? ''
    expect(texts.includes(`\n${name} `), name).toBe(true)
    expect(texts.includes(readFileSync(new URL(file, folder), 'utf8').trim()), name).toBe(true)
  }
  expect(texts.includes('Third-party notices for mermaid')).toBe(true)
})
