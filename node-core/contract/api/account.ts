/** Node status, accounts and key management. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { bytes, count, did, label, nothing, time } from './fields.ts'
import { otherNode } from './nodes.ts'

const device = z
  .object({
    did,
    name: z.string(),
    kind: z.string().describe('desktop, server, phone …'),
    granted: time,
    expires: time.optional(),
    revoked: z.boolean(),
  })
  .meta({ id: 'Device' })

const account = z
  .object({
    did,
    name: z.string().nullable(),
    created: time,
    device: device.describe('This node’s device.'),
    devices: z.array(device),
    phraseConfirmed: z.boolean().describe('Whether the recovery phrase was confirmed. Until then it can be shown again.'),
    rootCold: z
      .boolean()
      .describe('Whether the root key is kept offline. Operations that need it then ask for the recovery phrase.'),
    quota: bytes.nullable().describe('Storage limit for the log and files, in bytes; null for no limit.'),
    used: bytes.describe('Bytes used by the log and files.'),
    recovery: z
      .string()
      .regex(/^[A-Za-z0-9_-]{43}$/)
      .describe(
        'The X25519 recovery public key in base64url. Data keys are wrapped for it, so the recovery phrase can unlock them.',
      ),
  })
  .meta({ id: 'Account' })

/**
 * - phrase-unconfirmed: the recovery phrase has not been confirmed.
 * - keys-missing: an account on this node cannot be opened.
 * - device-revoked: changes made here are void.
 * - device-forked: writes are blocked until this device has a new key.
 * - clock-differs: another device's clock disagrees.
 * - clock-was-ahead: the latest events are dated in the future.
 */
export const warningCodes = [
  'phrase-unconfirmed',
  'keys-missing',
  'device-revoked',
  'device-forked',
  'clock-differs',
  'clock-was-ahead',
] as const
const warning = z
  .object({ code: z.enum(warningCodes), text: z.string().describe('An English description with a suggested fix.') })
  .meta({ id: 'Warning' })

const accountSummary = z.object({ did, name: z.string().nullable(), created: time }).meta({ id: 'AccountSummary' })
const phrase = z.string().max(500).describe('The 24-word recovery phrase.')

export const accounts = defineMethods({
  'status.get': {
    http: 'GET /api/v1/status',
    shows: ['library', 'account'],
    summary: 'Returns node status and account totals.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({}),
    output: z.object({
      version: z.string(),
      instance: did,
      address: z
        .string()
        .nullable()
        .describe('The node’s local URL, such as “http://127.0.0.1:4747”; null if it is not listening.'),
      reach: z
        .enum(['machine', 'network'])
        .describe('machine: loopback only, with no extra host names. network: reachable from other machines.'),
      commandOptions: z
        .string()
        .optional()
        .describe('Text to append to a `vivim` command so that it addresses this node. Empty without the admin capability.'),
      started: time,
      uptime: z.number().min(0).describe('Seconds.'),
      account: z.object({
        did,
        conversations: count,
        messages: count,
        bytes,
        incomplete: z.literal(true).optional().describe('Some content is still only on another computer.'),
        changesWaiting: z
          .literal(true)
          .optional()
          .describe('A revoked device’s changes wait for your decision, so its Private marks and restrictions may be missing.'),
      }),
      imports: z.object({ running: count, waiting: count }),
      integrity: z.object({
        state: z.enum(['sound', 'checking', 'damaged']),
        checked: time.nullable(),
        problems: z.array(z.string()),
      }),
      keychain: z.string().describe('Where keys are stored: macOS Keychain, Secret Service, passphrase file …'),
      nodes: z.array(otherNode).describe('The nodes that this node syncs with.'),
      warnings: z.array(warning).describe('Problems that need the user’s attention.'),
    }),
    errors: [],
  },
  'account.get': {
    http: 'GET /api/v1/account',
    shows: ['account'],
    summary: 'The account that is signed in.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({}),
    output: account,
    errors: [],
  },
  'account.phrase': {
    http: 'GET /api/v1/account/phrase',
    summary: 'Returns the recovery phrase. Available only until it is confirmed.',
    kind: 'json',
    callers: 'local',
    input: z.strictObject({}),
    output: z.object({ phrase }),
    errors: ['phrase-confirmed'],
  },
  'account.confirm-phrase': {
    http: 'POST /api/v1/account/phrase/confirm',
    summary: 'Confirms that the recovery phrase was saved. The node then deletes its copy.',
    kind: 'json',
    callers: 'local',
    input: z.strictObject({ phrase }),
    output: nothing,
    errors: ['phrase-invalid', 'phrase-mismatch', 'phrase-confirmed'],
  },
  'account.set-quota': {
    http: 'POST /api/v1/account/quota',
    summary: 'Sets the account’s storage limit in bytes; null removes it.',
    kind: 'json',
    callers: 'local',
    input: z.strictObject({ quota: bytes.nullable() }),
    output: nothing,
    errors: [],
  },
  'accounts.list': {
    http: 'GET /api/v1/accounts',
    summary: 'Every account that this node hosts.',
    kind: 'json',
    callers: 'local',
    scope: 'node',
    input: z.strictObject({}),
    output: z.object({
      items: z.array(accountSummary),
      default: did.nullish().describe('The account of a local caller who names none.'),
    }),
    errors: [],
  },
  'accounts.create': {
    http: 'POST /api/v1/accounts',
    summary: 'Creates an account. With `phrase`, recreates the account of that recovery phrase.',
    kind: 'json',
    callers: 'local',
    scope: 'node',
    input: z.strictObject({ name: label.optional(), phrase: phrase.optional() }),
    output: accountSummary,
    errors: ['phrase-invalid', 'already-there', 'keychain-unavailable'],
  },
  'accounts.unlock': {
    http: 'POST /api/v1/accounts/unlock',
    summary: 'Recovers the keys of an account that is locked, as after a restore, and opens it.',
    kind: 'json',
    callers: 'local',
    scope: 'node',
    input: z.strictObject({
      phrase,
      keepChanges: z.boolean().optional().describe('False discards changes made after its former device was revoked.'),
    }),
    output: z.object({ did }),
    errors: ['phrase-invalid', 'not-found'],
  },
  'keychain.change-passphrase': {
    http: 'POST /api/v1/keychain/passphrase',
    summary: 'Changes the key file’s passphrase.',
    kind: 'json',
    callers: 'local',
    scope: 'node',
    input: z.strictObject({ current: z.string().min(1).max(1024), next: z.string().min(8).max(1024) }),
    output: nothing,
    errors: ['keychain-wrong-passphrase', 'keychain-unavailable'],
  },
})
