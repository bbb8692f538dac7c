/** Signals between accounts. They are requests: a call needs both nodes to be up. Only a missed call is queued. */
import { z } from 'zod'
import { did } from '../../contract/api/fields.ts'
import { callId, callKind, candidates, endReason, offeredFile, sdp } from '../../contract/api/social/calls.ts'
import { defineMessage, defineRequest, defineStatement } from '../../network/delivery/index.ts'

/** Binds a DTLS certificate to an account, for one side of one call. @since 0.1.0 */
export const fingerprintStatement = defineStatement(
  'calls.fingerprints',
  z.object({ id: callId, to: did, type: z.enum(['offer', 'answer']), fingerprints: z.array(z.string().max(256)).max(8) }),
)

const proof = z.instanceof(Uint8Array).refine(({ length }) => length <= 32_768) as z.ZodType<Uint8Array>

/** Starts a call or a file transfer. `proof` is a `calls.fingerprints` statement. @since 0.1.0 */
export const offerRequest = defineRequest(
  'calls.offer',
  'person',
  z.object({ id: callId, kind: callKind, file: offeredFile.nullable(), sdp, proof }),
  z.null(),
)
/** Accepts a call. `proof` is a `calls.fingerprints` statement. @since 0.1.0 */
export const answerRequest = defineRequest('calls.answer', 'person', z.object({ id: callId, sdp, proof }), z.null())
/** Adds ICE candidates to a call. @since 0.1.0 */
export const iceRequest = defineRequest('calls.ice', 'person', z.object({ id: callId, ice: candidates }), z.null())
/** Declines or ends a call. @since 0.1.0 */
export const endRequest = defineRequest('calls.end', 'person', z.object({ id: callId, reason: endReason }), z.null())
/** Reports a call that could not ring. @since 0.4.0 */
export const missedMessage = defineMessage('calls.missed', 'person', z.object({ id: callId, kind: callKind.exclude(['file']) }))
