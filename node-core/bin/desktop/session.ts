/** The windows' session: created from a sign-in link and renewed with a key that never leaves this process. */

import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import type { AccessToken } from '../../contract/api/auth.ts'
import { publicKey as publicKeyType } from '../../contract/api/auth.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { NodeClient } from '../client/client.ts'

/** Renew a token this many milliseconds before it expires. */
const renewMarginMs = 5 * MINUTE
/** Retry delay after a failed renewal, in milliseconds. */
const retryDelayMs = 10_000

export interface SessionTime {
  /** Milliseconds since 1970. */
  now(): number
  /** Calls `listener` after a sleep that timers may have missed, or with `refused` set when the token was rejected. */
  onLook(listener: (refused: boolean) => void): void
}

/**
 * Supplies fresh tokens until `signal` aborts, then ends the session. A session ended remotely is replaced, because the
 * windows belong to the local user.
 */
export async function keepSession(
  node: Pick<NodeClient, 'call'>,
  give: (token: AccessToken) => void,
  time: SessionTime,
  signal: AbortSignal,
): Promise<void> {
  let looked = new AbortController()
  let refused = false
  time.onLook((now) => {
    refused ||= now
    looked.abort()
  })
  const rest = async (milliseconds: number): Promise<void> => {
    looked = new AbortController()
    if (!refused) await sleep(milliseconds, AbortSignal.any([signal, looked.signal]))
  }
  let own = await begin(node)
  for (;;) {
    give(own.token)
    /** When the next token is due. */
    let due = own.token.expiresAt - renewMarginMs
    for (;;) {
      await rest(Math.max(1000, due - time.now()))
      if (signal.aborted) break
      if (!refused && time.now() < due) continue
      refused = false
      try {
        const token = await renew(node, own)
        give(token)
        due = token.expiresAt - renewMarginMs
      } catch (error) {
        if (isVivimError(error, 'session-expired', 'unauthenticated')) break
        // Retry later: the store may be busy, and the current token may still be valid.
        due = time.now() + retryDelayMs
      }
    }
    await node.call('sessions.end', { session: own.token.session }).catch(() => undefined)
    for (let next: OwnSession | undefined; next === undefined;) {
      if (signal.aborted) return
      next = await begin(node).catch(() => undefined)
      if (next) own = next
      else await rest(retryDelayMs)
    }
  }
}

interface OwnSession {
  /** The session's first token. */
  readonly token: AccessToken
  readonly key: KeyObject
}

async function begin(node: Pick<NodeClient, 'call'>): Promise<OwnSession> {
  const keys = generateKeyPairSync('ed25519')
  const publicKey = publicKeyType.parse(keys.publicKey.export({ format: 'jwk' }))
  const { link } = await node.call('links.create', {})
  const token = await node.call('auth.link', { secret: link.slice('/#link='.length), publicKey, name: 'Desktop app' })
  return { token, key: keys.privateKey }
}

/** Returns a new token. Throws `session-expired` or `unauthenticated` if the session has ended. */
async function renew(node: Pick<NodeClient, 'call'>, { token: { session, instance }, key }: OwnSession): Promise<AccessToken> {
  const { challenge, audience } = await node.call('auth.renew-challenge', { session })
  if (audience !== instance) throw new VivimError('session-expired')
  const proof = sign(null, Buffer.from(`vivim/v1/session\0${challenge}\0${audience}\0${session}`), key)
  return await node.call('auth.renew', { session, challenge, signature: proof.toString('base64url') })
}

/** Resolves when the time is over, or when the signal aborts. */
const sleep = (milliseconds: number, signal: AbortSignal): Promise<void> =>
  wait(milliseconds, undefined, { signal, ref: false }).catch(() => undefined)
