/**
 * The node's request keys, and replay protection. Keys exist only in memory, each with the set of requests that it has opened.
 * Both are dropped together, so a replay fails after a restart too, whatever the client's clock says.
 */

import { VivimError } from '../../contract/errors.ts'
import { KEY_BYTES, KEY_LIFETIME_MS } from '../../contract/http/encrypted-requests.ts'
import { type ByteReader, readMessage, requestHead } from '../../contract/http/framed-http.ts'
import type { RequestKey } from '../../contract/http/request-ciphers.ts'
import type { Clock } from '../../ports/clock.ts'

const MAX_REQUESTS_PER_KEY = 100_000

interface Entry {
  readonly key: RequestKey
  readonly created: number
  readonly seen: Set<string>
}

export function createRequestKeys(clock: Pick<Clock, 'now'>, maxRequests = MAX_REQUESTS_PER_KEY) {
  /** The current key and the previous one. */
  let entries: Entry[] = []
  const ageOf = ({ created }: Entry): number => clock.now() - created
  /** Replaces a key when it is half used up, so that clients that hold it have time to switch. */
  const fresh = (): Entry | undefined =>
    entries.slice(0, 1).find((entry) => ageOf(entry) < KEY_LIFETIME_MS && entry.seen.size < maxRequests / 2)

  return {
    async current(): Promise<Uint8Array> {
      if (!fresh()) {
        const key = await (await import('../../contract/http/request-ciphers.ts')).newRequestKey()
        // A concurrent call may have added a key in the meantime.
        if (!fresh()) entries = [{ key, created: clock.now(), seen: new Set() }, ...entries.slice(0, 1)]
      }
      return (entries[0] as Entry).key.publicKey
    },

    /** Decrypts a request's head. Errors: `conflict` for an expired key or a replay, `bad-request`. */
    async open(reader: ByteReader) {
      const publicKey = Buffer.from(await reader.read(KEY_BYTES))
      const encapsulated = await reader.read(KEY_BYTES)
      entries = entries.filter((entry) => ageOf(entry) < 2 * KEY_LIFETIME_MS)
      const entry = entries.find(({ key }) => publicKey.equals(key.publicKey))
      if (!entry || entry.seen.size >= maxRequests) throw new VivimError('conflict', 'The request key has expired.')
      const { encrypt, decrypt } = await entry.key.ciphers(encapsulated)
      const request = await readMessage(reader, requestHead, decrypt)
      const id = encapsulated.toBase64()
      if (entry.seen.has(id)) throw new VivimError('conflict', 'This request was already received.')
      entry.seen.add(id)
      return { request, encrypt }
    },
  }
}
