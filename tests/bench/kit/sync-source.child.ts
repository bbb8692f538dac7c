/**
 * A node that is synced with: fills a store with a mixed log, and serves it over HTTP, in a process of its own.
 * Asked to, it lets a device in, makes a tag and says when it began, or says when it has so many events of a device, in
 * nanoseconds of the machine's own clock.
 */

import { encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { createKeyring } from '../../../node-core/account/identity/keyring.ts'
import { createClocks } from '../../../node-core/account/sync/clocks.ts'
import { syncHandlers } from '../../../node-core/account/sync/handlers.ts'
import { syncChannel } from '../../../node-core/account/sync/live.ts'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { serveSync } from '../../../node-core/app/network/peer-sync.ts'
import { did } from '../../../node-core/contract/api/fields.ts'
import { peerUrlOf } from '../../../node-core/contract/peer-url.ts'
import { signGrant } from '../../../node-core/crypto/grants.ts'
import { createScopes } from '../../../node-core/library/conversations/scopes.ts'
import { createWakeups } from '../../../node-core/log/tail.ts'
import { startHttpServer } from '../../kit/nodes/http-server.ts'
import { fillerOf } from './filler.ts'
import { mixedChanges, tagChange, taken } from './mixed-log.ts'
import { openWriting } from './writing.ts'

const [folder = '', size = '0', seed = '1'] = process.argv.slice(2)
const wakeups = createWakeups()
await using writing = await openWriting(folder, undefined, (news) => {
  if (news.news === 'commit') wakeups.wake(news.account)
})
const { writer, reader, opened: account } = writing
const keyring = createKeyring(systemRandom)
keyring.open(account)
const changes = mixedChanges(account.did, Number(seed))
for (let made = 0; made < Number(size); made += 500)
  await writer.append(account.id, taken(changes, Math.min(500, Number(size) - made)))

const accountOf = () => account
const backfiller = fillerOf(writing, keyring.keysOf)
const scopes = createScopes({ reader, keysOf: keyring.keysOf })
const handlers = syncHandlers({
  reader,
  keysOf: keyring.keysOf,
  accountOf,
  accept: (...call) => writer.accept(...call),
  backfiller,
  scopes,
  clocks: createClocks({ reader, clock: systemClock, redate: async () => 0, onAhead: async () => {} }),
})
const live = syncChannel({
  reader,
  keysOf: keyring.keysOf,
  accountOf,
  exchange: (request, { caller, signal }) => handlers['sync.exchange'](request, { caller: 'session', ...caller, signal }),
  changed: wakeups.next,
  scopes,
  lacking: backfiller.count,
  onError: (error) => process.send?.({ error: String(error) }),
})
await using transport = await startHttpServer({ handlers, accounts: [account.did], live: [live] })
const { accessToken: token } = await transport.signIn(account.did)
process.send?.({ origin: `http://127.0.0.1:${transport.port}`, token, account: account.did })

const order = z.union([
  z.object({ peer: z.literal(true) }),
  z.object({ tag: z.string() }),
  z.object({ await: z.string(), seq: z.number() }),
  z.object({ admit: did, encryption: z.string() }),
])
process.on('message', async (message: unknown) => {
  const asked = order.parse(message)
  if ('peer' in asked) {
    const peer = await (await import('../../kit/network/bare-peer.ts')).barePeer()
    process.once('disconnect', peer.stop)
    serveSync({ use: (attach) => void attach(peer) }, transport.http.acceptPeer)
    process.send?.(peerUrlOf(peer.id, peer.addresses()))
    return
  }
  if ('tag' in asked) {
    const began = process.hrtime.bigint()
    await writer.append(account.id, [tagChange(account.did, asked.tag)])
    process.send?.({ nanoseconds: `${began}` })
    return
  }
  if ('admit' in asked) {
    const grant = signGrant(
      {
        account: account.did,
        device: asked.admit,
        name: 'second',
        kind: 'server',
        capabilities: ['read', 'write'],
        notBefore: systemClock.now(),
        expires: null,
        encryption: Uint8Array.from(Buffer.from(asked.encryption, 'base64url')),
        issuer: account.device,
      },
      account.deviceKey,
    )
    await writer.append(account.id, [{ type: 'device.granted', parts: [grant] }])
    process.send?.({ grant: Buffer.from(encode(grant)).toString('base64url') })
    return
  }
  for (;;) {
    const woken = wakeups.next(account.id, new AbortController().signal)
    const row = await reader.get<{ seq: number }>('SELECT seq FROM device WHERE account = ? AND did = ?', [
      account.id,
      asked.await,
    ])
    if ((row?.seq ?? 0) >= asked.seq) break
    await woken
  }
  process.send?.({ nanoseconds: `${process.hrtime.bigint()}` })
})
await new Promise((resolve) => process.once('disconnect', resolve))
