/** Wires up the first computer's side of pairing by mail, and the meeting through which the library follows. */
import { duplexPair } from 'node:stream'
import type { Entry } from '../../account/devices/pairings.ts'
import { asSocket, streamPeer } from '../../adapters/peer-http/streams.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, FeatureHooks, Listeners } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { peerUrlOf } from '../../contract/peer-url.ts'
import type { Dispatch } from '../../dispatch/dispatch.ts'
import type { Computers } from '../../network/computers/index.ts'
import type { TransportHost } from '../../network/delivery/index.ts'
import type { Mail } from '../../network/mail/index.ts'
import type { PeerHost } from '../../network/p2p/index.ts'
import { meetOwnComputers } from '../../network/pairing/meeting.ts'
import { createPairingServer } from '../../network/pairing/server.ts'
import { watchUnfinishedCopies } from '../../network/pairing/unfinished.ts'
import type { Details } from '../../network/pairing/wire.ts'
import { findIceServers } from '../../network/turn/index.ts'
import type { Devices } from '../devices.ts'
import { internalApi } from '../internal-api.ts'
import type { Sync } from '../sync.ts'

interface ByMailDeps {
  delivery: Pick<TransportHost, 'card' | 'isHome' | 'keepHomeRole' | 'otherComputers'>
  mail: Pick<Mail, 'iceServers' | 'introduce' | 'isReady' | 'onIntroduction' | 'status'>
  host: PeerHost
  computers: Computers
  sync: Pick<Sync, 'following' | 'lacking' | 'usedLink'>
  devices: Pick<Devices, 'pairings' | 'pairingHandlers'>
  dispatch(): Dispatch
}

export function createPairingByMail(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'instance' | 'random' | 'scheduler' | 'storage'>,
  { delivery, mail, host, computers, sync, devices, dispatch }: ByMailDeps,
): FeatureHooks & { handlers: ReturnType<Devices['pairingHandlers']> } {
  let listeners: Listeners | undefined
  const own = streamPeer(async () => {
    const [near, far] = duplexPair()
    near.once('close', () => far.destroy())
    far.once('close', () => near.push(null))
    if (listeners) listeners.acceptPeer(Object.assign(asSocket(far), { remoteAddress: 'mail' }))
    else far.destroy()
    return near
  })
  const unfinished = watchUnfinishedCopies(context, async (account, device) => {
    const call = internalApi(dispatch(), account)
    const { items } = await call('devices.list', {})
    if (items.some(({ did, state }) => did === device && state === 'invited')) await call('devices.revoke', { device })
  })

  async function details(account: Did): Promise<Details> {
    const { peerUrl } = await internalApi(dispatch(), account)('network.status', {})
    const { named, candidates } = mail.status(account)
    const { ipfs, publicStun, portMapping, network } = host.settings()
    return {
      url: peerUrl ?? context.config.publicUrl ?? peerUrlOf(host.id, []),
      relays: named ? candidates.map((relay) => relay.host) : [],
      direct: host.state() === 'off' ? null : { ipfs, publicStun, portMapping: portMapping && network === 'internet' },
    }
  }
  const { pairings } = devices
  /** By node, so that a link does not come along with a backup. */
  const serverLinks = createCache<Entry>(context, {
    name: 'pairing.server',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => ({ items: 2, bytes: Infinity }),
  })
  const node = context.instance.did
  const saving = context.scheduler.scope('saving a home server’s link')
  pairings.onChange((account, entry) =>
    saving.run(account, () => (entry ? serverLinks.put(account, node, entry) : serverLinks.delete(account, node))),
  )
  const { linkFor } = createPairingServer(context, {
    delivery,
    mail,
    pairings,
    own,
    details,
    usedLink: sync.usedLink,
    onCopying: unfinished.note,
    onCopied: computers.add,
    // A copy of this data folder brings its own claim to the home role. It must lose, because only the home node collects its requests.
    onRejoining: (account) => delivery.keepHomeRole(account, context.accountOf(account).device),
  })
  meetOwnComputers(context, {
    computers,
    host,
    otherComputers: delivery.otherComputers,
    hasMail: mail.isReady,
    iceServers: (account) => findIceServers(context, host, account, mail.iceServers),
    lacksContent: async (account) => (await sync.lacking(context.accountOf(account).id)) > 0,
    syncNow: async (account, signal) => await sync.following.pullAll(context.accountOf(account).id, signal),
  })

  return {
    handlers: devices.pairingHandlers(linkFor),
    async openAccount({ did }) {
      const entry = context.config.databaseUrl === undefined && (await serverLinks.get(did, node))
      if (entry && !pairings.find(did, entry.secret)) pairings.restore(entry)
    },
    stop: saving.idle,
    start(given) {
      listeners = given
      for (const { did } of context.accounts()) unfinished.review(did)
    },
  }
}
