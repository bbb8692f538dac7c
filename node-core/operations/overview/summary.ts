/** Derives the overview from what the node has already seen. Pure. Invariant: the headline depends on the rows alone. */
import type { MailStatus } from '../../contract/api/mail.ts'
import type { NetworkStatus } from '../../contract/api/network.ts'
import type { Headline, NodeOverview, Rows, Tone } from '../../contract/api/overview.ts'
import { isLoopbackUrl } from '../../contract/loopback-url.ts'

export interface WebAddress {
  /** Null until a tunnel has got its first address. */
  readonly url: string | null
  readonly health: 'answers' | 'down' | 'connecting' | 'unchecked'
}

export interface NodeFacts {
  /** Null unless the node is listening. */
  readonly localUrl: string | null
  readonly lanUrl: string | undefined
  /** Someone else runs the node, so its addresses on the operator's own network stay hidden. */
  readonly isHosted: boolean
  /** Whether the computer has a network address. */
  readonly hasNetwork: boolean
  /** The handle without its host. Undefined until the account has a profile. */
  readonly username: string | undefined
  /** Where friends deliver, and where the public profile is. Both are the home node's. */
  readonly web: WebAddress | undefined
  readonly profile: WebAddress | undefined
  /** A tunnel that is only for the user's own devices. */
  readonly devices: WebAddress | undefined
  /** Set if another computer sends and receives for the account. */
  readonly home: { readonly name: string; readonly isConnected: boolean } | undefined
  readonly peer: Pick<NetworkStatus, 'addresses' | 'ipfs' | 'mode' | 'peerUrl' | 'reachability' | 'relays' | 'state' | 'torOnly'>
  readonly mail: Pick<MailStatus, 'relays' | 'state'>
}

type Row = Rows[keyof Rows]

const GOOD: readonly string[] = ['public', 'home', 'direct', 'relay', 'ready']
const FAILING: readonly string[] = ['down', 'devices-down', 'failed', 'relay-down', 'relay-refused', 'offline']
const toneOf = (state: string): Tone => (GOOD.includes(state) ? 'good' : FAILING.includes(state) ? 'warning' : 'neutral')

const row = <State extends Row['state']>(state: State, address: string | null = null, action: Row['action'] = null) => ({
  state,
  tone: toneOf(state),
  address,
  action,
})

/** A loopback address is for tests and the demo. Nobody else can use it. */
const isPublic = (address: WebAddress | undefined): address is WebAddress =>
  address !== undefined && !isLoopbackUrl(address.url ?? '')
const webStates = { answers: 'public', down: 'down', connecting: 'connecting', unchecked: 'unchecked' } as const
const deviceStates = { answers: 'devices', down: 'devices-down', connecting: 'connecting', unchecked: 'devices' } as const

function serverRow({ localUrl, lanUrl, isHosted, hasNetwork, web, devices, home }: NodeFacts): Rows['server'] {
  if (localUrl === null) return row('stopped')
  if (home) return row(home.isConnected ? 'home' : 'home-away', isPublic(web) ? web.url : null, web ? null : 'get-address')
  if (isPublic(web)) {
    if (!hasNetwork) return row('offline', web.url)
    return row(webStates[web.health], web.url, web.health === 'down' || web.health === 'unchecked' ? 'check' : null)
  }
  if (devices) return row(hasNetwork ? deviceStates[devices.health] : 'devices-down', devices.url)
  return row(lanUrl ? 'lan' : 'local', isHosted ? null : (lanUrl ?? localUrl), 'get-address')
}

function peerRow({ localUrl, peer, hasNetwork, home }: NodeFacts): Rows['peer'] {
  const { mode, state, reachability, relays, ipfs, addresses, peerUrl } = peer
  const hasRelay = (wanted: (typeof relays)[number]['state']): boolean => relays.some((relay) => relay.state === wanted)
  if (localUrl === null || mode === 'off') return row('off')
  if (state === 'failed') return row('failed')
  if (state !== 'running') return row('connecting')
  if (home) return row('standby', peerUrl)
  if (hasRelay('connected')) return row(reachability === 'public' ? 'direct' : 'relay', peerUrl)
  if (!hasNetwork && mode !== 'manual') return row('offline')
  if (reachability === 'public') return row('direct', peerUrl)
  // A relay that was found through IPFS is not in the list. Without IPFS, such an address is left over from a listed relay.
  if (reachability === 'relay' && ipfs) return row('relay', peerUrl)
  if (hasRelay('connecting')) return row('connecting', peerUrl)
  if (hasRelay('unreachable')) return row('relay-down', peerUrl, 'check')
  if (hasRelay('refused')) return row('relay-refused', peerUrl)
  if (mode === 'internet') return row('outgoing', peerUrl)
  const isLocal = addresses.every((address) => /^\/(ip4\/127\.|ip6\/::1\/)/.test(address))
  return row(isLocal ? 'local' : 'lan', peerUrl)
}

