/**
 * Pending pairings. Kept in memory, so a restart cancels them. Only a home server's pairing is stored, through `onChange`.
 * Invariants: only one device can claim a pairing, and its keys are then fixed. Confirmation requires a claim and the
 * fingerprint the user saw. A code stops working after too many wrong guesses. The key of the backups is never stored.
 */

import { encode } from '@ipld/dag-cbor'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Grant } from '../../contract/events.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { canHaveFullAccess, fingerprintOf } from '../../contract/pairing.ts'
import { verifyFor } from '../../crypto/signing.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import { isSameSecret } from '../../util/bytes.ts'

export const pairingLifetime = 10 * MINUTE
/** Wrong guesses allowed per pairing. Keeps the chance of guessing the 40-bit code below 10^-11. */
export const MAX_WRONG_CODES = 10
/** Pairings per account. The oldest is evicted. */
const MAX_PAIRINGS = 8

/** The details a device submits when it claims a pairing. */
export interface Claim {
  readonly device: Did
  /** Its X25519 public key, 32 bytes in base64url. */
  readonly encryption: string
  readonly name: string
  readonly kind: Grant['kind']
}
export interface OpenPairing {
  readonly id: string
  readonly account: Did
  readonly expires: number
  /** 32 bytes in base64url; undefined once it was claimed. */
  readonly secret: string | undefined
  /** Undefined once claimed or after too many wrong guesses. */
  readonly code: string | undefined
  readonly claim: (Claim & { readonly fingerprint: string }) | undefined
  readonly homeServer?: string
  readonly restore?: true
}
type Outcome = { readonly state: 'waiting' | 'refused' } | { readonly state: 'confirmed'; readonly grant: string }

export interface Entry {
  readonly id: string
  readonly account: Did
  readonly secret: string
  readonly code: string
  /** The address of the home server that it is for. */
  readonly homeServer?: string
  /** Whether the pairing restores that home server from its backups. */
  readonly restore?: true
  expires: number
  misses: number
  claimed: { readonly claim: Claim; readonly secret: string; readonly ticket: string } | undefined
  confirming: boolean
  outcome: Outcome
}

/** The bytes a claiming device signs (purpose `pairing`), proving key possession and protecting its details from tampering. */
export const claimBytes = (secret: string, { device, encryption, name, kind }: Claim, instance?: Did): Uint8Array =>
  encode([secret, device, encryption, name, kind, ...(instance ? [instance] : [])])

/** The bytes that a claiming device signs to get the key of the backups. */
export const backupKeyBytes = (ticket: string, key: string): Uint8Array => encode(['backup-key', ticket, key])

export type Pairings = ReturnType<typeof createPairings>

export interface PairingsDeps {
  clock: Clock
  random: RandomBytes
  /** Whether a device's chain has forked. If so, it must pair with a new key. */
  isForked(account: Did, device: Did): boolean
  isRevoked(account: Did, device: Did): boolean
  /** Whether a grant is void. If so, the device must pair with a new key. */
  isVoid(account: Did, grant: Grant): boolean
  /** False if this node may not add devices, and does not know this one. */
  canApprove?(account: Did, device: Did): boolean
}

