/** The account's key for Delta Chat, and its two addresses. They are on the relays that the account's own mailboxes use. */
import { withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { Mailboxes } from './mailboxes.ts'
import { tell } from './messages.ts'
import { type Addresses, allPeers, type Identity, identities, keptEpochs, ownAddresses, SELF, storedIdentity } from './records.ts'
import { generateKey, keyListing, readPrivateKey } from './wire/openpgp.ts'

const ADDRESSES = 2
const MAX_RETIRED = 4
/** How long a relay is left alone after it gave no address. An unreachable one often means that this computer is offline. */
const WAIT_MS = { refused: 7 * DAY, unreachable: 5 * MINUTE }

type Login = Addresses['logins'][number]
export const activeIn = (logins: readonly Login[]): Login[] => logins.filter(({ retired }) => retired === null)

export type Identities = ReturnType<typeof createIdentities>

export function createIdentities(deps: DeltaChatDeps, signal: AbortSignal) {
  const { context, delivery, mail } = deps
  const { records, clock } = context
  const exclusive = createLocks()
  const revoking = new Map<Did, Promise<unknown>>()
  const avoided = createCache<{ until: number }>(context, {
    name: 'delta-chat.avoided-relay',
    source: 'none',
    subject: 'none',
    time: ({ until }) => until,
    limits: () => ({ items: 20, bytes: Infinity }),
  })
  const accountKeyOf = async (account: Did): Promise<string> => (await delivery.card(account)).key.toHex()

  /** `isStrict` also counts a revocation after which the home node has yet to replace the account's key. */
  async function validIdentity(account: Did, isStrict: boolean): Promise<Identity | undefined> {
    let identity = await storedIdentity(records(account))
    if (!identity) return undefined
    const { epoch, isKeyCurrent } = await delivery.keyEpoch(account)
    // A revoked computer's old identity wins when its changes are brought back, so those that lost count too.
    for (; identity; identity = identity.loser) {
      if (identity.accountKey === (await accountKeyOf(account)) && (isKeyCurrent || !isStrict)) return identity
      if ((await records(account).get(keptEpochs, identity.fingerprint)) === epoch) return identity
    }
    return undefined
  }

  /** Undefined before the first link, and from the revocation of a lost device until the next link. */
  async function current(account: Did): Promise<Identity | undefined> {
    const identity = await validIdentity(account, false)
    if (identity || !revoking.has(account)) return identity
    await revoking.get(account)
    return await validIdentity(account, false)
  }

  /** Runs the revocation of a device that was not lost, and keeps the identity in use. */
  function keepThrough(account: Did, revoke: () => Promise<unknown>): Promise<void> {
    const work = exclusive(`revoke ${account}`, async () => {
      const identity = await validIdentity(account, true)
      await revoke()
      if (!identity) return
      const { epoch } = await delivery.keyEpoch(account)
      await withAllowance('protective', () =>
        records(account).update((batch) => batch.put(keptEpochs, identity.fingerprint, epoch)),
      )
    })
    revoking.set(account, Promise.allSettled([work]))
    return work
  }

  async function listed({ privateKey }: Identity, logins: Login[], time: number): Promise<Addresses> {
    const addresses = activeIn(logins).map(({ address }) => address)
    return { logins, time, key: await keyListing(await readPrivateKey(privateKey), addresses, time) }
  }
  /** An identity of release 0.4.0 has one address, and no record of it until that changes. */
  const addressesOf = (account: Did, identity: Identity): Promise<Addresses> =>
    records(account).cached(
      [ownAddresses],
      identity.fingerprint,
      async () =>
        (await records(account).get(ownAddresses, identity.fingerprint)) ??
        (await listed(identity, [{ ...identity.login, retired: null }], 0)),
    )

  async function signUp(account: Did, host: string): Promise<Login | undefined> {
    const result = await mail.extra.signUp(account, host, signal)
    if (typeof result !== 'string') return { ...result, retired: null }
    await avoided.put(account, host, { until: clock.now() + WAIT_MS[result] })
    return undefined
  }

  /** Undefined if no relay gives an address. */
  const ensure = (account: Did): Promise<Identity | undefined> =>
    exclusive(account, async () => {
      const existing = await current(account)
      if (existing) return existing
      const hosts = (await mail.extra.hosts(account)).slice(0, ADDRESSES)
      const logins = (await Promise.all(hosts.map((host) => signUp(account, host)))).filter((one) => one !== undefined)
      if (!logins[0]) return undefined
      const { retired: _, ...login } = logins[0]
      const identity = { login, ...(await generateKey(clock.now())), accountKey: await accountKeyOf(account) }
      const addresses = await listed(identity, logins, clock.now())
      await records(account).update((batch) => {
        batch.put(identities, SELF, identity)
        batch.put(ownAddresses, identity.fingerprint, addresses)
      })
      return identity
    })

  async function save(account: Did, identity: Identity, logins: Login[], before: Addresses): Promise<void> {
    const kept = [...logins.filter(({ retired }) => retired !== null).slice(-MAX_RETIRED), ...activeIn(logins)]
    // A phone keeps the list with the latest date, which is in seconds.
    const addresses = await listed(identity, kept, Math.max(clock.now(), before.time + 1000))
    const phones = (await allPeers(records(account))).filter(
      (peer) => peer.identity === identity.fingerprint && (peer.isFriend || peer.own),
    )
    await withAllowance('protective', () =>
      records(account).update((batch) => {
        batch.put(ownAddresses, identity.fingerprint, addresses)
        // Every mail carries the key, and the deletion of a message that never existed shows nothing.
        for (const { id } of phones) tell(deps, batch, account, id, { text: '🚮', deletes: ['addresses@localhost'] })
      }),
    )
  }

  /** Adds a second address, and replaces one that is lost. An address stays listed until another has taken its place. */
  const provision = (account: Did, identity: Identity, mailboxes: Mailboxes): Promise<void> =>
    exclusive(account, async () => {
      const before = await addressesOf(account, identity)
      const hosts = await mail.extra.hosts(account)
      const problemOf = ({ address }: Login) => mailboxes.find(address)?.status().problem
      // The account's own mailboxes leave a relay that stays down, also if this node was restarted meanwhile.
      const isLost = (login: Login): boolean =>
        !!mailboxes.find(login.address)?.isLost() || (!!problemOf(login) && !hosts.includes(login.host))
      let { logins } = before
      for (const host of hosts) {
        const active = activeIn(logins)
        const here = active.find((one) => one.host === host)
        // A relay that has only lost the address can give a new one.
        const isNeeded = here
          ? isLost(here) && problemOf(here) === 'login-refused'
          : active.filter((one) => !isLost(one)).length < ADDRESSES
        if (!isNeeded || ((await avoided.get(account, host))?.until ?? 0) > clock.now()) continue
        const created = await signUp(account, host)
        const old = here ?? active.find(isLost)
        if (created) logins = [...logins.map((one) => (one === old ? { ...one, retired: clock.now() } : one)), created]
      }
      if (logins !== before.logins) await save(account, identity, logins, before)
    })

  return { current, ensure, keepThrough, addressesOf, provision }
}