function mailRow({ localUrl, mail, peer, web, hasNetwork, home }: NodeFacts): Rows['mail'] {
  const current = mail.relays.filter(({ retired }) => !retired)
  const address = (current.find(({ state }) => state === 'connected') ?? current[0])?.address ?? null
  if (localUrl === null) return row(mail.state === 'off' ? 'off' : 'paused')
  if (mail.state === 'ready') return row('ready', address)
  if (!home && peer.relays.some(({ state, mailbox }) => state === 'connected' && mailbox)) return row('relay')
  if (mail.state === 'off') {
    // Offer mailboxes only if they would run. In the other modes, “Connect over the internet” turns them on.
    const wouldWork = peer.mode === 'internet' || peer.mode === 'manual' || peer.torOnly || isPublic(web)
    return row('off', null, wouldWork ? 'turn-on-mail' : null)
  }
  if (mail.state === 'paused' || mail.state === 'unused') return row(mail.state)
  if (!hasNetwork) return row('offline', address)
  return mail.state === 'failed' ? row('down', address, 'check') : row('connecting', address)
}

function fediverseRow({ localUrl, username, profile, hasNetwork, home }: NodeFacts): Rows['fediverse'] {
  if (username === undefined) return row('no-profile', null, 'create-profile')
  if (!profile) return row('off', null, 'publish-profile')
  const address = profile.url && `@${username}@${new URL(profile.url).host}`
  if (!isPublic(profile)) return row('local', address)
  if (!home && localUrl === null) return row('down', address)
  if (!home && !hasNetwork) return row('offline', address)
  const state = webStates[profile.health]
  return row(state === 'connecting' ? 'unchecked' : state, address)
}

/** Names the first route that works, or else the first route that fails. Without any route, says who can connect locally. */
function headlineOf({ server, peer, mail, fediverse }: Rows): Headline {
  if (server.state === 'stopped' || server.state === 'home' || server.state === 'home-away') return server.state
  const routes: [Headline, boolean][] = [
    ['web', server.state === 'public'],
    ['direct', peer.state === 'direct'],
    ['relay', peer.state === 'relay'],
    ['mail', mail.state === 'ready'],
    ['unchecked', server.state === 'unchecked'],
  ]
  const route = routes.find(([, works]) => works)?.[0]
  if (fediverse.state === 'no-profile' && (route || mail.state === 'unused')) return 'no-profile'
  const states = [server.state, peer.state, mail.state]
  const others: [Headline, boolean][] = [
    ['offline', states.includes('offline')],
    ['relay-down', peer.state === 'relay-down'],
    ['relay-refused', peer.state === 'relay-refused'],
    ['mail-down', mail.state === 'down'],
    ['address-down', server.state === 'down'],
    ['peer-failed', peer.state === 'failed'],
    ['connecting', states.includes('connecting')],
    ['lan', peer.state === 'lan' || peer.state === 'outgoing'],
    ['devices', server.state === 'lan' || server.state === 'devices'],
  ]
  return route ?? others.find(([, applies]) => applies)?.[0] ?? 'local'
}

export function summarize(facts: NodeFacts): NodeOverview {
  const rows = { server: serverRow(facts), peer: peerRow(facts), mail: mailRow(facts), fediverse: fediverseRow(facts) }
  const headline = headlineOf(rows)
  const isReached = ['home', 'web', 'direct', 'relay', 'mail'].includes(headline)
  const isFailing = headline !== 'stopped' && Object.values(rows).some(({ tone }) => tone === 'warning')
  return { headline, tone: isReached ? 'good' : isFailing ? 'warning' : 'neutral', home: facts.home?.name ?? null, rows }
}