export function createPairings({ clock, random, isForked, isRevoked, isVoid, canApprove }: PairingsDeps) {
  let entries: Entry[] = []
  const backupKeys = new WeakMap<Entry, Uint8Array>()
  const listeners: ((account: Did, entry: Entry | undefined) => void)[] = []
  function changed({ account, homeServer }: Entry): void {
    const entry = entries.find((one) => one.account === account && one.homeServer)
    if (homeServer) for (const listener of listeners) listener(account, entry)
  }
  function prolong(entry: Entry): void {
    entry.expires = Math.max(entry.expires, clock.now() + pairingLifetime)
  }
  const current = (): Entry[] => {
    entries = entries.filter(({ expires }) => expires > clock.now())
    return entries
  }
  const pending = (account: Did, id: string): Entry => {
    const found = current().find((entry) => entry.id === id && entry.account === account && entry.outcome.state === 'waiting')
    if (!found) throw new VivimError('not-found', 'That pairing has expired or ended.')
    if (found.confirming) throw new VivimError('conflict', 'That pairing is being confirmed.')
    return found
  }
  const shown = ({ id, account, expires, secret, code, misses, claimed, homeServer, restore }: Entry): OpenPairing => ({
    ...(restore && { restore }),
    ...(homeServer && { homeServer }),
    id,
    account,
    expires,
    secret: claimed ? undefined : secret,
    code: claimed || misses >= MAX_WRONG_CODES ? undefined : code,
    claim: claimed && {
      ...claimed.claim,
      fingerprint: fingerprintOf(claimed.claim.device, claimed.claim.encryption),
    },
  })
  /** Finds a pairing by secret or code. Compares every entry in constant time to avoid timing leaks. */
  const meant = (secret: string): Entry | undefined => {
    const byCode = secret.length < 43
    const fits = ({ misses, ...entry }: Entry) =>
      isSameSecret(byCode ? entry.code : entry.secret, secret) &&
      (!byCode || misses < MAX_WRONG_CODES || entry.claimed?.secret === secret)
    const found = current().filter(fits)[0]
    if (!found && byCode) for (const entry of entries) if (!entry.claimed) entry.misses++
    return found
  }
  const withSecret = (account: Did, secret: string): Entry | undefined =>
    current().filter((entry) => isSameSecret(entry.secret, secret) && entry.account === account)[0]
  const withTicket = (ticket: string): Entry | undefined =>
    current().filter(({ claimed }) => claimed && isSameSecret(claimed.ticket, ticket))[0]

  return {
    /** Calls `listener` with the account's pairing for a home server, whenever that has changed. */
    onChange: (listener: (typeof listeners)[number]): void => void listeners.push(listener),
    restore: (entry: Entry): void => void entries.push({ ...entry, confirming: false }),

    create(account: Did, homeServer?: string, restore = false): OpenPairing {
      const entry: Entry = {
        id: toBase32(random(16)),
        account,
        secret: Buffer.from(random(32)).toString('base64url'),
        code: toBase32(random(5)),
        expires: clock.now() + pairingLifetime,
        misses: 0,
        claimed: undefined,
        confirming: false,
        outcome: { state: 'waiting' },
        ...(homeServer && { homeServer, expires: clock.now() + DAY, misses: MAX_WRONG_CODES }),
        ...(homeServer && restore && { restore }),
      }
      const mine = current().filter((one) => one.account === account && !one.homeServer === !homeServer)
      const surplus = new Set(homeServer ? mine : mine.slice(0, Math.max(0, mine.length - MAX_PAIRINGS + 1)))
      entries = [...entries.filter((one) => !surplus.has(one)), entry]
      changed(entry)
      return shown(entry)
    },

    /** An account's pending pairings, newest first. */
    list: (account: Did): OpenPairing[] =>
      current()
        .filter((entry) => entry.account === account && entry.outcome.state === 'waiting')
        .map(shown)
        .reverse(),

    /**
     * Claims a pairing with a 64-byte device signature. Only the same device can repeat the claim.
     * Errors: `event-signature` (not counted as a guess); `device-forked`, or `device-revoked` if `grant` is void (retry
     * with a new key); `other-account` if `grant` is for another account; `event-not-granted` if this node could
     * never approve it; otherwise `pairing-invalid`.
     */
    claim(
      secret: string,
      claim: Claim,
      signature: Uint8Array,
      grant?: Grant,
      instance?: Did,
    ): { account: Did; ticket: string; expires: number } {
      if (!verifyFor('pairing', claimBytes(secret, claim, instance), signature, claim.device))
        throw new VivimError('event-signature')
      const found = meant(secret)
      if (!found || (found.claimed && (found.claimed.secret !== secret || !same(found.claimed.claim, claim))))
        throw new VivimError('pairing-invalid')
      if (found.homeServer && !canHaveFullAccess(claim.kind)) throw new VivimError('pairing-invalid')
      if (grant && grant.account !== found.account) throw new VivimError('other-account')
      if (canHaveFullAccess(claim.kind) && isRevoked(found.account, claim.device)) throw new VivimError('device-revoked')
      if (isForked(found.account, claim.device)) throw new VivimError('device-forked')
      if (grant?.device === claim.device && isVoid(found.account, grant)) throw new VivimError('device-revoked')
      if (canApprove?.(found.account, claim.device) === false)
        throw new VivimError('event-not-granted', 'That node may not add devices. Pair with the computer that added it.')
      if (!found.claimed) {
        found.claimed = { claim, secret, ticket: Buffer.from(random(32)).toString('base64url') }
        prolong(found)
        changed(found)
      }
      return { account: found.account, ticket: found.claimed.ticket, expires: found.expires }
    },

    /** The pairing of a link, with the device that claimed it. */
    find(account: Did, secret: string): { device: Did | undefined; isConfirmed: boolean; restore: boolean } | undefined {
      const found = withSecret(account, secret)
      return (
        found && {
          device: found.claimed?.claim.device,
          isConfirmed: found.outcome.state === 'confirmed',
          restore: !!found.restore,
        }
      )
    },

    /** Returns the key of the backups, if the approved device has signed `key`. Errors: `pairing-invalid`, `event-signature`. */
    backupKey(ticket: string, key: string, signature: Uint8Array): Uint8Array {
      const found = withTicket(ticket)
      const backupKey = found && backupKeys.get(found)
      if (!found?.claimed || !backupKey) throw new VivimError('pairing-invalid')
      if (!verifyFor('pairing', backupKeyBytes(ticket, key), signature, found.claimed.claim.device))
        throw new VivimError('event-signature')
      return backupKey
    },

    /** Call this once the device that used the pairing link has joined the account. */
    forgetBackupKey(account: Did, secret: string): void {
      const found = withSecret(account, secret)
      if (found) backupKeys.delete(found)
    },

    /** Keeps a confirmed pairing from expiring while its device copies the account. */
    extend(account: Did, secret: string): void {
      const found = withSecret(account, secret)
      if (found?.outcome.state === 'confirmed') prolong(found)
    },

    /** Ends a pairing whose device has stopped waiting, unless the user has decided. A home server may only be restarting. */
    withdraw(ticket: string): void {
      const found = withTicket(ticket)
      if (found?.outcome.state === 'waiting' && !found.confirming && !found.homeServer)
        entries = entries.filter((one) => one !== found)
    },

    /** The state of a ticket's pairing. Error: `pairing-invalid`. */
    progress(ticket: string): Outcome & { expires: number } {
      const found = withTicket(ticket)
      if (!found) throw new VivimError('pairing-invalid')
      return { ...found.outcome, expires: found.expires }
    },

    /**
     * Calls `grant` for the claiming device if its fingerprint matches, and returns the result.
     * Errors: `not-found`; `conflict` (unclaimed, different device or already being confirmed); `bad-request` if a restore lacks
     * `backupKey` or another pairing has one; those of `grant`, which can be retried.
     */
    async confirm<T extends { grant: string }>(
      account: Did,
      id: string,
      fingerprint: string,
      grant: (claim: Claim) => Promise<T>,
      backupKey?: Uint8Array,
    ): Promise<T> {
      const found = pending(account, id)
      const claim = shown(found).claim
      if (!found.claimed || claim?.fingerprint !== fingerprint)
        throw new VivimError('conflict', 'The fingerprint does not match the waiting device. Check it again.')
      if (!found.restore !== !backupKey) throw new VivimError('bad-request', 'backupKey: a restore needs it, and only a restore.')
      found.confirming = true
      try {
        const made = await grant(found.claimed.claim)
        found.outcome = { state: 'confirmed', grant: made.grant }
        if (backupKey) backupKeys.set(found, backupKey)
        // Extend the expiry, so the device can still fetch a last-moment confirmation.
        prolong(found)
        if (!entries.includes(found)) entries = [...entries, found]
        changed(found)
        return made
      } finally {
        found.confirming = false
      }
    },

    /** Errors: `not-found`, `conflict` while it is being confirmed. */
    cancel(account: Did, id: string): void {
      const found = pending(account, id)
      if (found.claimed) found.outcome = { state: 'refused' }
      else entries = entries.filter((one) => one !== found)
      changed(found)
    },
  }
}

const same = (a: Claim, b: Claim): boolean =>
  a.device === b.device && a.encryption === b.encryption && a.name === b.name && a.kind === b.kind
