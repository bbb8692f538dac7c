import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Delivery } from '../types.ts'
import type { ActorId, RequestKind } from '../wire/message.ts'

/** Makes a `storable` request. If the other node is unreachable, the request waits in its mailbox, and the error says so. */
export async function requestOrAsk<Body, Reply>(
  delivery: Pick<Delivery, 'request' | 'requestLater'>,
  account: Did,
  to: ActorId,
  kind: RequestKind<Body, Reply>,
  body: Body,
  signal?: AbortSignal,
): Promise<Reply> {
  try {
    return await delivery.request(account, to, kind, body, signal)
  } catch (cause) {
    const isAway = isVivimError(cause, 'peer-unreachable') || signal?.reason?.name === 'TimeoutError'
    if (!isAway || !(await delivery.requestLater(account, to, kind, [body]))) throw cause
    throw new VivimError('peer-unreachable', 'VIVIM is asking for it. It arrives after they have been online.', { cause })
  }
}
