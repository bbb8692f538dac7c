/**
 * Authentication (docs/reference/protocol.md). A device signs a challenge to get a session, then uses single-use refresh tokens. An
 * unpaired browser exchanges a one-time link for a session and renews it with a non-exportable session key. The two flows
 * sign different messages, so they use separate methods.
 */
import { z } from 'zod'
import { capabilities, defineMethods } from '../method.ts'
import { did, label, nothing, sessionId, time } from './fields.ts'
import { signedEvent } from './sync.ts'

const coordinate = z.string().regex(/^[A-Za-z0-9_-]{43}$/)
/** A public key as WebCrypto exports it (JWK); other members are dropped. */
export const publicKey = z
  .discriminatedUnion('kty', [
    z.object({ kty: z.literal('EC'), crv: z.literal('P-256'), x: coordinate, y: coordinate }),
    z.object({ kty: z.literal('OKP'), crv: z.literal('Ed25519'), x: coordinate }),
  ])
  .meta({ id: 'PublicKey' })
export type PublicKey = z.output<typeof publicKey>

const token = z
  .object({
    accessToken: z.string().describe('Sent as “Authorization: Bearer …”.'),
    expiresAt: time,
    session: sessionId,
    account: did,
    capabilities: z.array(z.enum(capabilities)),
    instance: did.describe('This node’s instance DID, used as the audience in signatures.'),
  })
  .meta({ id: 'AccessToken' })
export type AccessToken = z.output<typeof token>

const deviceToken = token
  .extend({
    device: did,
    refreshToken: z.string().describe('A single-use token for “auth.refresh”. Reusing it ends the session.'),
  })
  .meta({ id: 'DeviceToken' })
export type DeviceToken = z.output<typeof deviceToken>

const signature = z
  .string()
  .regex(/^[A-Za-z0-9_-]{86}$/)
  .describe('64 bytes in base64url.')
/** The node proves which device of the account it is, so that clients can check for revocation before sending data. */
const host = z
  .object({ device: did, signature })
  .describe(
    'The device that this node is for the account, and its signature over UTF-8 “vivim/v1/host” NUL and the DAG-CBOR of ' +
      '[challenge, audience, did].',
  )
const deviceChallenge = z.string().regex(/^[A-Za-z0-9_-]{64}$/)

const session = z
  .object({
    id: sessionId,
    name: z.string().nullable(),
    device: did.optional().describe('The authenticated device; absent for sessions created from a sign-in link.'),
    created: time,
    lastUsed: time,
    expires: time,
    capabilities: z.array(z.enum(capabilities)),
    current: z.boolean().describe('True for the calling session.'),
  })
  .meta({ id: 'Session' })

export const auth = defineMethods({
  'auth.link': {
    http: 'POST /api/v1/auth/link',
    summary: 'Exchanges the secret of a sign-in link, once, for a session. Without a key the session cannot be renewed.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({ secret: coordinate, publicKey: publicKey.optional(), name: label.optional() }),
    output: token,
    errors: ['link-invalid'],
  },
  'auth.challenge': {
    http: 'POST /api/v1/auth/challenge',
    summary: 'Issues a single-use challenge for a device to sign within one minute.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({ did: did.describe('The account.') }),
    output: z.object({ challenge: deviceChallenge, expiresAt: time, audience: did.describe('The instance DID of this node.') }),
    errors: [],
  },
  'auth.session': {
    http: 'POST /api/v1/auth/session',
    summary:
      'Signs a device in. Signed by the key of its grant, over UTF-8 “vivim/v1/challenge” NUL and the DAG-CBOR of ' +
      '[challenge, audience, did].',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({
      did: did.describe('The account.'),
      device: did,
      challenge: deviceChallenge,
      signature,
      first: signedEvent
        .optional()
        .describe(
          'The device’s first event, containing its grant from the root key. Lets a device unknown to this node sign in.',
        ),
      address: z.ipv4().optional().describe('The IP address to which a browser’s copy of the app is tied.'),
    }),
    output: deviceToken.extend({ host }),
    errors: ['unauthenticated', 'device-revoked', 'device-forked', 'device-unconfirmed'],
  },
  'auth.refresh': {
    http: 'POST /api/v1/auth/refresh',
    summary: 'Exchanges a device’s latest refresh token for new tokens.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({ refreshToken: z.string().regex(/^[a-z2-7]{25}[aeimquy4]\.[1-9][0-9]{0,9}\.[A-Za-z0-9_-]{43}$/) }),
    output: deviceToken,
    errors: ['session-expired', 'unauthenticated'],
  },
  'auth.renew-challenge': {
    http: 'POST /api/v1/auth/renew/challenge',
    summary: 'Issues a single-use challenge for a link session to sign within one minute.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({ session: sessionId }),
    output: z.object({ challenge: coordinate, audience: did, expiresAt: time }),
    errors: [],
  },
  'auth.renew': {
    http: 'POST /api/v1/auth/renew',
    summary:
      'Renews the access token of a link’s session. Signed by the session’s key, over UTF-8 “vivim/v1/session” NUL challenge NUL audience NUL ' +
      'session; P-256 signatures (SHA-256) in the 64-byte form of WebCrypto.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({
      session: sessionId,
      challenge: coordinate,
      signature,
    }),
    output: token,
    errors: ['session-expired', 'unauthenticated'],
  },
  'auth.end': {
    http: 'DELETE /api/v1/auth/session',
    summary: 'Signs out, immediately ending the session’s tokens and streams.',
    kind: 'json',
    callers: 'session',
    reads: 'nothing',
    input: z.strictObject({}),
    output: nothing,
    errors: ['storage-full'],
  },
  'sessions.list': {
    http: 'GET /api/v1/sessions',
    shows: [],
    summary: 'Every session of the account.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: z.object({ items: z.array(session) }),
    errors: [],
  },
  'sessions.end': {
    http: 'DELETE /api/v1/sessions/{session}',
    summary: 'Ends a session, its tokens and its streams, at once.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ session: sessionId }),
    output: nothing,
    errors: ['not-found', 'storage-full'],
  },
  'sessions.end-all': {
    http: 'DELETE /api/v1/sessions',
    summary:
      'Ends all sessions, including the caller’s, and invalidates unused sign-in links. Devices can sign in again with ' +
      'their keys.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: nothing,
    errors: ['storage-full'],
  },
  'links.create': {
    http: 'POST /api/v1/links',
    summary: 'Creates a single-use sign-in link, valid for five minutes.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      capabilities: z
        .array(z.enum(capabilities))
        .min(1)
        .max(capabilities.length)
        .default([...capabilities])
        .describe('The new session’s capabilities, limited to the caller’s.'),
      proof: z.boolean().optional().describe('Lets the session use `first-run` for 30 minutes. Only on the local socket.'),
    }),
    output: z.object({
      link: z.string().describe('Path and fragment (“/#link=…”) to append to the node’s URL.'),
      expiresAt: time,
    }),
    errors: [],
  },
})
