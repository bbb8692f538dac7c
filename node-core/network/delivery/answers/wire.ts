/** Requests and replies as messages that can wait in a mailbox. An answer is such a reply. */
import { z } from 'zod'
import { anyBytes, sha256, toCbor, toText } from '../wire/encoding.ts'
import { control, defineMessage, type ExpectedRequest, type MessageKind } from '../wire/message.ts'

/** Enough for the pieces of the largest share or attachment. */
export const MAX_REQUESTS = 100

export const encodedRequest = z.object({ type: z.string().max(100), body: anyBytes.refine(({ length }) => length <= 1024) })
export type EncodedRequest = z.output<typeof encodedRequest>

/** Sends requests through a mailbox. Each reply comes as a `delivery.answer`. @since 0.2.0 */
export const askMessage = defineMessage(
  'delivery.ask',
  control.noContent,
  z.object({ requests: z.array(encodedRequest).max(MAX_REQUESTS) }),
)
/**
 * The reply to a request that was sent by mail, or to one that the sender expects. `request` is the request's name. With
 * `error`, the request was refused and `reply` is empty.
 * @since 0.1.0
 */
export const answerMessage = defineMessage(
  'delivery.answer',
  { control: 'It carries the reply to a request, which has its own audience.' },
  z.object({
    request: z.string().max(64),
    reply: anyBytes,
    type: z.string().max(100).optional(),
    error: z.string().max(64).optional(),
  }),
)
export type Answer = z.output<typeof answerMessage.schema>

export const encodeRequest = ({ kind, body }: ExpectedRequest): EncodedRequest => ({ type: kind.type, body: toCbor(body) })
export const requestName = ({ type, body }: EncodedRequest): string => toText(sha256(toCbor([type, body])))
export const requestNameOf = <Body>({ type }: MessageKind<Body>, body: Body): string => requestName({ type, body: toCbor(body) })
export const listName = (requests: readonly EncodedRequest[]): string => toText(sha256(requests.map(requestName).join()))
