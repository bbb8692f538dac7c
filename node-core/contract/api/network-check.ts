/** A live test of each route to other people. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { networkCause } from '../network-cause.ts'
import { mailProblem } from './mail.ts'

const routeCheck = z
  .object({
    route: z.enum(['mail', 'ipfs', 'relay', 'stun', 'web']),
    target: z.string().nullable().describe('The server that was tried.'),
    status: z.enum(['ok', 'failed', 'off']),
    problem: z
      .enum([...mailProblem.options, 'lost', 'daily-limit', 'unused', 'refused', 'other-node'])
      .nullable()
      .describe(
        'lost: a relay took the test mail, but it did not come back. forbidden, with the status `off`: the web address is private here, and was not tried.',
      ),
    cause: networkCause.optional(),
    milliseconds: z.int().nonnegative().nullable(),
    text: z.string().describe('In English.'),
    remedy: z.string().nullable().describe('In English.'),
  })
  .meta({ id: 'RouteCheck' })
export type RouteCheck = z.output<typeof routeCheck>

/** The route is in use, but the check can say nothing about it. */
export const isUnchecked = ({ status, problem }: RouteCheck): boolean => status === 'off' && problem === 'forbidden'

export const networkCheck = defineMethods({
  'network.check': {
    http: 'POST /api/v1/network/check',
    summary: 'Tries each route that is turned on, and sends a mail to oneself through each relay. Takes up to a minute.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: z.object({
      ok: z.boolean().describe('Whether some route to friends works. STUN alone is none.'),
      checks: z.array(routeCheck),
      localNetworkDenied: z.boolean().optional().describe('Set if macOS seems to keep the node from the local network.'),
    }),
    errors: [],
  },
})
