/** The instance handshake: each node signs the other's nonce, both names and the time with its instance key. */

import { createHmac, timingSafeEqual } from 'node:crypto'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { did, time } from '../../contract/api/fields.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import type { HttpClient, HttpRequest } from '../../ports/web.ts'
import { statedError } from './outbound/failures.ts'
import { CLOCK_SKEW_MS, fromText, parseObject, sha256, toCbor, toText } from './wire/encoding.ts'

export const HANDSHAKE_PATH = '/.well-known/vivim/handshake'
const text = z.string().max(512)
const instanceSchema = z.object({ instance: did, nonce: text })
const transcriptSchema = z.object({
  client: did,
  clientUrl: text.nullable(),
  clientNonce: text,
  server: did,
  serverUrl: text,
  serverNonce: text,
  time,
})
type Transcript = z.infer<typeof transcriptSchema>
const signatureSchema = z.object({ signature: text })
const helloSchema = transcriptSchema.extend(signatureSchema.shape)
type Role = 'client' | 'server'

export interface Handshake {
  /** The document at `/.well-known/vivim`. */
  describe(): object
  /** Errors: `bad-request`, `proof-invalid`, `envelope-expired`, `not-home`, `domain-blocked`. */
  respond(hello: unknown): { signature: string }
  /** Returns the instance key that the node at `origin` has proven. */
  initiate(origin: string, signal: AbortSignal): Promise<Did>
}

export function createHandshake(
  { instance, clock, random, config }: ContextWith<'instance' | 'clock' | 'random'> & { config: { version: string } },
  deps: {
    http: Pick<HttpClient, 'request'>
    publicUrl(): string | undefined
    allowsHost(host: string): boolean
    noteTime(source: string, time: number): void
  },
): Handshake {
  const sign = (role: Role, transcript: Transcript): string =>
    toText(signFor('handshake', toCbor([role, transcript]), instance.privateKey))
  const verify = (role: Role, transcript: Transcript, signature: string): boolean =>
    verifyFor('handshake', toCbor([role, transcript]), fromText(signature), transcript[role])
  // Derived from the instance key and the minute, so that issuing a nonce stores nothing.
  const secret = signFor('handshake', toCbor('nonce'), instance.privateKey)
  const nonce = (minutesAgo: number): string =>
    createHmac('sha256', secret)
      .update(String(Math.floor(clock.now() / MINUTE) - minutesAgo))
      .digest('base64url')

  async function ask<T>(schema: z.ZodType<T>, url: string, request: Omit<HttpRequest, 'limit'>): Promise<T> {
    const response = await deps.http.request(url, { ...request, limit: 16 * 1024 })
    const date = Date.parse(String(response.headers.date))
    if (date) deps.noteTime(new URL(url).origin, date)
    const { data } = schema.safeParse(parseObject(response.body))
    if (data) return data
    throw statedError(response) ?? new VivimError('not-found', 'No VIVIM node answers there.')
  }

  return {
    describe: () => ({ protocol: 1, version: config.version, instance: instance.did, url: deps.publicUrl(), nonce: nonce(0) }),
    respond(hello) {
      const { data } = helloSchema.safeParse(hello)
      if (!data) throw new VivimError('bad-request', 'The handshake is malformed.')
      const { signature, ...transcript } = data
      if (!verify('client', transcript, signature)) throw new VivimError('proof-invalid')
      if (data.server !== instance.did || data.serverUrl !== deps.publicUrl()) throw new VivimError('not-home')
      const fresh = [0, 1].some((minutesAgo) => timingSafeEqual(sha256(nonce(minutesAgo)), sha256(data.serverNonce)))
      if (!fresh || Math.abs(data.time - clock.now()) > CLOCK_SKEW_MS) throw new VivimError('envelope-expired')
      if (!deps.allowsHost(URL.parse(data.clientUrl ?? '')?.host ?? '')) throw new VivimError('domain-blocked')
      return { signature: sign('server', transcript) }
    },
    async initiate(origin, signal) {
      const server = await ask(instanceSchema, `${origin}/.well-known/vivim`, { signal })
      const transcript: Transcript = {
        client: instance.did,
        clientUrl: deps.publicUrl() ?? null,
        clientNonce: toText(random(16)),
        server: server.instance,
        serverUrl: origin,
        serverNonce: server.nonce,
        time: clock.now(),
      }
      const body = JSON.stringify({ ...transcript, signature: sign('client', transcript) })
      const { signature } = await ask(signatureSchema, origin + HANDSHAKE_PATH, {
        body,
        signal,
        headers: { 'content-type': 'application/json' },
      })
      if (!verify('server', transcript, signature)) throw new VivimError('proof-invalid')
      return server.instance
    },
  }
}
