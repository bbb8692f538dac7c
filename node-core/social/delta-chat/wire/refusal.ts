import type { MailRefusal } from '../../../contract/api/social/delta-chat.ts'

/** A mail that can never be accepted. It is deleted, and counted under its reason. */
export class Refusal extends Error {
  readonly reason: MailRefusal
  constructor(reason: MailRefusal, cause?: unknown) {
    super(`refused mail: ${reason}`, { cause })
    this.reason = reason
  }
}
