/** Validates IPC senders. */
import { mayNavigate } from '../windows/policy.ts'

/** The sender of a message. `senderFrame` is null if the frame is gone. */
export interface Sender {
  readonly senderFrame: { readonly url: string; readonly parent: unknown } | null
}

/** Accepts only the app's own UI in a top-level frame. */
export const isTrustedSender = ({ senderFrame }: Sender): boolean =>
  senderFrame !== null && senderFrame.parent === null && mayNavigate(senderFrame.url)
