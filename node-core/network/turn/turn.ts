import { createHmac, hash } from 'node:crypto'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import type { IceServer } from '../../contract/api/social/calls.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import type { Peer } from '../../ports/p2p.ts'
import { activeRelays, callRpc, defineRpc, type PeerHost, serveRpc, stunServersOf, within } from '../p2p/index.ts'

const CREDENTIAL_SECONDS = 6 * 3600
const RELAY_TIMEOUT_MS = 3000

type TurnContext = ContextWith<'config' | 'clock'>

const credentials = z.object({ username: z.string().max(200), credential: z.string().max(200) })
/** For members. The server is on the relay's own host, so a relay cannot direct traffic at a third party. */
const relayTurn = defineRpc(
  'relay/turn',
  z.null(),
  z.object({ port: z.int().min(1).max(65_535), credentials: credentials.nullable() }).nullable(),
)

/** The name is hashed because it travels in clear text. It is stable so that coturn's `user-quota` applies. */
function credentialsFor(secret: string, user: string, now: number): z.output<typeof credentials> {
  const username = `${Math.floor(now / 1000) + CREDENTIAL_SECONDS}:${hash('sha256', `${secret} ${user}`).slice(0, 16)}`
  return { username, credential: createHmac('sha1', secret).update(username).digest('base64') }
}

export function serveTurn(peer: Peer, { config, clock }: TurnContext, isMember: (peer: string) => boolean): Promise<void> {
  return serveRpc(peer, relayTurn, (_, from) => {
    if (!isMember(from)) throw new VivimError('forbidden')
    const { stunPort: port, turnSecret } = config
    return port ? { port, credentials: turnSecret ? credentialsFor(turnSecret, from, clock.now()) : null } : null
  })
}

async function serversOfRelay(peer: Peer, address: string): Promise<IceServer[]> {
  const offered = await callRpc(peer, targetOf(address), relayTurn, null, within(peer, RELAY_TIMEOUT_MS)).catch(() => null)
  if (!offered) return []
  const [, kind, name] = address.split('/')
  const server = `${kind === 'ip6' ? `[${name}]` : name}:${offered.port}`
  const turn = offered.credentials && { urls: [`turn:${server}`, `turn:${server}?transport=tcp`], ...offered.credentials }
  return [{ urls: [`stun:${server}`] }, ...(turn ? [turn] : [])]
}

/** The configured servers, or else those of the node's relays, and of the account's mail relays if those have no TURN. */
export async function findIceServers(
  { config, clock }: TurnContext,
  host: PeerHost,
  account: Did,
  ofMailRelays: (account: Did) => Promise<IceServer[]>,
): Promise<IceServer[]> {
  const settings = host.settings()
  const stun = stunServersOf(settings).map((server) => ({ urls: [`stun:${server}`] }))
  if (config.turnServers.length > 0 && config.turnSecret)
    return [...stun, { urls: [...config.turnServers], ...credentialsFor(config.turnSecret, account, clock.now()) }]
  const relays = activeRelays(settings)
  const peer = relays.length > 0 ? await host.settled() : undefined
  const offered = peer ? (await Promise.all(relays.map((address) => serversOfRelay(peer, address)))).flat() : []
  if (!offered.some(({ username }) => username))
    return [...(await ofMailRelays(account)), ...stun, ...(stun.length === 0 ? offered : [])]
  return [...stun, ...offered.filter(({ username }) => username !== undefined || stun.length === 0)]
}
