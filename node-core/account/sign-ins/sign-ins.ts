/** Manages sessions. All are kept in memory, so revocation is immediate. Renewable sessions are also stored in the database. */

import type { KeyObject } from 'node:crypto'
import type { AccessToken, DeviceToken, PublicKey } from '../../contract/api/auth.ts'
import type { SignedEvent } from '../../contract/api/sync.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Capability, SessionId } from '../../contract/method.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import { checkRefreshToken, createDeviceChallenges, refreshTokenOf, splitRefreshToken } from './device-proofs.ts'
import { createLinks } from './links.ts'
import { createChallenges, parsePublicKey, proofBytes, verifyProof } from './proofs.ts'
import type { SessionRecord, SessionStore } from './store.ts'
import { createTokens, type NodeKey, tokenLifetime } from './tokens.ts'

/** A session expires after this long without renewal. */
export const sessionLifetime = 90 * DAY
/** Sessions per account. The least recently used is evicted. */
const MAX_SESSIONS_PER_ACCOUNT = 100
/** Sessions per device. Each browser tab has its own. */
const MAX_SESSIONS_PER_DEVICE = 16

interface Live {
  readonly record: SessionRecord
  readonly key: KeyObject | undefined
  readonly ended: AbortController
  /** When it was opened with a link that is a proof. A restart forgets this. */
  provenAt?: number
  /** When its token was last presented. `record.used` changes only when the token is renewed. */
  askedAt?: number
}

/** An active session with a valid token. */
export interface ActiveSession {
  readonly account: Did
  readonly session: SessionId
  /** The authenticated device. Absent for sessions from a sign-in link. */
  readonly device?: Did
  readonly capabilities: readonly Capability[]
  /** Aborted when the session ends. */
  readonly ended: AbortSignal
}

/** Queries the current authorization state of devices. */
export interface DeviceCheck {
  /** The device's capabilities, or undefined if it has no valid grant. */
  capabilitiesOf(account: Did, device: Did): readonly Capability[] | undefined
  /** Whether it was granted and then revoked. */
  isRevoked(account: Did, device: Did): boolean
  /** Whether its chain has forked. */
  isForked(account: Did, device: Did): boolean
  /** Throws if the node refuses a device despite its valid grant. */
  assertAccepted?(account: Did, device: Did): Promise<void>
  /** Registers an unknown device if its first event holds a root grant. Otherwise does nothing. */
  introduce(account: Did, device: Did, first: SignedEvent): Promise<void>
}

export type SignIns = Awaited<ReturnType<typeof createSignIns>>

