/** The copy of the database that an upgrade keeps for a week, so that the operator can go back. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { bytes, count, time } from './fields.ts'

export const upgradeCopies = defineMethods({
  'upgrade-copies.list': {
    http: 'GET /api/v1/upgrade-copies',
    summary: 'Lists the copies of the database that upgrades have kept. They still hold what was deleted since.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    shows: ['account'],
    input: z.strictObject({}),
    output: z.object({
      items: z.array(
        z.object({
          created: time,
          expires: time.describe('When the node removes it.'),
          file: z.object({ path: z.string(), bytes }).optional().describe('Only for a caller who may remove it.'),
        }),
      ),
      next: z.null(),
    }),
    errors: [],
  },
  'upgrade-copies.remove': {
    http: 'DELETE /api/v1/upgrade-copies',
    summary: 'Removes those copies now. Going back to the previous release then needs a backup. For the operator.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    scope: 'node',
    input: z.strictObject({}),
    output: z.object({ removed: count }),
    errors: [],
  },
})
