/** Each local account's home node, encryption keys and own contact card. */
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter, type RecordBatch } from '../../base/records/index.ts'
import { did, time } from '../../contract/api/fields.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type X25519KeyPair, x25519Of } from '../../crypto/x25519.ts'
import type { PeriodKeys } from './computer-types.ts'
import { createCredentials } from './credentials.ts'
import type { Addresses, Mailboxes, Prekey } from './types.ts'
import { type CardFields, inviteLink, mailboxesSchema, parseCard, signCard } from './wire/card.ts'
import { bytesOf, CLOCK_SKEW_MS, toText } from './wire/encoding.ts'
import { samePeriods } from './wire/periods.ts'
import type { Signer } from './wire/proof.ts'
import { supportedHere, supportsSchema } from './wire/support.ts'

const homeSchema = z.object({
  device: did,
  instance: did,
  term: time,
  /** The public key and lasting addresses that contacts were last told. */
  key: bytesOf(32),
  urls: z.array(z.string()),
  relays: z.array(z.string()),
  mail: mailboxesSchema.optional(),
  /** For the cards that the account's other nodes sign, which may run another version. */
  supports: supportsSchema,
  /** The revocations that preceded the key: see `Credentials.epoch`. */
  epoch: z.string(),
  /** Never stored. A concurrent claim lost, but contacts prefer its card. */
  isOutranked: z.boolean().optional(),
})
type Home = z.infer<typeof homeSchema> & {
  /** Never stored. The concurrent claim that lost to this one. */
  loser?: Home
}
/** Of concurrent claims, the last writer's wins, as in every release. */
const homes = defineCollection<Home>({
  name: 'delivery.home',
  source: 'none',
  subject: 'account',
  schema: homeSchema,
  merge: (older, newer) => ({ ...newer, loser: older, ...(older.term >= newer.term && { term: older.term, isOutranked: true }) }),
  repeated: 'bookkeeping',
})
const HOME = 'home'
/** A revoked computer's old claim wins when its changes are brought back. The current key is then in the claim that lost. */
const keyFor = (epoch: string, home: Home | undefined): Home['key'] | undefined =>
  home && (home.epoch === epoch ? home.key : keyFor(epoch, home.loser))
/** The lasting keys. One record per key, never deleted: keys that two devices create concurrently both survive, and late messages still open. */
const keyPairs = defineCollection({
  name: 'delivery.key',
  source: 'none',
  subject: 'none',
  schema: z.object({ publicKey: bytesOf(32), privateKey: bytesOf(32) }),
  merge: lastWriter,
  repeated: 'key',
})

export const identityCollections = [homes, keyPairs]

interface Identity {
  readonly home: Home
  readonly here: boolean
  readonly keys: readonly X25519KeyPair[]
}
export type Identities = ReturnType<typeof createIdentities>

interface IdentityDeps {
  periodKeys: PeriodKeys
  addresses(): Promise<Addresses>
  prekeyOf(account: Did): Promise<Prekey | undefined>
  mailboxesOf(account: Did): Promise<Mailboxes | undefined>
  /** Called when the home record was dated by a clock that has since been set back. Contacts refuse cards until it is replaced. */
  onMisdated(account: Did): void
}

const mailField = (mail: Mailboxes | undefined): Pick<CardFields, 'mail'> =>
  mail ? { mail: { key: new Uint8Array(mail.key), addresses: [...mail.addresses] } } : {}
const mailText = (mail: Mailboxes | undefined): string => (mail ? `${toText(mail.key)} ${mail.addresses.join()}` : '')

