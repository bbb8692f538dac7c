/** `vivim update` on the built product, against a site on loopback. */
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, readdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { writeReleases } from '../../resources/package/release.mjs'
import { testFolder } from '../kit/cleanup.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

const root = join(import.meta.dirname, '../..')

function newKeys() {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  return { key: publicKey.export({ format: 'jwk' }).x ?? '', secret: String(privateKey.export({ format: 'pem', type: 'pkcs8' })) }
}

it('installs only a newer release that is whole and signed', { timeout: 240_000 }, async (context) => {
  await requires(context, 'posix')
  const [site, keys] = [testFolder(), newKeys()]
  await using server = createServer(({ url = '' }, response) => response.end(readFileSync(join(site, url))))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const updates = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, key: keys.key }
  const [folder, file] = [join(site, 'package'), join(site, 'vivim.tgz')]
  const setVersion = (version: string) =>
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ type: 'module', version, updates }))
  const sign = (version: string, by = keys) =>
    writeReleases({ folder: site, files: [file], system: 'command', version, notes: '', ...by })
  cpSync(join(root, 'out/node'), join(folder, 'out/node'), { recursive: true, filter: (path) => !/\.(map|wasm)$/.test(path) })
  setVersion('2.0.0')
  execFileSync('tar', ['-czf', file, '-C', site, 'package'])
  const archive = readFileSync(file)
  setVersion('1.0.0')
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  await using machine = await newMachine({ program: join(folder, 'out/node/vivim.js') })
  await machine.done(['setup', 'command', '--yes'])
  const installation = join(machine.folder, 'home/.local/lib/vivim')
  const installed = () => execFileSync(join(installation, 'vivim'), ['--version'], { encoding: 'utf8' }).trim()
  const expectRefusal = async (reason: string, ...words: string[]) =>
    expect(await machine.vivim(['update', ...words])).toMatchObject({ code: 1, stderr: expect.stringContaining(reason) })

  await expectRefusal('unsigned', file)
  sign('2.0.0', newKeys())
  await expectRefusal('not signed with')
  sign('0.9.0')
  await expectRefusal('not newer', file)
  sign('2.0.0')
  truncateSync(file, 1000)
  await expectRefusal('incomplete')
  // This changes only gzip's time stamp, so the package would still install.
  writeFileSync(file, Buffer.from(archive).fill(1, 4, 8))
  await expectRefusal('not the one that was signed')
  expect(installed()).toBe('1.0.0')

  writeFileSync(file, archive)
  expect((await machine.done(['update', '--json'])).json()).toMatchObject({ updated: true })
  expect([installed(), readdirSync(installation).filter((name) => name.includes('copy')).length]).toEqual(['2.0.0', 2])
})
