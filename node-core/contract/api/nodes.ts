/** Replication with the user's other nodes. */
import { z } from 'zod'
import { entityPattern } from '../ids.ts'
import { defineMethods } from '../method.ts'
import { did, nothing, time } from './fields.ts'

/** SHA-256 of a root certificate, as systems show it. */
export const authorityFingerprint = z.string().regex(/^(?:[0-9A-Fa-f]{2}:){31}[0-9A-Fa-f]{2}$/)

/** Whether to keep or discard changes made on a node after its device was revoked. */
export const revokedChanges = z.enum(['bring', 'leave'])
export type RevokedChanges = z.output<typeof revokedChanges>

const nodeId = z.string().regex(entityPattern).describe('A node that this node syncs with.')
export const otherNode = z
  .object({
    id: nodeId,
    url: z.string().describe('Its origin: scheme, host and port.'),
    instance: did.describe('Its instance DID. This node never authenticates to a different node at that address.'),
    added: time,
    authority: z.string().nullable().describe('SHA-256 of its pinned root certificate; null if the system trust store is used.'),
    state: z
      .enum(['starting', 'live', 'polling', 'trouble', 'paused'])
      .describe(
        'live: changes are pushed immediately. polling: checked every 30 seconds. trouble: failed, will retry. paused: by ' +
          'the user or before sleep.',
      ),
    lastSynced: time.nullable().describe('When both nodes last held everything; null if not since startup.'),
    behind: z
      .object({
        here: z.int().nonnegative().describe('Events that this node lacks.'),
        there: z.int().nonnegative().describe('Events that the other one lacks.'),
      })
      .nullable()
      .describe('Lag as of the last exchange; null if there was none since startup.'),
    lacking: z
      .object({ here: z.int().nonnegative(), there: z.int().nonnegative() })
      .nullable()
      .describe('The parts of the library and the files that each node lacks. Null until the other one has said so.'),
    trouble: z
      .object({ code: z.string(), text: z.string().describe('In English.'), since: time })
      .nullable()
      .describe('Why sync is failing, and since when.'),
  })
  .meta({ id: 'OtherNode' })
export type OtherNode = z.output<typeof otherNode>

/** How much the two nodes lack together, or null while that is not known. They are synced at 0. */
export function missingOn({ behind, lacking, lastSynced }: OtherNode): number | null {
  const count = behind && lacking && behind.here + behind.there + lacking.here + lacking.there
  return count === 0 && lastSynced === null ? null : count
}

export const nodes = defineMethods({
  'nodes.list': {
    http: 'GET /api/v1/nodes',
    shows: [],
    summary: 'Lists the nodes that this node syncs with, and their status.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ items: z.array(otherNode) }),
    errors: [],
  },
  'nodes.add': {
    http: 'POST /api/v1/nodes',
    summary: 'Pairs with another node of the same account and starts syncing. Emits a fingerprint to confirm on the other node.',
    kind: 'events',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      url: z.string().min(1).max(2000).describe('The pairing link of the other node, or its address, with the code.'),
      code: z.string().max(40).optional().describe('The pairing code, if `url` is not a pairing link.'),
      authority: authorityFingerprint
        .optional()
        .describe('The fingerprint of the other node’s root certificate, to trust it after the user has verified it.'),
      changes: revokedChanges
        .optional()
        .describe(
          'How to handle changes made after this node’s device was revoked. bring: re-sign and keep them. leave: discard them.',
        ),
    }),
    output: z.discriminatedUnion('event', [
      z
        .object({ event: z.literal('authority'), data: z.object({ fingerprint: z.string() }) })
        .describe('Final event: the certificate is untrusted. Verify the fingerprint and retry with `authority`.'),
      z.object({ event: z.literal('confirm'), data: z.object({ fingerprint: z.string(), expiresAt: time }) }),
      z
        .object({ event: z.literal('revoked'), data: z.object({ changes: z.int().positive() }) })
        .describe(
          'Final event: this node’s device was revoked and has this many void changes. Retry with `changes`. The pairing ' +
            'remains usable until this node stops.',
        ),
      z.object({ event: z.literal('done'), data: otherNode }),
    ]),
    errors: ['already-there', 'certificate-unknown', 'conflict', 'node-revoked', 'pairing-invalid'],
  },
  'nodes.sync': {
    http: 'POST /api/v1/nodes/{node}/sync',
    summary: 'Syncs with a node now and returns its status.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'everything',
    input: z.strictObject({ node: nodeId }),
    output: otherNode,
    errors: ['not-found'],
  },
  'nodes.remove': {
    http: 'DELETE /api/v1/nodes/{node}',
    summary: 'Stops syncing with a node. Does not delete data or revoke its device.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ node: nodeId }),
    output: nothing,
    errors: ['not-found'],
  },
})

export const joining = defineMethods({
  'nodes.join': {
    http: 'POST /api/v1/nodes/join',
    summary:
      'Replaces this node’s unused account with a copy from another computer, and restarts. Only on the node’s own computer.',
    kind: 'events',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      link: z.string().trim().min(1).max(4000).describe('The other computer’s pairing link.'),
      discardProfile: z
        .boolean()
        .default(false)
        .describe('Also replaces an account that has a profile or a confirmed recovery phrase, and nothing else.'),
      merge: z
        .boolean()
        .default(false)
        .describe('Replaces an account that is in use, and imports its conversations and Private rules.'),
      code: z.string().max(100).optional().describe('The pairing code, if `link` is only an address.'),
      authority: authorityFingerprint.optional().describe('Trusts the other node’s root certificate with this SHA-256.'),
    }),
    output: z.discriminatedUnion('event', [
      z.object({ event: z.literal('confirm'), data: z.object({ fingerprint: z.string() }) }),
      z.object({ event: z.literal('copying'), data: z.object({ events: z.int().nonnegative() }) }),
      z.object({
        event: z.literal('done'),
        data: z.object({
          did,
          events: z.int().nonnegative(),
          devices: z.array(did).describe('The devices that the account has.'),
          previousInstance: did.describe('The node has restarted when `auth.challenge` names another audience.'),
          link: z.string().describe('A sign-in link’s path and fragment. It works once “vivim serve” has restarted.'),
        }),
      }),
    ]),
    errors: ['store-exists', 'pairing-invalid', 'peer-unreachable', 'certificate-unknown', 'conflict'],
  },
})
