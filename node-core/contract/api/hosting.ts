/** Hosting accounts for other people: invites, sign-up, recovery, quotas, suspension and deletion. */
import { z } from 'zod'
import { entityPattern } from '../ids.ts'
import { defineMethods } from '../method.ts'
import { circleId } from '../social/policy.ts'
import { bytes, count, cursor, did, label, limitOf, nothing, pageOf, time } from './fields.ts'
import { MAX_NAME_LENGTH } from './social/people.ts'

export const DEFAULT_QUOTA = 1_000_000_000
export const DEFAULT_INVITE_DAYS = 7
export const MAX_INVITE_CODES = 1000

const phrase = z.string().max(500).describe('The 24-word recovery phrase.')
const code = z.string().max(100)
const quota = z.int().min(1).nullable().describe('Storage limit in bytes; null for no limit.')
const note = label.nullable().describe('The operator’s note. It is stored unencrypted.')
const inviteId = z.string().regex(entityPattern)

const invite = z
  .object({ id: inviteId, note, quota, uses: count, used: count, created: time, expires: time })
  .meta({ id: 'HostingInvite' })
export type HostingInvite = z.output<typeof invite>

const hostedAccount = z
  .object({
    did,
    handle: z.string().nullable().describe('Without the host. Null if the account has no profile, or cannot be opened.'),
    note,
    created: time,
    role: z.enum(['operator', 'user']),
    state: z
      .enum(['active', 'suspended', 'deleting', 'locked'])
      .describe('locked: restored, and waiting for its recovery phrase.'),
    quota,
    used: bytes,
    unavailable: z.literal(true).optional().describe('Its database server does not answer, so `used` counts only its files.'),
  })
  .meta({ id: 'HostedAccount' })
export type HostedAccount = z.output<typeof hostedAccount>

const signedUp = z.object({ did, link: z.string().describe('A one-time sign-in link: path and fragment.') })
const operator = { kind: 'json', callers: 'session', capability: 'admin', scope: 'node' } as const
const anyone = { kind: 'json', callers: 'open', scope: 'node' } as const

export const hosting = defineMethods({
  'hosting.info': {
    http: 'GET /api/v1/hosting',
    shows: ['account'],
    summary: 'Tells whether this node hosts accounts by invitation.',
    ...anyone,
    input: z.strictObject({}),
    output: z.object({ hosting: z.boolean(), homeServer: z.boolean().optional().describe('True on a home server.') }),
    errors: [],
  },
  'hosting.check-code': {
    http: 'POST /api/v1/hosting/check-code',
    summary: 'Fails unless an invite code can still be used. Does not use it.',
    ...anyone,
    input: z.strictObject({ code }),
    output: z.object({
      circle: z.object({ name: z.string() }).optional().describe('The circle that a sign-up with a `name` joins.'),
    }),
    errors: ['invite-invalid'],
  },
  'hosting.sign-up': {
    http: 'POST /api/v1/hosting/sign-up',
    summary: 'Uses an invite code to create the account of a recovery phrase. The node keeps its keys, but not the phrase.',
    ...anyone,
    input: z.strictObject({
      code,
      phrase,
      name: z
        .string()
        .trim()
        .min(1)
        .max(MAX_NAME_LENGTH)
        .optional()
        .describe('With a code that has a circle, or one from `servers.add-person`: the name for the profile.'),
    }),
    output: signedUp,
    errors: ['invite-invalid', 'phrase-invalid', 'already-there'],
  },
  'hosting.recover': {
    http: 'POST /api/v1/hosting/recover',
    summary: 'Signs in with the recovery phrase. Only for accounts that were created with an invite code.',
    ...anyone,
    input: z.strictObject({ phrase }),
    output: signedUp,
    errors: ['phrase-invalid', 'not-found', 'account-suspended'],
  },
  'hosting.role': {
    http: 'GET /api/v1/hosting/role',
    shows: ['account'],
    summary: 'Returns the role of the signed-in account.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({
      role: hostedAccount.shape.role,
      invited: z.boolean().describe('Whether the account was created with an invite code.'),
    }),
    errors: [],
  },
  'hosting.leave': {
    http: 'POST /api/v1/hosting/leave',
    summary: 'Deletes the signed-in account from this node. The operator’s account cannot be deleted.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ phrase }),
    output: nothing,
    errors: ['phrase-invalid', 'phrase-mismatch', 'conflict'],
  },
  'hosting.create-invite': {
    http: 'POST /api/v1/hosting/invites',
    summary: 'Creates an invite code and returns it once. For the operator.',
    ...operator,
    input: z.strictObject({
      note: note.default(null),
      quota: quota.default(DEFAULT_QUOTA),
      uses: z.int().min(1).max(100_000).default(1).describe('How many accounts it can create.'),
      expires: time.optional().describe(`The default is in ${DEFAULT_INVITE_DAYS} days.`),
      circle: circleId
        .optional()
        .describe('A circle that you own. Each new user joins it as your friend, and gets your earlier posts in it.'),
    }),
    output: invite.extend({
      code: z.string(),
      link: z.string().describe('The sign-up page. Only a path and fragment if the node has no public URL.'),
    }),
    errors: ['not-found'],
  },
  'hosting.invites': {
    http: 'GET /api/v1/hosting/invites',
    summary: 'Lists the invite codes that can still be used. For the operator.',
    ...operator,
    shows: ['account'],
    input: z.strictObject({}),
    output: pageOf(invite),
    errors: [],
  },
  'hosting.revoke-invite': {
    http: 'DELETE /api/v1/hosting/invites/{id}',
    summary: 'Revokes an invite code. For the operator.',
    ...operator,
    input: z.strictObject({ id: inviteId }),
    output: nothing,
    errors: ['not-found'],
  },
  'hosting.accounts': {
    http: 'GET /api/v1/hosting/accounts',
    summary: 'Lists accounts with their handle, state and storage use, oldest first. For the operator.',
    ...operator,
    shows: ['account', 'named person'],
    input: z.strictObject({ cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(hostedAccount),
    errors: [],
  },
  'hosting.edit': {
    http: 'PATCH /api/v1/hosting/accounts/{did}',
    summary: 'Changes an account’s quota, or suspends or reinstates it. For the operator.',
    ...operator,
    input: z.strictObject({ did, quota: quota.optional(), suspended: z.boolean().optional() }),
    output: hostedAccount,
    errors: ['not-found', 'conflict'],
  },
  'hosting.delete': {
    http: 'DELETE /api/v1/hosting/accounts/{did}',
    summary: 'Permanently deletes an account with its data, files and keys. For the operator.',
    ...operator,
    input: z.strictObject({ did }),
    output: z.object({ deleted: z.boolean().describe('False if the deletion has not finished. The node keeps trying.') }),
    errors: ['not-found', 'conflict'],
  },
})
