/** Sync over server-sent events, for clients without a WebSocket. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { syncResponse, syncScope } from './sync.ts'

const place = z
  .string()
  .regex(/^[A-Za-z0-9_-]{22}\.[0-9]{1,16}$/)
  .describe('A cursor in the form “epoch.seq”.')

export const syncStream = defineMethods({
  'sync.stream': {
    http: 'GET /api/v1/sync/stream',
    summary: 'Streams new events. Resumes after Last-Event-ID, or after a sync cursor passed as lastEventId.',
    kind: 'events',
    callers: 'session',
    capability: 'read',
    reads: 'everything',
    input: z.strictObject({ lastEventId: place.optional(), ...syncScope.shape }),
    output: z.object({
      id: place,
      event: z
        .enum(['events', 'exchange'])
        .describe(
          '“events”: carries new events; a fresh stream starts with an empty one that gives its position. “exchange”: fetch ' +
            'the skipped events with POST /api/v1/sync and newCursor; the stream continues after them.',
        ),
      data: syncResponse.describe('A sync response. `more` means that another follows immediately.'),
    }),
    errors: [],
  },
})
