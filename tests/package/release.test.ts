/** Installed apps accept the releases that `npm run dist` signs, and no others. */

import { generateKeyPairSync } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import { filesFolder, findOffer } from '../../node-core/util/releases/addresses.ts'
import { offerOf, releaseKey } from '../../node-core/util/releases/release.ts'
import { withPublishedImage } from '../../resources/package/deploy-files.mjs'
import { writeReleases } from '../../resources/package/release.mjs'
import { manifestVersion } from '../../resources/scripts/bundle-extension.mjs'
import { fileFolder } from '../kit/cleanup.ts'

const folder = fileFolder()
const { privateKey, publicKey } = generateKeyPairSync('ed25519')
const secret = privateKey.export({ format: 'pem', type: 'pkcs8' }).toString()
const key = Buffer.from(publicKey.export({ format: 'jwk' }).x ?? '', 'base64url').toString('base64')
const put = (...names: string[]) =>
  names.map((name) => {
    writeFileSync(join(folder, name), name)
    return join(folder, name)
  })
const installed = { version: '1.0.0', arch: 'x64' } as const

it('writes stable and beta update manifests for a stable release, with the right file for each system and processor', () => {
  const linux = put('VIVIM-2.0.0-linux-x86_64.AppImage', 'VIVIM-2.0.0-linux-arm64.AppImage', 'VIVIM-2.0.0-linux-amd64.deb')
  const windows = put('VIVIM-2.0.0-win-x64.exe', 'VIVIM-2.0.0-portable-x64.exe')
  const mac = put('VIVIM-2.0.0-mac-universal.zip', 'VIVIM-2.0.0-mac-universal.dmg')
  const made = { folder, version: '2.0.0', notes: '- better', secret, key }
  for (const [system, files, expected] of [
    ['linux', linux, 'VIVIM-2.0.0-linux-x86_64.AppImage'],
    ['win32', windows, 'VIVIM-2.0.0-win-x64.exe'],
    ['darwin', mac, 'VIVIM-2.0.0-mac-universal.zip'],
  ] as const) {
    const paths = writeReleases({ ...made, files, system })
    expect(paths.map((path) => basename(path))).toEqual([`stable-${system}.json`, `beta-${system}.json`])
    for (const [index, channel] of (['stable', 'beta'] as const).entries()) {
      const text = readFileSync(paths[index] ?? '', 'utf8')
      const offer = offerOf(text, releaseKey(key), { ...installed, system, channel })
      expect(offer).toMatchObject({ version: '2.0.0', notes: '- better', file: { name: expected, size: expected.length } })
    }
  }
  expect(
    offerOf(readFileSync(join(folder, 'stable-linux.json'), 'utf8'), releaseKey(key), {
      ...installed,
      arch: 'arm64',
      system: 'linux',
      channel: 'stable',
    })?.file.name,
  ).toBe('VIVIM-2.0.0-linux-arm64.AppImage')
})

it('writes only a beta update manifest for a pre-release, and throws if the signing key does not match the app’s key', () => {
  const files = put('VIVIM-2.1.0-beta.1-linux-x86_64.AppImage')
  const made = { folder, files, system: 'linux', version: '2.1.0-beta.1', notes: '', secret, key } as const
  expect(writeReleases(made).map((path) => basename(path))).toEqual(['beta-linux.json'])
  expect(() => writeReleases({ ...made, key: Buffer.alloc(32, 1).toString('base64') })).toThrow()
  expect(() => writeReleases({ ...made, files: [] })).toThrow()
})

it('offers a pre-release on GitHub to the Beta channel only, until a newer stable release exists', async () => {
  const releases = 'https://github.example/owner/name/releases'
  const base = new URL(`${releases}/latest/download/`)
  const served = new Map<string, string>()
  function publish(version: string, place: string): void {
    const files = put(`VIVIM-${version}-linux-x86_64.AppImage`)
    for (const path of writeReleases({ folder, files, system: 'linux', version, notes: '', secret, key }))
      served.set(`${releases}/${place}/${basename(path)}`, readFileSync(path, 'utf8'))
  }
  const read = async ({ href }: URL): Promise<string> => served.get(href) ?? Promise.reject(new Error('404'))
  const offered = async (channel: 'stable' | 'beta') =>
    (await findOffer(base, releaseKey(key), { ...installed, system: 'linux', channel }, read))?.version

  await expect(offered('beta')).rejects.toMatchObject({ why: 'unreachable' })
  publish('2.0.0', 'latest/download')
  expect(await offered('beta')).toBe('2.0.0')
  publish('2.1.0-beta.1', 'download/beta')
  expect([await offered('stable'), await offered('beta')]).toEqual(['2.0.0', '2.1.0-beta.1'])
  expect(filesFolder(base, '2.1.0-beta.1').href).toBe(`${releases}/download/v2.1.0-beta.1/`)
  publish('2.1.0', 'latest/download')
  expect(await offered('beta')).toBe('2.1.0')
})

it.for(['compose.yaml', 'cluster/compose.yaml', 'citus/compose.yaml', 'kubernetes/kustomization.yaml'])(
  'names the published image in a release’s %s',
  (file) => {
    const source = readFileSync(join(import.meta.dirname, '../../resources/deploy', file), 'utf8')
    const shipped = withPublishedImage(source, 'ghcr.io/owner/name', '2.0.0')
    expect(shipped).toMatch(/ghcr\.io\/owner\/name(:|\s+newTag: )2\.0\.0/)
    expect(shipped).not.toContain('pull_policy')
  },
)

it.each([
  ['1.2.3', { version: '1.2.3' }],
  ['1.2.3-beta.1', { version: '1.2.3', version_name: '1.2.3-beta.1' }],
])('gives the extension of %s a version of numbers only', (version, fields) => {
  expect(manifestVersion(version)).toEqual(fields)
})
