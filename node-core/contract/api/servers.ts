/** The account's home servers, which its other computers manage. `pairings.create` makes the link that adds one. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { addressLevels, tunnelChoice } from '../tunnel.ts'
import { count, did, time } from './fields.ts'
import { listedProblem } from './problems.ts'
import { reachability } from './tunnel.ts'

export const householdMember = z.object({
  id: did,
  name: z.string().nullable(),
  locked: z.literal(true).optional().describe('Since a restore, the person has not signed in with their recovery sheet.'),
  notBackedUp: z.literal(true).optional().describe('The account is newer than the last backup.'),
})
export const serverFolder = z.object({ path: z.string(), owner: z.string().describe('UID:GID.') })
export type HouseholdMember = z.output<typeof householdMember>
export const serverWebAddress = z.object({ url: z.string(), level: z.enum(addressLevels), reachability })
export type ServerWebAddress = z.output<typeof serverWebAddress>
export const personCode = z.object({ code: z.string(), expires: time })
export type PersonCode = z.output<typeof personCode>

export const personRequest = z.object({
  circle: z.string().max(64).optional().describe('A circle that you own. The person joins it, and reads your earlier posts.'),
})
export const addressRequest = z.object({
  url: tunnelChoice.shape.url.unwrap().nullable().describe('The reverse proxy’s address. Null turns the address off.'),
  level: z.enum(addressLevels).default('links').describe('As in `tunnel.up`. It applies to every account on the server.'),
})

const homeServer = z.object({
  id: did.describe('Its device.'),
  instance: did.describe('As in `nodes.list`.'),
  name: z.string(),
  address: z.string().describe('Its host and port on the local network.'),
  here: z.boolean().describe('Whether it is this node.'),
  version: z.string(),
  lastSynced: time.nullable().describe('When this node last synced with it over a connection.'),
  lastBackup: time.nullable(),
  missing: count.nullable().describe('The changes and library parts that either side lacks. Null while that is not known.'),
  authority: z.string().nullable().describe('As in `nodes.list`.'),
  folder: serverFolder.nullable().describe('Its folder on the NAS, if its Compose file names that. Null without `admin`.'),
  problems: z.array(listedProblem).describe('As it last reported them. Empty for a caller without `admin`.'),
  needsAuthorization: z.boolean().describe('The computer that added it is revoked, so friends refuse what it sends.'),
  people: z.array(householdMember).describe('Its other accounts, as it last reported them. Empty for a caller without `admin`.'),
  web: serverWebAddress.nullable().describe('Its web address, unless the setting `publicUrl` gives that.'),
})
export type HomeServer = z.output<typeof homeServer>

const joiningServer = z.object({ id: did, replaces: z.array(did).describe('For a restore: the lost servers, to be revoked.') })
export type JoiningServer = z.output<typeof joiningServer>

export const serverPairingMethods = ['pairings.create', 'pairings.list', 'pairings.confirm', 'pairings.cancel'] as const

export const servers = defineMethods({
  'servers.list': {
    http: 'GET /api/v1/servers',
    shows: ['account'],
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
      joining: z.array(joiningServer).optional().describe('Servers that were approved here, and are not set up yet.'),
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
  'servers.add-person': {
    http: 'POST /api/v1/servers/{device}/people',
    summary: 'Makes a link that gives one person an account on a home server, with you as a friend. It lasts a day.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ device: did, ...personRequest.shape }),
    output: z.object({
      link: z.string().describe('It works in the server’s own network, and leads through its certificate.'),
      expires: time,
      fingerprint: z.string().nullable().describe('The SHA-256 of the server’s root certificate.'),
    }),
    errors: ['not-found', 'conflict', 'profile-needed', 'peer-unreachable'],
  },
  'servers.set-address': {
    http: 'POST /api/v1/servers/{device}/address',
    summary: 'Tells a home server the web address of the reverse proxy in front of it, and checks that address.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ device: did, ...addressRequest.shape }),
    output: z.object({ web: serverWebAddress.nullable() }),
    errors: ['not-found', 'conflict', 'peer-unreachable'],
  },
  'servers.back-up': {
    http: 'POST /api/v1/servers/{device}/backups',
    summary: 'Syncs with a home server, and has it make a backup.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ device: did }),
    output: z.object({ done: z.boolean().describe('False if it is still running. `servers.list` then shows the result.') }),
    errors: ['not-found', 'conflict', 'peer-unreachable', 'storage-full'],
  },
  'servers.manage': {
    http: 'POST /api/v1/servers/manage',
    summary: 'On a home server: runs a step of pairing or of another `servers` method. Only for a computer that may add devices.',
    kind: 'json',
    cbor: true,
    callers: 'session',
    capability: 'share',
    reads: 'everything',
    input: z.strictObject({
      action: z.enum([...serverPairingMethods, 'new-key', 'use-key', 'add-person', 'set-address', 'back-up']),
      input: z.string().max(8000).describe('The method’s input as JSON. For `use-key`, the grant in base64url.'),
    }),
    output: z.object({ result: z.string().describe('JSON.') }),
    errors: ['not-found', 'conflict'],
  },
})
