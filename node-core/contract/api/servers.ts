/** The account's home servers, which its other computers manage. `pairings.create` makes the link that adds one. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { did, time } from './fields.ts'
import { listedProblem } from './problems.ts'

const homeServer = z.object({
  id: did.describe('Its device.'),
  instance: did.describe('As in `nodes.list`.'),
  name: z.string(),
  address: z.string().describe('Its host and port on the local network.'),
  here: z.boolean().describe('Whether it is this node.'),
  version: z.string(),
  lastSynced: time.nullable().describe('When this node last synced with it over a connection.'),
  lastBackup: time.nullable(),
  problems: z.array(listedProblem).describe('As it last reported them. Empty for a caller without `admin`.'),
  needsAuthorization: z.boolean().describe('The computer that added it is revoked, so friends refuse what it sends.'),
})
export type HomeServer = z.output<typeof homeServer>

export const serverPairingMethods = ['pairings.create', 'pairings.list', 'pairings.confirm', 'pairings.cancel'] as const

export const servers = defineMethods({
  'servers.list': {
    http: 'GET /api/v1/servers',
    summary: 'Lists the account’s home servers that are not revoked.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({
      items: z.array(homeServer),
      next: z.null(),
      image: z.string().nullable().describe('The published container image of this build, if it has one.'),
    }),
    errors: [],
  },
  'servers.authorize': {
    http: 'POST /api/v1/servers/{device}/authorize',
    summary: 'Authorizes a new key for a home server whose granter is revoked. The server must be reachable.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ device: did }),
    output: z.object({
      id: did.describe('Its new device.'),
      formerRevoked: z.boolean().describe('False if revoking its former key takes the recovery phrase.'),
    }),
    errors: ['not-found', 'conflict', 'peer-unreachable', 'event-not-granted'],
  },
  'servers.manage': {
    http: 'POST /api/v1/servers/manage',
    summary: 'On a home server: runs a step of pairing or of authorizing it again. Only for a computer that may add devices.',
    kind: 'json',
    cbor: true,
    callers: 'session',
    capability: 'share',
    reads: 'everything',
    input: z.strictObject({
      action: z.enum([...serverPairingMethods, 'new-key', 'use-key']),
      input: z.string().max(8000).describe('The method’s input as JSON. For `use-key`, the grant in base64url.'),
    }),
    output: z.object({ result: z.string().describe('JSON.') }),
    errors: ['not-found', 'conflict'],
  },
})
