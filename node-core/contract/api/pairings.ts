/**
 * Pairing adds a browser or machine as a device (docs/reference/protocol.md, Signing in). An admin creates a pairing link or code, and the
 * new device claims it once with its keys. The admin compares the fingerprint on both screens and confirms.
 */

import { z } from 'zod'
import { deviceKinds } from '../events.ts'
import { serverAddress } from '../home-server.ts'
import { entityPattern } from '../ids.ts'
import { defineMethods } from '../method.ts'
import { device } from './devices.ts'
import { did, label, nothing, time } from './fields.ts'

const pairingId = z.string().regex(entityPattern).describe('A pairing.')
const ticket = z
  .string()
  .regex(/^[A-Za-z0-9_-]{43}$/)
  .describe('A token for polling the pairing’s progress; 32 bytes in base64url.')
const fingerprint = z
  .string()
  .regex(/^\d{4} \d{4} \d{4}$/)
  .describe('The fingerprint of the device’s public keys. It must match on both screens.')
const kind = z.enum(deviceKinds)
const key = z.string().regex(/^[A-Za-z0-9_-]{43}$/)
const signature = z
  .string()
  .regex(/^[A-Za-z0-9_-]{86}$/)
  .describe('64 bytes in base64url.')
const via = did.optional().describe('A home server, to pair with it instead of this node.')

const pairing = z
  .object({
    pairing: pairingId,
    expiresAt: time,
    link: z.string().nullable().describe('Path and fragment: “/#pair=…”; null once it was claimed.'),
    computerLink: z
      .string()
      .nullable()
      .describe('“vivim://pair/…”, for a computer on any network. Null once claimed, and while this node collects no mail.'),
    code: z
      .string()
      .nullable()
      .describe('A code for manual entry. Null once claimed, or after too many wrong attempts (the link still works).'),
    device: z.object({ did, name: z.string(), kind, fingerprint }).nullable().describe('The device awaiting confirmation.'),
    homeServer: z.string().optional().describe('The address of the home server that it is for.'),
    restore: z.literal(true).optional().describe('That server restores itself from its backups.'),
  })
  .meta({ id: 'Pairing' })
export type Pairing = z.output<typeof pairing>

export const pairings = defineMethods({
  'pairings.create': {
    http: 'POST /api/v1/pairings',
    summary: 'Creates a single-use pairing, valid for ten minutes.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      via,
      homeServer: serverAddress
        .optional()
        .describe('HOST:PORT of a new home server. The pairing then lasts a day, has no code, and replaces an earlier one.'),
      restore: z.boolean().optional().describe('The home server has lost its data. This node becomes the home node meanwhile.'),
    }),
    output: pairing,
    errors: ['not-found', 'peer-unreachable'],
  },
  'pairings.list': {
    http: 'GET /api/v1/pairings',
    shows: [],
    summary: 'Lists pending pairings and the base URLs for their links.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ via }),
    output: z.object({
      items: z.array(pairing),
      addresses: z.array(z.string()).describe('Where other machines reach this node, the best first.'),
      adapters: z
        .array(z.object({ address: z.string(), adapter: z.string() }))
        .optional()
        .describe('The name of the network adapter that has each address.'),
      certificate: z
        .object({ page: z.string(), fingerprint: z.string() })
        .nullable()
        .describe('The download page and SHA-256 of the node’s root certificate; null if it has none.'),
    }),
    errors: ['not-found', 'peer-unreachable'],
  },
  'pairings.confirm': {
    http: 'POST /api/v1/pairings/{pairing}/confirm',
    summary: 'Authorizes the device that claimed the pairing, if its fingerprint matches.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      pairing: pairingId,
      via,
      fingerprint,
      full: z
        .boolean()
        .default(false)
        .describe('For nodes: also grants `publish` and `grant`, so that it can authorize and revoke devices.'),
      backupKey: key.optional().describe('Required for a restore: the account’s X25519 recovery key in base64url.'),
    }),
    output: z.object({ device }),
    errors: [
      'not-found',
      'conflict',
      'already-there',
      'device-forked',
      'event-not-granted',
      'event-revoked',
      'peer-unreachable',
      'phrase-mismatch',
    ],
  },
  'pairings.cancel': {
    http: 'DELETE /api/v1/pairings/{pairing}',
    summary: 'Closes a pairing; a device that claimed it is refused.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ pairing: pairingId, via }),
    output: nothing,
    errors: ['not-found', 'conflict', 'peer-unreachable'],
  },
  'pairings.claim': {
    http: 'POST /api/v1/pair/claim',
    summary:
      'Claims a pairing for a new device. Signed by the device’s key, over UTF-8 “vivim/v1/pairing” NUL and the DAG-CBOR of ' +
      '[secret, device, encryption, name, kind]. The same device may ask again; nobody else can.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({
      secret: z
        .string()
        .regex(/^(?:[A-Za-z0-9_-]{43}|[a-z2-7]{8})$/)
        .describe('The link’s secret, or the code without its dash, in lower case.'),
      device: did,
      encryption: key.describe('Its X25519 public key in base64url.'),
      name: label,
      kind,
      signature,
      instance: did.optional().describe('The node that the device expects. If given, it is signed as a sixth element.'),
      grant: z
        .string()
        .regex(/^[A-Za-z0-9_-]{1,4000}$/)
        .optional()
        .describe(
          'A node’s existing grant, DAG-CBOR in base64url. If it is revoked (device-revoked), the pairing stays open for a ' +
            'retry with a new key.',
        ),
    }),
    output: z.object({
      ticket,
      account: did,
      instance: did.describe('This node’s instance DID, used as the audience in signatures.'),
      expiresAt: time,
    }),
    errors: ['pairing-invalid', 'event-signature', 'device-forked', 'device-revoked', 'other-account', 'event-not-granted'],
  },
  'pairings.progress': {
    http: 'POST /api/v1/pair/progress',
    summary: 'Returns a claimed pairing’s state. Once confirmed, the device signs in with auth.session.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({ ticket }),
    output: z.object({
      state: z.enum(['waiting', 'confirmed', 'refused']),
      expiresAt: time,
      grant: z.string().optional().describe('The signed grant, DAG-CBOR in base64url: the device’s first event holds it.'),
    }),
    errors: ['pairing-invalid'],
  },
  'pairings.backup-key': {
    http: 'POST /api/v1/pair/backup-key',
    summary:
      'Gives the key of the backups to a home server whose restore is confirmed. Signed by its device key, over UTF-8 ' +
      '“vivim/v1/pairing” NUL and the DAG-CBOR of ["backup-key", ticket, key].',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({ ticket, key: key.describe('An X25519 public key for this one request, in base64url.'), signature }),
    output: z.object({ sealed: z.string().describe('HPKE for `key`, with the ticket as associated data, in base64url.') }),
    errors: ['pairing-invalid', 'event-signature'],
  },
})
