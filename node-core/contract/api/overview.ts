/** The node at a glance, as the Network page, `vivim status` and the tray show it. `operations/overview` derives it. */
import { z } from 'zod'
import { deviceKinds } from '../events.ts'
import { defineMethods } from '../method.ts'
import { actorId } from '../social/person.ts'
import { count, did } from './fields.ts'

export const MAX_PICTURED = 6
export const rowNames = ['server', 'peer', 'mail', 'fediverse'] as const
export type RowName = (typeof rowNames)[number]

export const tone = z.enum(['good', 'neutral', 'warning'])
export type Tone = z.output<typeof tone>

const rowOf = <const States extends readonly [string, ...string[]]>(states: States) =>
  z.object({
    state: z.enum(states),
    tone,
    address: z.string().nullable(),
    action: z.enum(['get-address', 'publish-profile', 'create-profile', 'turn-on-mail', 'check']).nullable(),
  })

const rows = z.object({
  server: rowOf([
    'stopped',
    'local',
    'lan',
    'devices',
    'devices-down',
    'connecting',
    'unchecked',
    'public',
    'down',
    'offline',
    'home',
    'home-away',
  ]).describe('unchecked: nothing has shown yet that the web address works. home: another computer receives for the account.'),
  peer: rowOf([
    'off',
    'connecting',
    'failed',
    'local',
    'lan',
    'outgoing',
    'direct',
    'relay',
    'relay-down',
    'relay-refused',
    'offline',
    'standby',
  ]).describe('outgoing: it can dial out, but has no public address or relay. standby: friends dial the home node.'),
  mail: rowOf(['off', 'paused', 'unused', 'connecting', 'ready', 'relay', 'down', 'offline']).describe(
    'relay: a peer relay holds messages, in place of a mailbox.',
  ),
  fediverse: rowOf(['no-profile', 'off', 'local', 'unchecked', 'public', 'down', 'offline']),
})
export type Rows = z.output<typeof rows>

export const headline = z.enum([
  'stopped',
  'no-profile',
  'home',
  'home-away',
  'web',
  'direct',
  'relay',
  'mail',
  'unchecked',
  'offline',
  'relay-down',
  'relay-refused',
  'mail-down',
  'address-down',
  'peer-failed',
  'connecting',
  'lan',
  'devices',
  'local',
])
export type Headline = z.output<typeof headline>

const nodeOverview = z
  .object({
    headline: headline.describe('The best way in which friends reach the account, or why there is none. It follows from `rows`.'),
    tone,
    home: z.string().nullable().describe('The home node’s name, if that is another computer.'),
    rows,
  })
  .meta({ id: 'NodeOverview' })
export type NodeOverview = z.output<typeof nodeOverview>

const link = z.object({
  name: z.string(),
  connected: z.boolean(),
  path: z
    .enum(['direct', 'relay', 'mail'])
    .nullable()
    .describe('Of the current connection, or else of the last delivery. For a friend, only deliveries since the start count.'),
  waiting: z.enum(['here', 'mailbox']).nullable().describe('Where something waits that they have not confirmed.'),
})
export type Link = z.output<typeof link>
const links = z.object({
  devices: z.array(link.extend({ id: did, kind: z.enum(deviceKinds) })),
  friends: z.array(link.extend({ id: actorId })).describe('Of the people you follow.'),
  more: z.object({ devices: count, friends: count }).describe(`Those beyond the first ${MAX_PICTURED} of each.`),
})
export type Links = z.output<typeof links>

const reads = { kind: 'json', callers: 'session', capability: 'read', input: z.strictObject({}), errors: [] } as const

export const overview = defineMethods({
  'overview.get': {
    ...reads,
    http: 'GET /api/v1/overview',
    shows: ['account', 'person'],
    summary: 'Returns the state of the server, the peer, the mailboxes and the Fediverse address. It sends nothing.',
    reads: 'nothing',
    output: nodeOverview,
  },
  'overview.links': {
    ...reads,
    http: 'GET /api/v1/overview/links',
    shows: ['account', 'person'],
    summary: 'Tells how this node is linked to the account’s devices and friends, without times or addresses. It sends nothing.',
    reads: 'library',
    output: links,
  },
})
