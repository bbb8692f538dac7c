/** The devices authorized to sign an account's events. */
import { z } from 'zod'
import { capabilities, deviceKinds } from '../events.ts'
import { defineMethods } from '../method.ts'
import { did, label, nothing, time } from './fields.ts'

const kind = z.enum(deviceKinds)
/** A device's current state. */
export const device = z
  .object({
    did,
    name: z.string(),
    kind,
    fingerprint: z.string().describe('The fingerprint of its public keys, compared during pairing.'),
    capabilities: z.array(z.enum(capabilities)).describe('The capabilities granted to it.'),
    granted: time,
    granter: did.describe('The root or device that authorized it.'),
    expires: time.nullable(),
    forked: time.nullable().describe('When its key was reported as used in two places; null if never.'),
    state: z
      .enum(['invited', 'active', 'expired', 'forked', 'revoked', 'unconfirmed', 'signed-out'])
      .describe(
        'invited: it has not signed any events yet. expired, forked (key used in two places), revoked: it can no longer sign. ' +
          'unconfirmed: a restore brought it back, so this node refuses it. signed-out: it has erased its key.',
      ),
    lastSeen: time.nullable().describe('When it last signed in or signed an event that is here.'),
    lastSynced: time.nullable().describe('When it was last fully in sync with this node; null if never.'),
    needsUpdate: z
      .boolean()
      .optional()
      .describe('True if it rejects newer events, or cannot apply kept changes. It catches up once it is updated.'),
    needsAuthorization: z
      .boolean()
      .optional()
      .describe('True if it was not revoked itself, but the device that added it was. See “devices.authorize”.'),
    current: z.boolean().describe('True for the device that is this node.'),
  })
  .meta({ id: 'DeviceState' })

export const laterChanges = z
  .enum(['ask', 'keep', 'discard'])
  .optional()
  .describe('For its changes that have not reached this node. By default they wait: see “devices.changes”.')

export const devices = defineMethods({
  'devices.list': {
    http: 'GET /api/v1/devices',
    shows: ['account'],
    summary: 'Lists the account’s devices, including revoked ones.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ items: z.array(device) }),
    errors: [],
  },
  'devices.grant': {
    http: 'POST /api/v1/devices',
    summary: 'Authorizes a device, with at most the capabilities of this node’s device.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      device: did,
      name: label,
      kind,
      capabilities: z.array(z.enum(capabilities)).min(1).max(capabilities.length),
      encryption: z
        .string()
        .regex(/^[A-Za-z0-9_-]{43}$/)
        .describe('Its X25519 public key in base64url.'),
      expires: time.optional(),
    }),
    output: z.object({
      device,
      grant: z.string().describe('The signed grant, DAG-CBOR in base64url: the device’s first event holds it.'),
    }),
    errors: ['already-there', 'event-not-granted', 'event-revoked'],
  },
  'devices.revoke': {
    http: 'DELETE /api/v1/devices/{device}',
    summary:
      'Permanently revokes a device and ends its sessions. Its events after the last one stored here have no effect unless kept.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ device: did, changes: laterChanges }),
    output: nothing,
    errors: ['not-found', 'conflict', 'keys-missing', 'event-revoked'],
  },
  'devices.authorize': {
    http: 'POST /api/v1/devices/{device}/authorize',
    summary: 'Authorizes a device with the root key, so that it no longer depends on the device that added it.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      device: did,
      phrase: z.string().max(1000).optional().describe('Needed if the root key is not in the keychain. For local callers only.'),
    }),
    output: nothing,
    errors: ['not-found', 'conflict', 'keys-missing', 'forbidden', 'phrase-invalid', 'phrase-mismatch'],
  },
  'devices.confirm': {
    http: 'POST /api/v1/devices/{device}/confirm',
    summary: 'Accepts a device again that a restore brought back. Pairing it again does the same.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ device: did }),
    output: nothing,
    errors: ['not-found'],
  },
  'devices.sign-out': {
    http: 'POST /api/v1/devices/sign-out',
    summary: 'Marks the calling phone or browser as signed out, and ends all its sessions. Its key can no longer sign in.',
    kind: 'json',
    callers: 'session',
    reads: 'nothing',
    input: z.strictObject({}),
    output: nothing,
    errors: [],
  },
  'devices.rename': {
    http: 'PATCH /api/v1/devices/{device}',
    summary: 'Renames a device.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ device: did, name: label }),
    output: nothing,
    errors: ['not-found', 'event-revoked'],
  },
})
