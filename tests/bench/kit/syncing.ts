/** A node of a source's account, with its own store, writer and authorized device. */

import { beginJoin, freshKeys } from '../../../node-core/account/identity/join-account.ts'
import { createKeyring } from '../../../node-core/account/identity/keyring.ts'
import { timesOf } from '../../../node-core/account/sync/clocks.ts'
import type { OutboundDeps } from '../../../node-core/account/sync/outbound.ts'
import { syncPeer } from '../../../node-core/account/sync/peer.ts'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { httpPeerTransport } from '../../../node-core/adapters/peer-http/transport.ts'
import type { WriterNotification } from '../../../node-core/app/workers/writer.ts'
import type { SyncSource } from './sync-source.ts'
import { openWriting } from './writing.ts'

/** An empty store of the source's account; its own device has no grant yet. */
export async function openSyncing(
  { account: did, origin, token }: SyncSource,
  directory: string,
  onNews?: (news: WriterNotification) => void,
) {
  const fresh = freshKeys(systemRandom)
  const joined = { did, recovery: freshKeys(systemRandom).encryption, successor: systemRandom(32), grant: new Uint8Array(0) }
  const writing = await openWriting(directory, (parts) => beginJoin(parts, joined, fresh), onNews)
  const { writer, reader, opened } = writing
  const keyring = createKeyring(systemRandom)
  keyring.open(opened)
  const transport = httpPeerTransport(origin, async () => token)
  const parts: OutboundDeps & { transport: typeof transport } = {
    reader,
    account: { id: opened.id, sealer: keyring.keysOf(opened.id).sealer },
    accept: (...call) => writer.accept(...call),
    peer: syncPeer(transport),
    clocks: { times: () => timesOf({ reader, clock: systemClock }, opened.id) },
    transport,
  }
  return { ...writing, parts, fresh, [Symbol.asyncDispose]: () => writing[Symbol.asyncDispose]() }
}
