/** Sync over server-sent events, for clients without a WebSocket. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { syncAnswer, syncScope } from './sync.ts'

const place = z
  .string()
  .regex(/^[A-Za-z0-9_-]{22}\.[0-9]{1,16}$/)
  .describe('A cursor as text: its epoch, a full stop, its seq.')

export const syncStream = defineMethods({
  'sync.stream': {
    http: 'GET /api/v1/sync/stream',
    summary:
      'New events themselves, as they come. Resumes behind Last-Event-ID, or behind the cursor of an exchange, given as lastEventId.',
    kind: 'events',
    callers: 'session',
    capability: 'read',
    input: z.strictObject({ lastEventId: place.optional(), ...syncScope.shape }),
    output: z.object({
      id: place,
      event: z
        .enum(['events', 'exchange'])
        .describe(
          '“events”: they are here; the first of a stream that was not resumed holds none, and says where it begins. ' +
            '“exchange”: ask for what lies before here by POST /api/v1/sync, with newCursor; the stream goes on behind it.',
        ),
      data: syncAnswer.describe('As the answer to an exchange; `more`: more comes at once.'),
    }),
    errors: [],
  },
})
