/**
 * The home node tells the account's other computers its addresses, so that they show the right links and can dial it.
 * Invariant: addresses count only with their node's signature. Any device can write a record, and sync sends a token to them.
 */
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { attempt } from '../../contract/attempt.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isLoopbackUrl } from '../../contract/loopback-url.ts'
import { parsePeerUrl, peerUrlOf } from '../../contract/peer-url.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import type { TransportHost } from '../delivery/index.ts'
import type { PeerHost } from '../p2p/index.ts'
import type { Tunnel } from '../tunnel/index.ts'

const PAUSE_MS = 1000
const MAX_PEER_ADDRESSES = 8

const addressesSchema = z.object({
  links: z.url().nullable(),
  profile: z.url().nullable(),
  /** For sync. These never enter a card or a link. */
  web: z.array(z.url({ protocol: /^https$/ })).max(4),
  peer: z.string().refine(parsePeerUrl).nullable(),
})
type Addresses = z.output<typeof addressesSchema>
/** By instance. A record stays while another computer stands in. Nodes up to 0.6.0 write none. */
export const homeAddresses = defineCollection({
  name: 'computers.addresses',
  source: 'none',
  subject: 'account',
  schema: z.object({ json: z.string(), signature: z.instanceof(Uint8Array) }),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** Undefined unless that node has signed its record. */
export async function readHomeAddresses(
  { records }: ContextWith<'records'>,
  account: Did,
  instance: Did,
): Promise<Addresses | undefined> {
  const stored = await records(account).get(homeAddresses, instance)
  if (!stored || !attempt(() => verifyFor('home-addresses', Buffer.from(stored.json), stored.signature, instance)))
    return undefined
  return attempt(() => addressesSchema.parse(JSON.parse(stored.json)))
}

/** Sync relies on TLS alone, so a tunnel provider that ends TLS would read the whole library. */
export const syncOrigins = (
  publicUrl: string | undefined,
  { url, traits }: Pick<ReturnType<Tunnel['status']>, 'url' | 'traits'>,
): string[] =>
  [publicUrl, traits?.readers === 'nobody' ? url : undefined].flatMap((one) =>
    one?.startsWith('https:') && !isLoopbackUrl(one) ? one : [],
  )

interface AddressDeps {
  delivery: Pick<
    TransportHost,
    'holdsHomeRole' | 'onCard' | 'onNetworkChange' | 'otherComputers' | 'otherNodes' | 'profileUrl' | 'publicUrl'
  >
  tunnel: Pick<Tunnel, 'status'>
  host: Pick<PeerHost, 'id' | 'settled'>
  /** `url`: where to sync with that node unless the user has added it. */
  setRoutes(account: Did, routes: readonly { instance: Did; web: readonly string[]; url: string | undefined }[]): Promise<void>
}

export function createHomeAddresses(
  context: ContextWith<'accounts' | 'config' | 'host' | 'instance' | 'onCommit' | 'records' | 'scheduler'>,
  { delivery, tunnel, host, setRoutes }: AddressDeps,
): FeatureHooks {
  const { config, instance, records } = context
  const tasks = context.scheduler.scope('sharing addresses with your other computers')
  let phase: 'created' | 'syncing' | 'running' = 'created'

  async function own(account: Did): Promise<Addresses> {
    const all = (await delivery.otherComputers(account)).length > 0 ? ((await host.settled())?.addresses() ?? []) : []
    const direct = all.flatMap((address) => /^(\/ip4\/[\d.]+\/tcp\/\d+)\/p2p\/\w+$/.exec(address)?.[1] ?? [])
    return {
      links: delivery.publicUrl() ?? null,
      profile: delivery.profileUrl() ?? null,
      web: syncOrigins(config.publicUrl, tunnel.status()),
      peer: direct.length > 0 ? peerUrlOf(host.id, direct.sort().slice(0, MAX_PEER_ADDRESSES)) : null,
    }
  }
  async function publish(account: Did): Promise<void> {
    if ((await delivery.otherNodes(account)).length === 0 || !(await delivery.holdsHomeRole(account))) return
    const current = await own(account)
    const stored = await readHomeAddresses(context, account, instance.did)
    const isEmpty = current.web.length === 0 && !current.peer && (!current.links || isLoopbackUrl(current.links))
    if (stored ? isDeepStrictEqual(stored, current) : isEmpty) return
    const json = JSON.stringify(current)
    const signature = signFor('home-addresses', Buffer.from(json), instance.privateKey)
    await records(account).update((batch) => batch.put(homeAddresses, instance.did, { json, signature }))
  }
  async function follow(account: Did): Promise<void> {
    const computers = await delivery.otherComputers(account)
    const routes = (await records(account).all(homeAddresses)).map(async ({ key }) => {
      const { web = [], peer } = (await readHomeAddresses(context, account, key as Did)) ?? {}
      // A node that listens is reached over libp2p by the computer that it has added.
      const url = web[0] ?? (phase === 'syncing' && peer ? peer : undefined)
      return { instance: key as Did, web, url: computers.some((one) => one.instance === key) ? url : undefined }
    })
    await setRoutes(account, await Promise.all(routes))
  }

  function review(account: Did, delay = PAUSE_MS): void {
    if (phase === 'created') return
    tasks.soon(account, delay, async () => {
      if (!context.accounts().some(({ did }) => did === account)) return
      // A hosted user could otherwise have this node probe the operator's network.
      if (account === context.host.first) await follow(account)
      if (phase === 'running') await publish(account).catch(ignoreErrors())
    })
  }
  function begin(given: typeof phase): void {
    if (config.databaseUrl === undefined) phase = given
    for (const { did } of context.accounts()) review(did, 0)
  }
  delivery.onCard(({ account }) => review(account))
  delivery.onNetworkChange(() => {
    for (const { did } of context.accounts()) review(did)
  })
  context.onCommit((id, contentOnly, changes) => {
    const account = !contentOnly && !changes && context.accounts().find((open) => open.id === id)
    if (account) review(account.did)
  })
  return { start: () => begin('running'), startSync: () => begin('syncing'), stop: tasks.stop }
}
