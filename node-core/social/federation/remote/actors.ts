/** A bounded cache of remote actors and their keys. A key counts only if its owner's own document lists it. */

import { createPublicKey, type KeyObject } from 'node:crypto'
import { base58 } from '@scure/base'
import { LRUCache } from 'lru-cache'
import { backoff } from '../../../contract/backoff.ts'
import { HOUR } from '../../../contract/durations.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Clock } from '../../../ports/clock.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import type { RemoteProfile } from '../../people/index.ts'
import { htmlToText } from '../markup/from-html.ts'
import { type Document, documentsOf, hasType, idOf, idsOf, isDocument, listOf, sameOrigin, textOf } from '../vocabulary.ts'
import { Busy, type Client, isOutage } from './client.ts'

export interface RemoteActor {
  readonly id: string
  readonly inbox: string
  readonly sharedInbox: string | undefined
  readonly outbox: string | undefined
  readonly followers: string | undefined
  readonly following: string | undefined
  readonly isGroup: boolean
  readonly aliases: readonly string[]
  readonly keys: ReadonlyMap<string, KeyObject>
  readonly profile: RemoteProfile
  readonly fetched: number
}
export interface Actors {
  /** Fetches as `account` unless the cached result is younger than `maxAge` milliseconds. Failures are cached too. */
  get(account: Did, id: string, maxAge?: number): Promise<RemoteActor>
  /** Takes the profile from the actor's own Update. Keys are only ever fetched, so that a replay cannot restore an old one. */
  updateProfile(actor: RemoteActor, document: Document): RemoteProfile
}

export const RECHECK_MS = 60_000
const MAX_AGE_MS = 6 * HOUR
const MAX_ACTORS = 5000
const MAX_CACHED_CHARACTERS = 8_000_000
const MAX_FAILURES = 1000
const MAX_KEYS = 4

export function createActors(client: Pick<Client, 'get'>, clock: Clock): Actors {
  const known = new LRUCache<string, RemoteActor>({
    max: MAX_ACTORS,
    maxSize: MAX_CACHED_CHARACTERS,
    sizeCalculation: (actor) => JSON.stringify([actor, ...actor.keys.keys()]).length,
  })
  // Kept apart, so that made-up actors cannot evict real ones.
  const failures = new LRUCache<string, { until: number; count: number; error: unknown }>(entryLimit(MAX_FAILURES))
  const pending = new Map<string, Promise<RemoteActor>>()

  async function keysOf(account: Did, id: string, document: Document): Promise<Map<string, KeyObject>> {
    const keys = new Map<string, KeyObject>()
    for (const entry of ['publicKey', 'assertionMethod'].flatMap((name) => listOf(document[name]).slice(0, MAX_KEYS))) {
      const keyId = idOf(entry)
      if (!keyId || !sameOrigin(keyId, id)) continue
      const described = isDocument(entry) ? entry : await client.get(account, keyId).catch(() => undefined)
      const key = described && idOf(described['owner'] ?? described['controller']) === id && parseKey(described)
      if (key) keys.set(keyId, key)
    }
    return keys
  }

  async function store(account: Did, id: string, document: Document): Promise<RemoteActor> {
    const inbox = idOf(document['inbox'])
    if (!inbox || !hasType(document, 'Person', 'Service', 'Application', 'Group', 'Organization'))
      throw new VivimError('bad-request', 'The document is not an actor with an inbox.')
    const actor: RemoteActor = {
      id,
      inbox,
      sharedInbox: idOf(documentsOf(document['endpoints'])[0]?.['sharedInbox']),
      outbox: idOf(document['outbox']),
      followers: idOf(document['followers']),
      following: idOf(document['following']),
      isGroup: hasType(document, 'Group'),
      aliases: idsOf(document['alsoKnownAs']).slice(0, 20),
      keys: await keysOf(account, id, document),
      profile: profileOf(id, document, clock.now()),
      fetched: clock.now(),
    }
    known.set(id, actor)
    return actor
  }

  async function load(account: Did, id: string): Promise<RemoteActor> {
    try {
      const actor = await store(account, id, await client.get(account, id))
      failures.delete(id)
      return actor
    } catch (error) {
      if (error instanceof Busy || isVivimError(error, 'domain-blocked', 'network-off')) throw error
      const count = (failures.get(id)?.count ?? 0) + 1
      // An outage is often brief, so the first retry may follow at once.
      const wait = !isOutage(error) ? RECHECK_MS : count === 1 ? 0 : backoff({ first: 1000, most: RECHECK_MS }, count - 1)
      failures.set(id, { until: clock.now() + wait, count, error })
      throw error
    }
  }

  return {
    updateProfile(actor, document) {
      const profile = profileOf(actor.id, document, clock.now())
      known.set(actor.id, { ...actor, profile })
      return profile
    },
    async get(account, id, maxAge = MAX_AGE_MS) {
      const actor = known.get(id)
      if (actor && clock.now() - actor.fetched < maxAge) return actor
      const failure = failures.get(id)
      if (failure && clock.now() < failure.until) throw failure.error
      return pending.getOrInsertComputed(id, () => load(account, id).finally(() => pending.delete(id)))
    },
  }
}

/** Accepts Ed25519, and RSA of 2048 to 8192 bits with an exponent that is cheap to verify with. */
export function parseKey(document: Document): KeyObject | undefined {
  try {
    const multibase = textOf(document, 'publicKeyMultibase', 64)
    if (multibase.startsWith('z6Mk')) {
      const x = Buffer.from(base58.decode(multibase.slice(1)).subarray(2)).toString('base64url')
      return createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } })
    }
    const key = createPublicKey(textOf(document, 'publicKeyPem', 4000))
    const { modulusLength = 0, publicExponent = 0n } = key.asymmetricKeyDetails ?? {}
    const rsa = key.asymmetricKeyType === 'rsa' && modulusLength >= 2048 && modulusLength <= 8192 && publicExponent < 2n ** 32n
    return rsa || key.asymmetricKeyType === 'ed25519' ? key : undefined
  } catch {
    return undefined
  }
}

function profileOf(id: string, document: Document, now: number): RemoteProfile {
  // Without `@` and spaces, a name cannot pose as an address on another host.
  const handle = textOf(document, 'preferredUsername', 128).replace(/[^\p{L}\p{N}_.-]/gu, '') || 'unknown'
  // Cloned, because a slice of a string keeps the whole string in memory.
  return structuredClone({
    handle,
    name: textOf(document, 'name', 100) || handle,
    bio: htmlToText(textOf(document, 'summary', 10_000)).slice(0, 1000),
    avatar: idOf(documentsOf(document['icon'])[0]?.['url'] ?? document['icon']),
    url: idOf(document['url']) ?? id,
    updated: now,
  })
}
