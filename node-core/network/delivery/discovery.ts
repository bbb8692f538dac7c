/** Finds accounts by invite link, DID, WebFinger, DNS TXT record or directory. */

import { isIP } from 'node:net'
import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { findInvite } from '../../contract/social/invite-text.ts'
import { isOverlayHost } from '../../contract/tunnel.ts'
import { type HttpClient, isLoopbackHost, type TxtLookup } from '../../ports/web.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import type { Contacts } from './contacts.ts'
import { responseError } from './outbound/failures.ts'
import type { Resolved, Resolver } from './types.ts'
import { type Card, cardInInvite, MAX_CARD_BYTES, verifyGrants } from './wire/card.ts'
import { fromText, parseObject } from './wire/encoding.ts'
import { type ActorId, isDid } from './wire/message.ts'
import { readShortInvite, type ShortInvite } from './wire/short-invite.ts'

export const CONTACTS_PATH = '/.well-known/vivim/contacts'
const LOOKUP_TIMEOUT_MS = 20_000
const linksSchema = z.array(
  z
    .object({ rel: z.string(), type: z.string(), href: z.string().max(2048) })
    .partial()
    .catch({}),
)

/** Splits `handle@host[:port]` or `host[:port]`. Error: `bad-request`. */
export function parseAddress(text: string, allowLoopback: boolean): { name: string | undefined; origin: URL } {
  const [, name, host] = /^(?:acct:|@)?(?:([^\s@/:?#]{1,128})@)?([^\s@/?#\\]{1,260})$/.exec(text) ?? []
  const origin = host ? URL.parse(`https://${host}`) : null
  if (!origin || !/[.:]|^localhost$/.test(origin.hostname))
    throw new VivimError('bad-request', 'Expected handle@host, a DID or an invite link.')
  const isPlain = isOverlayHost(origin.hostname) || (allowLoopback && isLoopbackHost(origin.hostname))
  return { name, origin: isPlain ? new URL(`http://${host}`) : origin }
}

export const webFingerUrl = (origin: URL, name: string): string =>
  `${origin.origin}/.well-known/webfinger?resource=${encodeURIComponent(`acct:${name}@${origin.host}`)}`

/** The actor URL of a handle. Errors: `not-found`, those of the client. */
export async function webFinger(http: HttpClient, origin: URL, name: string, signal: AbortSignal): Promise<string> {
  const headers = { accept: 'application/jrd+json, application/json' }
  const response = await http.request(webFingerUrl(origin, name), { headers, limit: 64 * 1024, signal })
  if (response.status !== 200) throw responseError(response)
  const { links } = parseObject(response.body) ?? {}
  const self = linksSchema
    .safeParse(links)
    .data?.find(({ rel, type = '' }) => rel === 'self' && /^application\/(activity|ld)\+json/.test(type))
  if (!self?.href) throw new VivimError('not-found', 'The WebFinger response names no ActivityPub actor.')
  await http.check(self.href)
  return self.href
}

interface DiscoveryDeps {
  http: HttpClient
  txt: TxtLookup
  contacts: Contacts
  resolvers: readonly Resolver[]
  /** Throws unless this node may contact the URL's host. */
  permit(url: URL): void
  enabled(): boolean
  /** The card that this node itself serves at `origin`, if that is its own. */
  ownCard(origin: string, who: Did): Promise<Uint8Array | undefined>
  stopping: AbortSignal
}
export type Discovery = ReturnType<typeof createDiscovery>

export function createDiscovery({ clock, config }: ContextWith<'clock' | 'config'>, deps: DiscoveryDeps) {
  const { http, contacts, stopping } = deps
  const confirmations = new LRUCache<string, Promise<boolean>>({ ...entryLimit(5000), ttl: MINUTE })

  function checked(who: Did, bytes: Uint8Array | undefined): Card {
    const card = bytes && verifyGrants(bytes, clock.now())
    if (card?.account !== who) throw new VivimError('not-found', 'No contact card was found for that account.')
    return card
  }
  async function fetchCard(origin: string, who: Did, signal: AbortSignal): Promise<Card> {
    const own = await deps.ownCard(origin, who)
    if (own) return checked(who, own)
    const response = await http.request(`${origin}${CONTACTS_PATH}/${who}`, { limit: 2 * MAX_CARD_BYTES, signal })
    if (response.status !== 200) throw responseError(response)
    const { card } = parseObject(response.body) ?? {}
    return checked(who, typeof card === 'string' ? fromText(card) : undefined)
  }

  /** Asks `origins`, the resolvers and the directories in turn, and returns the first card that is news. */
  async function refresh(
    account: Did,
    who: Did,
    origins: readonly string[],
    outer: AbortSignal,
    home?: ShortInvite,
  ): Promise<Card | undefined> {
    if (!deps.enabled()) throw new VivimError('network-off')
    const known = await contacts.get(account, who)
    const at = (origin: string) => () => fetchCard(origin, who, outer)
    const by = (resolver: Resolver) => async () =>
      checked(who, await resolver(who, AbortSignal.any([outer, AbortSignal.timeout(LOOKUP_TIMEOUT_MS)]), home))
    for (const source of [...origins.map(at), ...deps.resolvers.map(by), ...config.directories.map(at)]) {
      const best = await source()
        .then((card) => contacts.learn(account, card))
        .catch(() => undefined)
      if (best && (!known || Buffer.compare(best.bytes, known.bytes) !== 0)) return best
    }
    return undefined
  }

  async function resolveInvite(
    account: Did,
    found: NonNullable<ReturnType<typeof findInvite>>,
    signal: AbortSignal,
  ): Promise<Did> {
    const short = readShortInvite(found)
    if (!short) return (await contacts.learn(account, verifyGrants(cardInInvite(found.link).bytes, clock.now()))).account
    const who = short.account
    // A known card is good enough, unless the link names addresses that it lacks.
    const known = await contacts.get(account, who)
    const isCurrent =
      known?.instance === short.instance &&
      (short.mail?.addresses ?? []).every((address) => known.mail?.addresses.includes(address)) &&
      short.urls.every((url) => known.urls.includes(url)) &&
      short.peers.every((address) => known.peers.includes(address) || known.relays.includes(address.replace('/p2p-circuit', '')))
    if (isCurrent || (await refresh(account, who, short.urls, signal, short)) || known) return who
    throw new VivimError('peer-unreachable', 'The person who made the invite seems to be offline.')
  }

  /** A VIVIM actor resolves to its DID only if the account's own card names that origin. */
  async function resolveUrl(account: Did, text: string, signal: AbortSignal): Promise<ActorId> {
    const url = URL.parse(text)
    if (!url || text.length > 2048) throw new VivimError('bad-request', 'That is not a valid URL.')
    const who = url.pathname.replace(/^\/actor\//, '')
    if (!isDid(who)) return http.check(text).then(() => url.href)
    const card = await fetchCard(url.origin, who, signal)
    if (!card.urls.includes(url.origin)) throw new VivimError('not-found', 'The account is not hosted there. It may have moved.')
    await contacts.learn(account, card)
    return who
  }
  const resolveHandle = async (account: Did, origin: URL, name: string, signal: AbortSignal): Promise<Resolved> => ({
    id: await resolveUrl(account, await webFinger(http, origin, name, signal), signal),
    handle: `${name}@${origin.host}`,
  })

  /** Reads `did=<did>; pds=<url>` at `_vivim_pds.<domain>`. */
  async function delegation(origin: URL): Promise<{ who: Did; pds: URL } | undefined> {
    deps.permit(origin)
    if (isIP(origin.hostname) || !origin.hostname.includes('.')) return undefined
    for (const record of await deps.txt(`_vivim_pds.${origin.hostname}`)) {
      const field = (name: string): string => new RegExp(`(?:^|;)\\s*${name}=([^;\\s]+)`).exec(record)?.[1] ?? ''
      const [who, pds] = [field('did'), URL.parse(field('pds'))]
      if (isDid(who) && pds) return { who, pds }
    }
    return undefined
  }
  async function resolveAddress(account: Did, address: string, signal: AbortSignal): Promise<Resolved> {
    const { name, origin } = parseAddress(address, config.allowLoopbackPeers)
    if (name === undefined) {
      const found = await delegation(origin)
      if (!found) throw new VivimError('not-found', 'The domain names no account. Try handle@host.')
      return { id: await resolveUrl(account, `${found.pds.origin}/actor/${found.who}`, signal) }
    }
    // WebFinger comes first because TLS authenticates it. DNS answers can be forged.
    return resolveHandle(account, origin, name, signal).catch(async (error: unknown) => {
      const found = isVivimError(error, 'not-found', 'peer-unreachable') && (await delegation(origin))
      if (!found) throw error
      return resolveHandle(account, found.pds, name, signal)
    })
  }

  /** The first of the card's hosts that confirms hosting the account. Failures are cached too. */
  async function confirmedHost({ account: who, urls }: Card): Promise<string | undefined> {
    for (const origin of urls) {
      const key = `${origin} ${who}`
      if (!confirmations.has(key)) {
        // Directories serve anyone's card, but a node serves DID documents only for its own accounts.
        const confirm = async (): Promise<boolean> => {
          if (await deps.ownCard(origin, who)) return true
          const { body } = await http.request(`${origin}/actor/${who}/did.json`, { limit: 64 * 1024, signal: stopping })
          const { alsoKnownAs } = parseObject(body) ?? {}
          if (!Array.isArray(alsoKnownAs) || !alsoKnownAs.includes(who)) return false
          confirmations.set(key, Promise.resolve(true), { ttl: HOUR })
          return true
        }
        confirmations.set(
          key,
          confirm().catch(() => false),
        )
      }
      if (await confirmations.get(key)) return new URL(origin).host
    }
    return undefined
  }

  return {
    refresh,
    confirmedHost,
    async resolve(account: Did, text: string, signal = stopping): Promise<Resolved> {
      const who = text.trim()
      const invite = findInvite(who)
      if (invite) return { id: await resolveInvite(account, invite, signal) }
      if (isDid(who)) {
        if ((await contacts.get(account, who)) ?? (await refresh(account, who, [], signal))) return { id: who }
        throw new VivimError('not-found', 'No address is known for that DID. Ask for an invite link.')
      }
      const [, host, name] = /^https?:\/\/([^/]+)\/@([^/@?#]+)\/?$/.exec(who) ?? []
      if (name) return resolveAddress(account, `${name}@${host}`, signal)
      return /^https?:\/\//.test(who) ? { id: await resolveUrl(account, who, signal) } : resolveAddress(account, who, signal)
    },
  }
}
