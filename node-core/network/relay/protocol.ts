/** The protocols between a node and a VIVIM relay. A mailbox belongs to a peer id, which the connection authenticates. */
import { z } from 'zod'
import { did } from '../../contract/api/fields.ts'
import { peerId } from '../../contract/multiaddr.ts'
import { bytes, defineRpc, ENVELOPE_FRAME_BYTES } from '../p2p/index.ts'

export const MAX_BATCH_MESSAGES = 32
export const MAX_LISTED_CARDS = 16
export const MAX_MESSAGE_BYTES = (1 << 20) + 1024

const none = z.null()
const position = z.int().nonnegative()

/** For anyone. The STUN server is on the relay's own host, so a relay cannot direct traffic at a third party. */
export const relayInfo = defineRpc(
  'relay/info',
  none,
  z.object({ stunPort: z.int().min(1).max(65_535).nullable(), time: position.optional() }),
)

/** For members. Opens or renews the caller's mailbox, and replaces its cards in the directory. */
export const register = defineRpc('relay/register', z.object({ cards: z.array(bytes).max(MAX_LISTED_CARDS) }), none, 128 << 10)

/** For anyone. Errors: `not-found`, `mailbox-full`. */
export const deposit = defineRpc('mailbox/deposit', z.object({ to: peerId, message: bytes }), none, ENVELOPE_FRAME_BYTES)

/** Deletes the caller's messages in `done`, then returns the oldest ones past `after`. */
export const collect = defineRpc(
  'mailbox/collect',
  z.object({ after: position, done: z.array(position).max(MAX_BATCH_MESSAGES) }),
  z.array(z.object({ id: position, message: bytes })).max(MAX_BATCH_MESSAGES),
  ENVELOPE_FRAME_BYTES,
)

/** From a relay to a connected member that has a new message. */
export const notify = defineRpc('mailbox/notify', none, none)

/** For anyone. Returns a listed contact card. */
export const lookUp = defineRpc('directory/lookup', did, bytes.nullable())

/** For members. Routes visitors to the caller while it stays connected, and returns its public address. */
export const claimIngress = defineRpc(
  'ingress/claim',
  none,
  z.object({ hostname: z.string().regex(z.regexes.domain).max(253), port: z.int().min(1).max(65_535) }),
)

/** From a relay to a member, one stream per visitor's connection: an {@link ingressHeader} frame, then the raw TLS bytes. */
export const INGRESS_PROTOCOL = '/vivim/ingress/1.0.0'
export const ingressHeader = z.object({ client: z.string().max(64) })
export const MAX_INGRESS_STREAMS = 256
