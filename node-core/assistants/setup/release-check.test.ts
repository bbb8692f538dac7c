import { generateKeyPairSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { writeReleases } from '../../../resources/package/release.mjs'
import { agentHome } from '../../../tests/kit/services/agent-home.ts'
import { DAY } from '../../contract/durations.ts'
import { checkIfDue, releaseProblems } from './release-check.ts'

it('asks for releases once a day, but only after the user has agreed', async () => {
  const { home, put, ...given } = agentHome()
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  const key = publicKey.export({ format: 'jwk' }).x ?? ''
  const secret = String(privateKey.export({ format: 'pem', type: 'pkcs8' }))
  writeReleases({ folder: home, files: [put('a.tgz', 'a')], system: 'command', version: '2.0.0', notes: '', secret, key })
  put('package.json', JSON.stringify({ updates: { url: 'https://releases.invalid', key } }))
  const agentFolders = { ...given.host.agentFolders, installation: home }
  const host = { ...given.host, agentFolders, version: '1.0.0', cliCommand: ['node', join(home, 'out/node/vivim.js')] }
  let requests = 0
  async function requestsAfter(days: number): Promise<number> {
    await checkIfDue(host, Date.now() + days * DAY, async ({ pathname }) => {
      requests++
      return readFileSync(join(home, pathname))
    })
    return requests
  }
  expect(await requestsAfter(0)).toBe(0)
  put('newest-release', '')
  expect([await requestsAfter(0), await requestsAfter(0.5), await requestsAfter(1.5)]).toEqual([1, 1, 2])
  expect(await releaseProblems(host, 0)).toEqual([{ kind: 'new-release', subject: '2.0.0' }])
  expect(await releaseProblems({ ...host, version: '2.0.0' }, 0)).toEqual([])
})

it('calls a build old after six months', async () => {
  const { host } = agentHome()
  expect([await releaseProblems(host, 180 * DAY, 0), await releaseProblems(host, 185 * DAY, 0)]).toEqual([
    [],
    [{ kind: 'old-build' }],
  ])
})
