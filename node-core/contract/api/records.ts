/** Publishing an account's public record. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { label, nothing } from './fields.ts'

export const records = defineMethods({
  'account.publish': {
    http: 'POST /api/v1/account/publish',
    summary:
      'Publishes or withdraws the account’s record at /.well-known/vivim. Anyone who knows the DID can read the given ' +
      'name, the device keys and this node’s device name.',
    kind: 'json',
    callers: 'local',
    input: z.strictObject({ on: z.boolean(), name: label.optional() }),
    output: nothing,
    errors: ['storage-full'],
  },
})
