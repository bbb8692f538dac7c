/** Comparing with contacts, and what a restored node is waiting for. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { person } from '../../social/person.ts'
import { count, nothing, time } from '../fields.ts'

const shares = { kind: 'json', callers: 'session', capability: 'share' } as const

export const reconcile = defineMethods({
  'reconcile.status': {
    ...shares,
    capability: 'read',
    http: 'GET /api/v1/reconcile',
    summary: 'The circles and groups that this node does not send to yet, and contacts who sent something invalid.',
    reads: 'nothing',
    shows: ['account', 'circle', 'chat', 'delivery', 'named person'],
    input: z.strictObject({}),
    output: z.object({
      restored: z
        .object({ backup: time.nullable().describe('Null after recovery from the phrase alone.'), started: time.nullable() })
        .nullable()
        .describe('Set for 30 days after a restore.'),
      held: z.array(
        z.object({
          id: z.string(),
          kind: z.enum(['circle', 'chat']),
          name: z.string(),
          reason: z.enum(['restored', 'away']).describe('A backup was restored, or the node was away for more than 20 days.'),
          silent: z.array(person).describe('Up to 20 members who have not confirmed the member list.'),
        }),
      ),
      problems: z.array(z.object({ person, error: z.string(), time })),
      awaited: z
        .array(person)
        .optional()
        .describe('Up to 20 people whose mail could not be read, and who have not sent it again yet.'),
    }),
    errors: [],
  },
  'reconcile.run': {
    ...shares,
    http: 'POST /api/v1/reconcile',
    summary: 'Fetches what is missing from the contacts who are online, and asks the others through their mailboxes.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ asked: count, answered: count }),
    errors: ['not-home'],
  },
  'reconcile.resume': {
    ...shares,
    http: 'POST /api/v1/reconcile/resume',
    summary: 'Sends to a held circle or group, or to all of them, using the member list that this node has.',
    reads: 'nothing',
    input: z.strictObject({ group: z.string().max(64).optional() }),
    output: nothing,
    errors: ['not-found'],
  },
})
