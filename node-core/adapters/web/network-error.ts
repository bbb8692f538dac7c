/** A failed connection whose cause on the user's network is known. */
import { VivimError } from '../../contract/errors.ts'
import { explainCause, type NetworkCause } from '../../contract/network-cause.ts'

export class NetworkError extends VivimError {
  readonly reason: NetworkCause
  constructor(reason: NetworkCause, cause?: unknown) {
    const { text, remedy } = explainCause(reason)
    super('peer-unreachable', remedy ? `${text} ${remedy}` : `The host is not responding. ${text}`, { cause })
    this.reason = reason
  }
}
