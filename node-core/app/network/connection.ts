/** Handlers for `contract/api/connection.ts`. */
import { networkInterfaces } from 'node:os'
import type { ContextWith, Feature, Listeners } from '../../base/feature.ts'
import { requireOwnComputer } from '../../base/own-computer.ts'
import type { connection } from '../../contract/api/connection.ts'
import type { Api } from '../../contract/api/index.ts'
import { VivimError } from '../../contract/errors.ts'
import { decoded, type Handlers } from '../../contract/method.ts'
import { isLoopbackAddress } from '../../http/hosts.ts'
import type { PeerHost } from '../../network/p2p/index.ts'
import type { Tunnel } from '../../network/tunnel/index.ts'
import type { LanAccess } from './lan-access.ts'
import { troubleOf } from './trouble.ts'

interface ConnectionDeps {
  host: PeerHost
  network: Handlers<Api>['network.status']
  mail: Handlers<Api>['mail.status']
  tunnel: Pick<Tunnel, 'check' | 'health'>
  lan: LanAccess
  addresses(): readonly string[]
}

/** A peer that has just started has had no time to connect. */
const STARTING_MS = 30_000

export const hasAddress = (): boolean =>
  Object.values(networkInterfaces()).some((all) => all?.some(({ internal, scopeid }) => !internal && !scopeid))

export function createConnection(
  { config, clock }: ContextWith<'clock' | 'config'>,
  { host, network, mail, tunnel, lan, addresses }: ConnectionDeps,
): Feature<typeof connection> {
  let rebind: Listeners['rebind']
  let peerStarted = 0
  host.use(() => {
    peerStarted = clock.now()
  })
  /** The tunnel's last check may be older than the outage, so it is repeated once when the relays fall silent. */
  let recheck: { isDone: boolean } | undefined
  function tunnelHealth(relay: boolean | undefined): ReturnType<Tunnel['health']> {
    if (relay !== false) recheck = undefined
    else if (!recheck) {
      const own = { isDone: false }
      recheck = own
      void tunnel.check().then(() => Object.assign(own, { isDone: true }))
    }
    const health = tunnel.health()
    return health === 'answers' && recheck?.isDone === false ? 'unknown' : health
  }

  return {
    handlers: {
      async 'connection.get'(_, call) {
        const { mode, reach, relays, ipfs } = decoded(await network({}, call))
        const mailRelays = decoded(await mail({}, call)).relays.filter(({ retired }) => !retired)
        const states = [...relays, ...mailRelays].map(({ state }) => state)
        const silent = [...relays.map(({ state }) => state), ...mailRelays.map(({ problem }) => problem)].filter(
          (one) => one === 'unreachable',
        )
        const peers = host.current()?.connections() ?? []
        const expectsPeers = mode === 'internet' && ipfs && clock.now() - peerStarted > STARTING_MS
        const relay = states.includes('connected') || (silent.length > 0 ? false : undefined)
        const facts = {
          hasNetwork: config.allowLoopbackPeers || peers.length > 0 || hasAddress(),
          relay,
          others: [
            peers.some(({ path }) => path !== 'lan') || (expectsPeers ? false : undefined),
            // Relays have different operators, so they rarely fail together.
            silent.length > 1 ? false : undefined,
          ],
          tunnel: tunnelHealth(relay),
        }
        const isOff = mode === 'off' && reach === 'none'
        const isOnInternet = reach === 'internet' || facts.tunnel !== 'off' || config.names.length > 0
        const isConfirmed = facts.relay || facts.others.includes(true) || facts.tunnel === 'answers'
        return {
          trouble: isOff && facts.tunnel === 'off' ? null : troubleOf(facts),
          reach: isOnInternet ? 'internet' : isLoopbackAddress(lan.host()) || lan.host() === 'localhost' ? reach : 'lan',
          sending: isOff ? 'off' : mode === 'lan' && reach !== 'internet' ? 'lan' : isConfirmed ? 'confirmed' : 'on',
          ...(call.device && { addresses: addresses().filter((url) => url.startsWith('https:')) }),
        }
      },
      async 'connection.set-lan-access'({ open }, call) {
        requireOwnComputer(call, config)
        // The desktop app asks in a native dialog, which its window must not be able to skip.
        if (config.deviceKind === 'desktop') throw new VivimError('forbidden', 'Use the switch in the desktop app.')
        if (!rebind) throw new VivimError('conflict', 'The node is not running.')
        await lan.set(open, rebind)
        return {}
      },
    },
    start(listeners) {
      rebind = listeners.rebind
    },
  }
}