/** Creates the session manager and loads stored sessions. */
export async function createSignIns({
  clock,
  random,
  nodeKey,
  store,
  devices,
}: {
  clock: Clock
  random: RandomBytes
  nodeKey: NodeKey
  store: SessionStore
  devices: DeviceCheck
}) {
  const links = createLinks({ clock, random })
  const challenges = createChallenges({ clock, random })
  const deviceChallenges = createDeviceChallenges({ clock, random }, nodeKey.did)
  const tokens = createTokens({ clock, nodeKey })
  const live = new Map<SessionId, Live>()

  const endOf = ({ key, device, used, created }: SessionRecord) =>
    key || device ? used + sessionLifetime : created + tokenLifetime
  const admit = (record: SessionRecord) =>
    live.set(record.id, {
      record,
      key: record.key && parsePublicKey(record.key),
      ended: new AbortController(),
    })
  const find = (id: SessionId): Live | undefined => {
    const found = live.get(id)
    return found && endOf(found.record) > clock.now() ? found : undefined
  }
  /** Ended sessions that could not be deleted because the disk was full. Retried with each later deletion. */
  const owed = new Map<SessionId, SessionRecord>()
  const endAll = async (which: (record: SessionRecord) => boolean): Promise<void> => {
    const records = [...live.values()].map(({ record }) => record).filter(which)
    for (const record of records) {
      const { id } = record
      owed.set(id, record)
      // Revoke in memory first, so access ends even if the write fails.
      live.get(id)?.ended.abort(new VivimError('session-expired'))
      live.delete(id)
      challenges.forget(id)
    }
    const gone = [...owed.values()]
    try {
      await store.delete(gone)
    } catch (error) {
      if (!isVivimError(error, 'storage-full')) throw error
      const detail = 'The sessions have ended, but will return after a restart unless you free disk space first.'
      throw new VivimError('storage-full', detail, { cause: error })
    }
    for (const { id } of gone) owed.delete(id)
  }
  const tokenFor = async (record: SessionRecord): Promise<AccessToken> => {
    const { id: session, account, capabilities } = record
    const { token, expires } = await tokens.issue({ account, session, capabilities, expires: clock.now() + tokenLifetime })
    return { accessToken: token, expiresAt: expires, session, account, capabilities: [...capabilities], instance: nodeKey.did }
  }
  const ownActive = (claims: Omit<ActiveSession, 'ended'>): ActiveSession => {
    const found = find(claims.session)
    if (!found || found.record.account !== claims.account || found.record.device?.did !== claims.device)
      throw new VivimError('session-expired')
    found.askedAt = clock.now()
    const active = { ...claims, ended: found.ended.signal }
    if (!claims.device) return active
    const granted = devices.capabilitiesOf(claims.account, claims.device)
    if (!granted) throw new VivimError('session-expired')
    return { ...active, capabilities: claims.capabilities.filter((one) => granted.includes(one)) }
  }
  /**
   * Adds a session, evicting the least recently used. On a full disk it lasts until restart, so users can still sign in to
   * free space.
   */
  const begin = async (record: SessionRecord): Promise<void> => {
    await ignoreStorageFull(endAll((one) => endOf(one) <= record.created))
    const mine = [...live.values()].map((one) => one.record).filter(({ account }) => account === record.account)
    mine.sort((a, b) => b.used - a.used)
    const surplus = new Set(mine.slice(MAX_SESSIONS_PER_ACCOUNT - 1))
    if (record.device) {
      const { did } = record.device
      for (const one of mine.filter(({ device }) => device?.did === did).slice(MAX_SESSIONS_PER_DEVICE - 1)) surplus.add(one)
    }
    if (surplus.size > 0) await ignoreStorageFull(endAll((one) => surplus.has(one)))
    await ignoreStorageFull(store.put(record))
    admit(record)
  }
  const deviceTokenFor = async (record: SessionRecord): Promise<DeviceToken> => {
    const { id: session, account, device } = record
    const granted = device && devices.capabilitiesOf(account, device.did)
    if (!granted) throw new VivimError('session-expired')
    // Compute before awaiting, since a concurrent refresh could advance the counter.
    const refreshToken = refreshTokenOf(session, device.family)
    const claims = { account, session, device: device.did, capabilities: granted }
    const { token, expires } = await tokens.issue({ ...claims, expires: clock.now() + tokenLifetime })
    return { ...claims, capabilities: [...granted], accessToken: token, expiresAt: expires, instance: nodeKey.did, refreshToken }
  }

  for (const record of await store.all()) admit(record)
  const sweep = () => endAll((record) => endOf(record) <= clock.now())
  await ignoreStorageFull(sweep())

  return {
    /** Loads the stored sessions of an account that was opened later. */
    async load(account: Did): Promise<void> {
      for (const record of await store.all(account)) if (!owed.has(record.id)) admit(record)
    },

    /** Ends the streams and links of an account that is closing. Its stored sessions stay valid. */
    unload(account: Did): void {
      links.revoke(account)
      for (const [id, { record, ended }] of live) {
        if (record.account !== account) continue
        ended.abort(new VivimError('unavailable'))
        live.delete(id)
        challenges.forget(id)
      }
    },

    /** Creates a sign-in link and returns its path and fragment. */
    createLink(
      account: Did,
      capabilities: readonly Capability[],
      proof = false,
      promised?: string,
    ): { link: string; expires: number } {
      const { secret, expires } = links.create({ account, capabilities, proof }, promised)
      return { link: `/#link=${secret}`, expires }
    },

    /** Exchanges a link's secret for a session. Error: `link-invalid`. */
    async redeemLink(secret: string, key: PublicKey | undefined, name: string | undefined): Promise<AccessToken> {
      if (key) parsePublicKey(key)
      const grant = links.redeem(secret)
      if (!grant) throw new VivimError('link-invalid')
      const now = clock.now()
      const record: SessionRecord = {
        account: grant.account,
        capabilities: grant.capabilities,
        id: toBase32(random(16)) as SessionId,
        name: name ?? null,
        created: now,
        used: now,
        key,
      }
      await begin(record)
      const opened = live.get(record.id)
      if (opened && grant.proof) opened.provenAt = now
      return tokenFor(record)
    },

    /** Also works for unknown sessions, so it does not reveal which exist. */
    challenge(session: SessionId): { challenge: string; expires: number } {
      return challenges.create(session, find(session) !== undefined)
    },

    /** Exchanges a signed challenge for an access token. Errors: `session-expired`, `unauthenticated`. */
    async renew(session: SessionId, challenge: string, signature: string): Promise<AccessToken> {
      const fresh = challenges.take(session, challenge)
      const found = find(session)
      if (!found?.key) throw new VivimError('session-expired')
      const proven = fresh && verifyProof(found.key, proofBytes(challenge, nodeKey.did, session), signature)
      if (!proven) throw new VivimError('unauthenticated', 'Invalid signature or challenge. Request a new challenge.')
      found.record.used = clock.now()
      // A full disk must not sign users out. Only the last-used time is lost.
      await ignoreStorageFull(store.touch(found.record))
      // The session may have ended during the write.
      if (live.get(session) !== found) throw new VivimError('session-expired')
      return tokenFor(found.record)
    },

    /** Creates a device challenge, whether or not the account is hosted here. */
    deviceChallenge: (account: Did): { challenge: string; expires: number } => deviceChallenges.create(account),

    /**
     * Signs in a device with a signed challenge. Only a caller that proved the key gets `device-revoked`, `device-forked` or
     * `device-unconfirmed`; every other failure is `unauthenticated`.
     */
    async signInDevice(
      proof: { account: Did; device: Did; challenge: string; signature: string; address?: string | undefined },
      first?: SignedEvent,
    ): Promise<DeviceToken> {
      const { account, device, address } = proof
      const proven = deviceChallenges.answer(proof)
      if (proven && first) await devices.introduce(account, device, first)
      const granted = devices.capabilitiesOf(account, device)
      if (proven && devices.isRevoked(account, device)) throw new VivimError('device-revoked')
      if (proven && devices.isForked(account, device)) throw new VivimError('device-forked')
      if (!proven || !granted)
        throw new VivimError('unauthenticated', 'The signature or challenge is invalid, or the device is not authorized.')
      await devices.assertAccepted?.(account, device)
      const now = clock.now()
      const record: SessionRecord = {
        account,
        capabilities: granted,
        id: toBase32(random(16)) as SessionId,
        name: null,
        created: now,
        used: now,
        key: undefined,
        device: { did: device, family: { secret: random(32), turn: 1 }, address },
      }
      await begin(record)
      return deviceTokenFor(record)
    },

    /**
     * Rotates a device's tokens. Errors: `unauthenticated` (invalid token), `session-expired` (session ended or token
     * reused).
     */
    async refreshDevice(refreshToken: string): Promise<DeviceToken> {
      const given = splitRefreshToken(refreshToken)
      const found = find(given.session)
      const device = found?.record.device
      if (!device) throw new VivimError('session-expired')
      const verdict = checkRefreshToken(given, device.family)
      if (verdict === 'none') throw new VivimError('unauthenticated')
      if (verdict === 'used' || !devices.capabilitiesOf(found.record.account, device.did)) {
        await endAll((record) => record.id === given.session)
        throw new VivimError('session-expired')
      }
      device.family.turn++
      found.record.used = clock.now()
      const next = deviceTokenFor(found.record)
      // On a full disk the counter is not saved, so the device must sign in again after a restart.
      await ignoreStorageFull(store.touch(found.record))
      if (live.get(given.session) !== found) throw new VivimError('session-expired')
      return next
    },

    /** Ends every session of a device: its tokens and streams, at once. */
    async endDevice(account: Did, device: Did): Promise<void> {
      await endAll((record) => record.account === account && record.device?.did === device)
    },

    /** The devices that are signed in. */
    signedInDevices: (account: Did): ReadonlyMap<Did, number> => {
      const seen = new Map<Did, number>()
      for (const { record } of live.values())
        if (record.device && record.account === account)
          seen.set(record.device.did, Math.max(record.used, seen.get(record.device.did) ?? 0))
      return seen
    },

    /**
     * Resolves a token to its session, synchronously if cached. Errors: `unauthenticated` (invalid or expired token),
     * `session-expired`.
     */
    verify(token: string): ActiveSession | Promise<ActiveSession> {
      const claims = tokens.verify(token)
      return claims instanceof Promise ? claims.then(ownActive) : ownActive(claims)
    },

    /** Ends expired sessions and their streams, which never recheck their token. */
    sweep,

    provenAt: (session: SessionId): number | undefined => find(session)?.provenAt,

    /** Whether a session is still active. */
    lasts: (session: SessionId): boolean => find(session) !== undefined,

    /** When each session of the account's devices last made a request. */
    lastRequests: (account: Did): { device: Did; time: number }[] =>
      [...live.values()].flatMap(({ record: { device, used, ...record }, askedAt = 0 }) =>
        device && record.account === account ? { device: device.did, time: Math.max(used, askedAt) } : [],
      ),

    /** An account's sessions, the last used first. */
    list(account: Did): (Omit<SessionRecord, 'key'> & { expires: number })[] {
      return [...live.values()]
        .map(({ record }) => record)
        .filter((record) => record.account === account && endOf(record) > clock.now())
        .sort((a, b) => b.used - a.used)
        .map((record) => ({ ...record, expires: endOf(record) }))
    },

    /** Ends one of an account's sessions. Error: `not-found`. */
    async end(account: Did, session: SessionId): Promise<void> {
      const known = live.get(session)?.record ?? owed.get(session)
      if (known?.account !== account) throw new VivimError('not-found')
      await endAll((record) => record.id === session)
    },

    /** Revokes all of an account's sessions, tokens, streams and unused links. */
    async endAccount(account: Did): Promise<void> {
      links.revoke(account)
      await endAll((record) => record.account === account)
    },
  }
}

/** Awaits a best-effort write, ignoring a full disk or busy database. */
const ignoreStorageFull = (written: Promise<void>): Promise<void> => written.catch(ignoreErrors('storage-full', 'storage-busy'))
