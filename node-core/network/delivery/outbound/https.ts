/** The HTTPS transport: a handshake, then `POST /inbox`. */

import { LRUCache } from 'lru-cache'
import { HOUR, MINUTE } from '../../../contract/durations.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { HttpClient } from '../../../ports/web.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import type { Handshake } from '../handshake.ts'
import type { Transport } from '../types.ts'
import { MAX_ENVELOPE_BYTES } from '../wire/envelope.ts'
import { isFinal, statedError } from './failures.ts'

/** Only the recipient's node can reject a message. Whatever else is wrong with an address, another one may work. */
function unreachable(cause: unknown): never {
  throw isFinal(cause) && cause.code !== 'domain-blocked' ? new VivimError('peer-unreachable', cause.detail, { cause }) : cause
}

export function httpsTransport(http: HttpClient, handshake: Handshake): Transport {
  const instances = new LRUCache<string, Did>({ ...entryLimit(5000), ttl: HOUR })

  async function post(origin: string, instance: Did, body: Uint8Array, signal: AbortSignal): Promise<Uint8Array | undefined> {
    if (instances.get(origin) !== instance) instances.set(origin, await handshake.initiate(origin, signal).catch(unreachable))
    if (instances.get(origin) !== instance) throw new VivimError('not-home', 'A different node answers at that address.')
    const headers = { 'content-type': 'application/activity+json' }
    const response = await http
      .request(`${origin}/inbox`, { body, headers, signal, limit: MAX_ENVELOPE_BYTES, timeout: MINUTE })
      .catch(unreachable)
    if (response.status === 202) return undefined
    // A parking page that says 200 to everything has not received the message.
    if (response.status === 200 && response.headers['content-type'] === 'application/octet-stream') return response.body
    throw statedError(response) ?? new VivimError('peer-unreachable', `The server returned HTTP ${response.status}.`)
  }

  return {
    name: 'https',
    reaches: ({ urls }) => urls.length > 0,
    async send({ urls, instance }, envelope, signal) {
      let failure: unknown
      for (const origin of urls) {
        try {
          return await post(origin, instance, envelope, signal)
        } catch (error) {
          if (!isVivimError(error, 'peer-unreachable', 'not-home')) throw error
          instances.delete(origin)
          failure = error
        }
      }
      throw failure
    },
  }
}
