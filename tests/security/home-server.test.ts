/** Authorization for managing a home server and for reporting its state. */

import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { get } from 'node:http'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { freshKeys } from '../../node-core/account/identity/index.ts'
import { claimPairing } from '../../node-core/account/sync/nodes/pairing.ts'
import { systemRandom } from '../../node-core/adapters/clock.ts'
import { httpPeers } from '../../node-core/adapters/peer-http/transport.ts'
import { serverReports } from '../../node-core/app/home-server/reports.ts'
import { backupKeyOf } from '../../node-core/contract/backup-key.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import type { SessionId } from '../../node-core/contract/method.ts'
import { listenForJoin } from '../../node-core/http/join-page.ts'
import { freePort } from '../../resources/cluster/service.ts'
import { until } from '../kit/mail/nodes.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

const { signal } = new AbortController()
let laptop: SocialNode
/** It was paired without the permission to add devices. */
let server: SocialNode
const deviceOf = (node: SocialNode): Did => node.context.accountOf(node.did).device
const listed = async () => (await laptop.call('servers.list', {})).items

beforeAll(async () => {
  const port = await freePort()
  laptop = await socialNode()
  server = await socialNode({
    settings: { homeServer: `127.0.0.1:${port}`, host: '127.0.0.1', port },
    prepare: pairedWith(laptop, { name: 'NAS', kind: 'server' }),
  })
  await until(async () => (await listed()).length === 1)
})
afterAll(async () => {
  await Promise.all([laptop.close(), server.close()])
  await rm(`${server.data}-backups`, { recursive: true, force: true })
})

function manageAs(device: Did | undefined, action = 'pairings.create') {
  const session = { account: server.did, session: 'a'.repeat(26) as SessionId, ...(device && { device }) }
  const caller = { kind: 'session', capabilities: ['read', 'write', 'share'], ...session } as const
  return server.node.dispatch.call('servers.manage', { action, input: '{}' }, caller, { signal })
}
async function openAs(url: string, host: string): Promise<[number, string]> {
  const [response] = await once(get(url, { headers: { host, accept: 'text/html' }, agent: false }), 'response')
  return [response.statusCode, await text(response)]
}

it('pairs through a server only for a device that may add devices', async () => {
  const { pairing } = await laptop.call('pairings.create', { via: deviceOf(server) })
  for (const device of [deviceOf(server), undefined]) await expect(manageAs(device)).rejects.toMatchObject({ code: 'forbidden' })
  expect((await server.call('pairings.list', {})).items).toMatchObject([{ pairing }])
})

it('passes the key of the backups to no server that is already running', async () => {
  const backupKey = Buffer.from(backupKeyOf((await laptop.call('account.phrase', {})).phrase)).toString('base64url')
  const asked = { pairing: 'a'.repeat(26), fingerprint: '1234 5678 9012', backupKey }
  await expect(laptop.call('pairings.confirm', { ...asked, via: deviceOf(server) })).rejects.toMatchObject({
    detail: 'A restore cannot go through a home server.',
  })
  // Here the key passes its check, and only the pairing is unknown.
  await expect(laptop.call('pairings.confirm', asked)).rejects.toMatchObject({ code: 'not-found' })
})

it('keeps the key of a server that is authorized', async () => {
  await expect(manageAs(deviceOf(laptop), 'new-key')).rejects.toMatchObject({ code: 'conflict' })
})

it('refuses a new phone at once if the node could never approve it', async () => {
  const { code } = await server.call('pairings.create', {})
  const phone = { ...freshKeys(systemRandom), name: 'Phone', kind: 'phone' } as const
  await expect(claimPairing(httpPeers.at(server.url), code ?? '', phone, signal)).rejects.toMatchObject({
    code: 'event-not-granted',
  })
})

it('gives a browser at an unknown host the remedy with its 421', async () => {
  expect(await openAs(laptop.url, 'nas.local:8080')).toEqual([421, expect.stringContaining('VIVIM_NAMES=nas.local:8080')])
  expect(await openAs(laptop.url, '<b>$(id)')).toEqual([421, expect.stringContaining('VIVIM_NAMES=HOST:PORT')])
})

it('shows a joining server’s number only under a private name', async () => {
  const port = await freePort()
  await using page = await listenForJoin({ host: '127.0.0.1', port }, laptop.context.logger)
  page.show('confirm', '1234 5678 9012')
  expect(await openAs(`http://127.0.0.1:${port}`, 'nas.local:8747')).toEqual([200, expect.stringContaining('1234 5678')])
  expect(await openAs(`http://127.0.0.1:${port}`, 'site.example:8747')).toEqual([421, expect.not.stringContaining('1234 5678')])
})

it('ignores a server’s report that another device has altered', async () => {
  await server.stop()
  const [{ id } = { id: '' }] = await listed()
  await laptop.context.records(laptop.did).update(async (batch) => {
    const report = await batch.get(serverReports, id)
    if (report) batch.put(serverReports, id, { ...report, json: report.json.replace('"version":"', '"version":"9') })
  })
  expect(await listed()).toEqual([])
})
