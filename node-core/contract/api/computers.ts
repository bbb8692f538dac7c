/** The account's other computers, which keep this one up to date by mail. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { conversationId, count, did, time } from './fields.ts'

export const MAX_SENT_CONVERSATION_BYTES = 32 * 1024 * 1024

const computer = z.object({ id: did.describe('Its device.'), name: z.string() })
const homeStatus = z.object({
  name: z.string().nullable().describe('The home node’s name. Null until the account has a profile.'),
  state: z
    .enum(['here', 'online', 'checking', 'away', 'unknown'])
    .describe('`away`: it said that it was stopping, or does not answer. `unknown`: this node has no way to ask it.'),
  remembered: z.boolean().describe('Whether this node takes over automatically when the home node is away.'),
  preferred: computer
    .extend({ here: z.boolean() })
    .nullable()
    .describe('The preferred home. Any other home node only stands in for it.'),
})
export type HomeStatus = z.output<typeof homeStatus>
const reads = { kind: 'json', callers: 'session', capability: 'read' } as const

export const computers = defineMethods({
  'computers.list': {
    ...reads,
    http: 'GET /api/v1/computers',
    shows: ['account'],
    summary: 'The account’s other computers that this one exchanges mail with.',
    reads: 'library',
    input: z.strictObject({}),
    output: z.object({
      items: z.array(
        computer.extend({
          instance: did.nullable().describe('As in `nodes.list`. Null until it has started.'),
          lastHeard: time.nullable().describe('When it wrote its latest mail to this computer.'),
          version: z.string().optional().describe('The release that it last stated. Releases up to 0.9.0 state none.'),
          upToDate: z.boolean().describe('Whether it has confirmed everything but imported content.'),
          lacks: count.nullable().describe('The library parts and files that it says it lacks. 0 only if it holds everything.'),
          lastingKey: z.literal(true).optional().describe('It runs a release up to 0.8.0, so mail to it has no forward secrecy.'),
          sending: z.array(conversationId).describe('Conversations that were sent to it, and are not confirmed yet.'),
        }),
      ),
      next: z.null(),
      copies: z
        .array(
          z.object({
            id: computer.shape.id,
            missing: count.nullable().describe('The library parts and files that either side lacks. 0: synced. Null: not known.'),
            asOf: time
              .optional()
              .describe(
                'Present while it is not connected: when it last reported. `missing` leaves out what it has added since.',
              ),
          }),
        )
        .optional()
        .describe('One for each other computer of the account, also those without mail.'),
      incomplete: z.literal(true).optional().describe('Conversations of another computer may be missing here.'),
    }),
    errors: [],
  },
  'computers.home': {
    ...reads,
    http: 'GET /api/v1/computers/home',
    shows: ['account'],
    summary: 'Whether the home node is running. The first call after a start may ask it by mail.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: homeStatus,
    errors: [],
  },
  'computers.remember': {
    ...reads,
    capability: 'admin',
    http: 'PATCH /api/v1/computers/home',
    summary: 'Sets whether this node becomes the home node by itself when that is away.',
    input: z.strictObject({ remembered: z.boolean() }),
    output: homeStatus,
    errors: [],
  },
  'computers.prefer': {
    ...reads,
    capability: 'admin',
    http: 'POST /api/v1/computers/preferred',
    summary: 'Sets the preferred home, which becomes the home node whenever it runs and has read the others’ updates.',
    input: z.strictObject({ device: did.nullable().optional().describe('Absent: this node. Null clears the preference.') }),
    output: homeStatus,
    errors: ['not-found', 'conflict'],
  },
  'computers.send': {
    ...reads,
    capability: 'write',
    http: 'POST /api/v1/computers/send',
    summary: 'Mails one conversation, with its files, to the account’s other computers.',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId, device: did.optional().describe('Absent: all of them.') }),
    output: z.object({ to: z.array(computer) }),
    errors: ['not-found', 'conflict', 'too-large'],
  },
})
