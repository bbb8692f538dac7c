/**
 * The WebSocket protocol (`GET /ws`). Clients authenticate during the handshake with `Authorization: Bearer …` or, in
 * browsers, an extra subprotocol. The token never appears in the URL.
 */
import { z } from 'zod'

export const livePath = '/ws'
export const wampPath = '/wamp'
/** Subprotocols: JSON text with bytes in base64url, or binary DAG-CBOR. */
export const liveProtocols = { json: 'vivim.v1.json', cbor: 'vivim.v1.cbor' } as const
/** Browsers offer `[liveProtocols.json, tokenProtocol + accessToken]`. The node selects the first. */
export const tokenProtocol = 'vivim.token.'
/**
 * Heartbeat interval in milliseconds. The node sends a ping that must be answered, and a message because browsers hide
 * pings.
 */
export const liveHeartbeat = 30_000
/** Maximum message size in either direction. */
export const liveMessageBytes = 4 * 1024 * 1024
/** A close code is this base plus the error's HTTP status. The close reason is the error code. */
export const liveCloseBase = 4000

/** A message in either direction. A response echoes the request's `id`. */
export const liveMessage = z.strictObject({
  type: z
    .string()
    .regex(/^[a-z][a-z-]{0,31}$/)
    .describe('The channel; from the node also “heartbeat” and “error” (a problem document).'),
  id: z.int().min(0).optional(),
  payload: z.unknown(),
})

/** Short names for topics. The name of any GET event stream, such as `events.stream`, is a topic too. */
export const liveTopics: ReadonlyMap<string, string> = new Map([
  ['presence', 'presence.stream'],
  ['signal', 'calls.signals'],
  ['activity', 'activities.stream'],
])
/** Maximum number of topics per connection. */
export const liveSubscriptions = 16
/** The payload of `subscribe` and `unsubscribe`. Other fields are the stream's input, such as `lastEventId`. */
export const liveSubscription = z.looseObject({ topic: z.string().max(100) })
