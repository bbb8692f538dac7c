/** An initial sync over a libp2p stream, beside the same sync over HTTP. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { syncOnce, unknownPeer } from '../../node-core/account/sync/outbound.ts'
import { syncPeer } from '../../node-core/account/sync/peer.ts'
import { createProxies } from '../../node-core/adapters/web/proxies.ts'
import { syncPeers } from '../../node-core/app/network/peer-sync.ts'
import { barePeer } from '../kit/network/bare-peer.ts'
import { compareRates } from './kit/compare.ts'
import { runFolder } from './kit/exports.ts'
import { timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { startSource } from './kit/sync-source.ts'
import { openSyncing } from './kit/syncing.ts'

const { size, seed, rounds } = readOptions({ size: 20_000, seed: 1, rounds: 3 })
const folder = await runFolder('peer-sync')
try {
  await using source = await startSource(join(folder, 'source'), size, seed)
  await using own = await barePeer()
  const peers = syncPeers({ peer: async () => own, current: () => own }, createProxies({ torOnly: false }))
  let stores = 0
  const run = (url: string) => async () => {
    await using node = await openSyncing(source, join(folder, `node-${stores++}`))
    const peer = syncPeer(peers.at(url).transport(async () => source.token))
    const measured = await timed(() => syncOnce({ ...node.parts, peer }, unknownPeer(), own.stopped))
    if (!measured.result.equal) throw new Error('The nodes differ after the sync.')
    return measured
  }
  await compareRates(
    { name: 'peer-sync', size, rounds, unit: 'events/s', atLeast: 0.7 },
    { ours: run(await source.startPeer()), limit: run(source.origin) },
  )
} finally {
  await rm(folder, { recursive: true, force: true })
}
