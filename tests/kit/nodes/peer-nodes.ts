/** Settings and a relay for in-process nodes that reach each other only through libp2p on loopback. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startRelay } from '../../../node-core/app/network/relay.ts'
import { readConfig, type Settings } from '../../../node-core/config/config.ts'
import { targetOf } from '../../../node-core/contract/multiaddr.ts'
import { LOOPBACK } from '../network/bare-peer.ts'

export const peerSettings = { allowLoopbackPeers: false, p2pListen: [LOOPBACK] }

export async function loopbackRelay(settings: Partial<Settings> = {}) {
  const data = await mkdtemp(join(tmpdir(), 'vivim-relay-'))
  const start = (listen: string) =>
    startRelay(readConfig({ data, port: 0, roles: ['relay'], p2pListen: [listen], ...settings }), console)
  let relay = await start(LOOPBACK)
  const [address = ''] = relay.addresses
  return {
    data,
    address,
    url: relay.url,
    target: targetOf(address),
    async restart(): Promise<void> {
      await relay[Symbol.asyncDispose]()
      relay = await start(address.replace(/\/p2p\/.*/, ''))
    },
    async [Symbol.asyncDispose]() {
      await relay[Symbol.asyncDispose]()
      await rm(data, { recursive: true })
    },
  }
}
