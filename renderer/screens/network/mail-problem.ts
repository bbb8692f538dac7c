/** Words a mailbox's result together with what the user's network did to the connection. */
import { isFailure, type NetworkCause } from '../../../node-core/contract/network-cause.ts'
import type { Text } from '../../app/language/language.tsx'

/** If the user's network caused the failure, shows that instead of `result`. Other findings are added to `result`. */
export function withCause(result: string, hasFailed: boolean, cause: NetworkCause | undefined, text: Text): string {
  if (!cause || (isFailure(cause) && !hasFailed)) return result
  // The name may run in the other direction than the sentence.
  const sentence = text(`mail.cause.${cause.kind}`, { name: `\u2068${cause.name}\u2069` })
  return isFailure(cause) ? sentence : `${result} ${sentence}`
}