export function createIdentities(
  context: ContextWith<'accounts' | 'clock' | 'instance' | 'random' | 'records' | 'storage'>,
  { periodKeys, addresses, prekeyOf, mailboxesOf, onMisdated }: IdentityDeps,
) {
  const { accountOf, clock, instance, reader, writer } = context
  const credentialsOf = createCredentials(context)
  const loaded = new Map<Did, Promise<Identity | undefined>>()
  const signers = new Map<Did, Signer & { fields: CardFields; inputs: string }>()
  const active = new Set<Did>()

  async function load(account: Did): Promise<Identity | undefined> {
    const records = context.records(account)
    const home = await records.get(homes, HOME)
    if (!home) return undefined
    active.add(account)
    const here = home.device === accountOf(account).device && (await credentialsOf(account)).chain !== undefined
    return { home, here, keys: (await records.all(keyPairs)).map(({ value }) => value) }
  }
  /** Undefined unless the account is open here and activated. */
  async function get(account: Did): Promise<Identity | undefined> {
    // An entry can be loaded while its account is closing.
    if (!context.accounts().some((open) => open.did === account)) loaded.delete(account)
    else if (!loaded.has(account)) loaded.set(account, load(account))
    return loaded.get(account)?.catch((error: unknown) => {
      loaded.delete(account)
      throw error
    })
  }
  async function required(account: Did): Promise<Identity> {
    const identity = await get(account)
    if (!identity) throw new VivimError('profile-needed')
    return identity
  }

  /** Names this node as the home node, with a new key if a device was revoked since the last one was made. */
  async function claim(batch: RecordBatch, account: Did): Promise<void> {
    const { id, device } = accountOf(account)
    const before = await batch.get(homes, HOME)
    const { epoch } = await credentialsOf(account)
    let key = keyFor(epoch, before)
    if (!key) {
      const pair = x25519Of(context.random(32))
      key = pair.publicKey
      batch.put(keyPairs, toText(key), pair)
    }
    const { urls, relays } = await addresses()
    const term = nextTime(before?.term)
    const mail = mailField(await mailboxesOf(account))
    batch.put(homes, HOME, {
      device,
      instance: instance.did,
      term,
      key,
      epoch,
      urls: [...urls],
      relays: [...relays],
      supports: [...supportedHere],
      ...mail,
    })
    await periodKeys.announce(batch, account)
    await writer.execute([
      { sql: 'INSERT INTO delivery_home (account, device) VALUES (?, ?) ON CONFLICT DO NOTHING', parameters: [id, device] },
    ])
    batch.afterCommit(() => {
      loaded.delete(account)
      active.add(account)
    })
  }

  /** Later than `last`, unless that came from a clock so far ahead that nobody accepted it. */
  const nextTime = (last = 0): number => (isFuture(last) ? clock.now() : Math.max(clock.now(), last + 1))
  const isFuture = (moment: number): boolean => moment > clock.now() + CLOCK_SKEW_MS

  /** Whether this node should take over, or is the home node and has news for its contacts. */
  async function needsClaim(account: Did): Promise<boolean> {
    const { home, here } = await required(account)
    const { chain, epoch, devices } = await credentialsOf(account)
    if (!chain) return false
    if (!here) {
      const sql = 'SELECT 1 FROM delivery_home WHERE account = ? AND device = ?'
      return devices.get(home.device)?.revoked || (await reader.get(sql, [accountOf(account).id, home.device])) !== undefined
    }
    const current = await addresses()
    // Only additions count, because tunnels and relays are missing for a moment after each start.
    const added = (['urls', 'relays'] as const).some((kind) => current[kind].some((one) => !home[kind].includes(one)))
    const hasMoved = added || mailText(home.mail) !== mailText(await mailboxesOf(account))
    // The account's other nodes sign cards with the stored list.
    const isUpdated = supportedHere.some((addition) => !home.supports?.includes(addition))
    if (hasMoved || isUpdated) return true
    return home.epoch !== epoch || home.instance !== instance.did || isFuture(home.term) || home.isOutranked === true
  }

  /** Any node can sign. Its card points at the home node, and never outranks that node's own card. */
  async function signer(account: Did): Promise<Signer & { fields: CardFields }> {
    const { home, here } = await required(account)
    const { chain, version } = await credentialsOf(account)
    if (!chain) throw new VivimError('forbidden', 'This node’s device may not share.')
    const { urls, peers, relays } = here ? await addresses() : { ...home, peers: [] }
    if (here && isFuture(home.term)) onMisdated(account)
    const prekey = here ? await prekeyOf(account) : undefined
    const mail = here ? await mailboxesOf(account) : home.mail
    const periods = await (here ? periodKeys.own(account) : periodKeys.announcedBy(account, home.device))
    const inputs = JSON.stringify([version, home.device, home.term, urls, peers, relays, prekey?.until, mailText(mail)])
    const before = signers.get(account)
    if (before?.inputs === inputs && samePeriods(before.card.periods, periods) && !isFuture(before.card.sequence)) return before
    const fields: CardFields = {
      account,
      term: home.term,
      instance: home.instance,
      key: home.key,
      ...(periods && { periods }),
      ...chain,
      urls: [...urls],
      peers: [...peers],
      relays: [...relays],
      ...mailField(mail),
      supports: here ? [...supportedHere] : (home.supports ?? []),
      ...(prekey && { prekey: { key: new Uint8Array(prekey.key), until: prekey.until } }),
      sequence: here ? nextTime(before?.card.sequence) : 0,
    }
    const key = accountOf(account).deviceKey
    const next = { key, fields, inputs, card: parseCard(signCard(fields, key)) }
    signers.set(account, next)
    return next
  }

  return {
    get,
    required,
    claim,
    /** Whether the account's only claims are among kept changes, where they have no effect. */
    async hasLostHome(account: Did): Promise<boolean> {
      if (!context.accounts().some((open) => open.did === account)) return false
      const sql = `SELECT 1 FROM device d WHERE d.account = ? AND d.kept IS NOT NULL
        AND NOT EXISTS (SELECT 1 FROM projection p WHERE p.account = d.account AND (p.position IS NOT NULL OR p.version = 0))`
      if (!(await reader.get(sql, [accountOf(account).id]))) return false
      const records = context.records(account)
      return !(await records.isEmpty(keyPairs)) && !(await records.get(homes, HOME)) && !!(await credentialsOf(account)).chain
    },
    needsClaim,
    signer,
    anyActive: (): boolean => active.size > 0,
    invalidate: (account: Did): void => void loaded.delete(account),
    forget(account: Did): void {
      loaded.delete(account)
      signers.delete(account)
    },
    isHome: async (account: Did): Promise<boolean> => (await get(account))?.here === true,
    isRevoked: async (account: Did, device: Did): Promise<boolean> =>
      Boolean((await credentialsOf(account)).devices.get(device)?.revoked),
    canSign: async (account: Did): Promise<boolean> =>
      (await get(account)) !== undefined && (await credentialsOf(account)).chain !== undefined,
    async activate(batch: RecordBatch, account: Did): Promise<void> {
      if (!(await batch.get(homes, HOME))) await claim(batch, account)
    },
    async keyEpoch(account: Did): Promise<{ epoch: string; isKeyCurrent: boolean }> {
      const { epoch } = await credentialsOf(account)
      return { epoch, isKeyCurrent: (await get(account))?.home.epoch === epoch }
    },
    async describeHome(account: Did): Promise<{ device: Did | null; name: string | null; here: boolean }> {
      const identity = await get(account)
      if (!identity) return { device: null, name: null, here: false }
      const { device } = identity.home
      return { device, name: (await credentialsOf(account)).devices.get(device)?.name ?? null, here: identity.here }
    },
    async invite(account: Did, handle: string | undefined): Promise<string> {
      const { fields, key } = await signer(account)
      // Revocations would overflow a QR code. The full card replaces this one with the first message.
      const sequence = Math.max(0, fields.sequence - 1)
      return inviteLink(signCard({ ...fields, ...(handle && { handle }), revocations: [], sequence }, key))
    },
  }
}
