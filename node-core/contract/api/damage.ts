/** Damaged data and its repair. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { count, pageOf, time } from './fields.ts'

const damagedPart = z
  .object({
    kind: z.enum(['messages', 'file', 'note', 'rule', 'deletion', 'device', 'unknown', 'index', 'other']),
    conversation: z.string().nullable(),
    title: z.string().nullable(),
    text: z.string().describe('What is damaged, in English.'),
  })
  .meta({ id: 'DamagedPart' })
export type DamagedPart = z.output<typeof damagedPart>

const damageList = pageOf(damagedPart).extend({
  total: count.describe('At most 1,000 are listed.'),
  paused: z.boolean().describe('Assistants, other devices and sending wait, because a damaged part may have restricted them.'),
  checked: time.nullable().describe('When all data was last checked.'),
})
export type DamageList = z.output<typeof damageList>

export const damage = defineMethods({
  'damage.list': {
    http: 'GET /api/v1/damage',
    summary: 'Lists the damaged data that has been found.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    shows: ['account'],
    input: z.strictObject({}),
    output: damageList,
    errors: [],
  },
  'damage.repair': {
    http: 'POST /api/v1/damage/repair',
    summary: 'Checks all data, and fetches damaged parts from a backup, another computer or the source file. Lists what is left.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      backup: z
        .strictObject({
          path: z.string().min(1).max(4096).describe('A backup, or a folder of them, on the node’s machine.'),
          phrase: z.string().max(1000),
        })
        .optional(),
    }),
    output: damageList.extend({ repaired: count }),
    errors: [
      'not-found',
      'phrase-invalid',
      'phrase-mismatch',
      'other-account',
      'backup-damaged',
      'storage-full',
      'storage-corrupt',
    ],
  },
  'damage.accept': {
    http: 'POST /api/v1/damage/accept',
    summary: 'Continues without the damaged parts. A lost rule, block or removal no longer applies.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ total: count.describe('From the list that the user saw.') }),
    output: damageList,
    errors: ['conflict'],
  },
})
