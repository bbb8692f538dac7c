// @ts-check
// Generates a CycloneDX software bill of materials for all shipped third-party code.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../scripts/runtime.mjs'
import { directlyShipped, lockedPackage, shipped } from './lock.mjs'

/**
 * Returns a reproducible CycloneDX 1.6 document, with no timestamp or serial number.
 * @param {{ electron: boolean }} options set `electron` for the desktop app
 */
export function billOfMaterials({ electron }) {
  const { name, version, description, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const own = `pkg:npm/${name}@${version}`
  const packages = shipped()
  const purls = new Map(packages.map((one) => [one.path, purl(one)]))
  const direct = packages.filter(({ path }) => path.lastIndexOf('node_modules/') === 0 && isDirect(path)).map(purl)
  const runtime = electron ? [electronComponent()] : []
  // Deduplicate copies of the same package version.
  const components = new Map(packages.map((one) => [purl(one), component(one)]))
  const dependencies = new Map([[own, [...direct, ...runtime.map((one) => one.purl)]]])
  for (const { path, dependencies: needs } of packages) {
    const ref = purls.get(path) ?? ''
    dependencies.set(ref, [...(dependencies.get(ref) ?? []), ...needs.map((need) => purls.get(need) ?? '')])
  }
  return {
    $schema: 'http://cyclonedx.org/schema/bom-1.6.schema.json',
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: {
      lifecycles: [{ phase: 'build' }],
      component: { 'bom-ref': own, 'type': 'application', name, version, description, ...licences(license), 'purl': own },
    },
    components: [...components.values(), ...runtime],
    dependencies: [...dependencies].map(([ref, dependsOn]) => ({ ref, dependsOn: [...new Set(dependsOn)].sort() })),
  }
}

const isDirect = (/** @type {string} */ path) => directlyShipped.includes(path.slice('node_modules/'.length))

/** @param {{ name: string, version: string }} one */
const purl = ({ name, version }) => `pkg:npm/${name.replace('@', '%40')}@${version}`

/** @param {import('./lock.mjs').Locked} one */
const component = (one) => ({
  'bom-ref': purl(one),
  'type': 'library',
  'name': one.name,
  'version': one.version,
  // Platform-specific binaries ship only on their platform.
  'scope': one.system ? 'optional' : 'required',
  'hashes': [{ alg: 'SHA-512', content: Buffer.from(one.integrity.replace(/^sha512-/, ''), 'base64').toString('hex') }],
  ...licences(one.license),
  'purl': purl(one),
})

/** Electron comes as a binary from its project's releases; its npm package only names the version. */
function electronComponent() {
  const { version } = lockedPackage('electron')
  const ref = `pkg:github/electron/electron@v${version}`
  return {
    'bom-ref': ref,
    'type': 'framework',
    'name': 'electron',
    version,
    'scope': 'required',
    'description': 'Brings Chromium and Node',
    ...licences('MIT'),
    'purl': ref,
  }
}

/** @param {string | undefined} expression an SPDX expression */
const licences = (expression) => (expression === undefined ? {} : { licenses: [{ expression }] })
