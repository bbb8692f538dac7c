/** IMAP, SMTP and OpenPGP, as far as mailboxes on chatmail relays need them. Adapter: `adapters/mail`. */
import type { NetworkCause } from '../contract/network-cause.ts'

export interface MailLogin {
  readonly host: string
  readonly address: string
  readonly password: string
}

export type MailFailure =
  | 'unreachable'
  | 'certificate'
  /** The relay is named by its IP address, and signed its own certificate. */
  | 'self-signed'
  | 'forbidden'
  | 'login-refused'
  | 'rate-limited'
  | 'rejected'
  | 'size-limit'
  /** The relay works, but takes mail for none of the recipients. */
  | 'no-recipient'

/** Every method that uses the network fails with this. */
export class MailError extends Error {
  readonly reason: MailFailure
  constructor(reason: MailFailure, cause?: unknown) {
    super(`mail: ${reason}`, { cause })
    this.reason = reason
  }
}
export const failureOf = (error: unknown): MailFailure => (error instanceof MailError ? error.reason : 'unreachable')

/** An IMAP session on the inbox, which waits with IDLE between commands. A command that fails or stalls closes it. */
export interface MailInbox {
  /** The mails whose UID is above `after`, lowest first, and at most `limit`. */
  list(after: number, limit: number): Promise<ListedMail[]>
  /** The named header fields of each mail that still exists, cut to a few kilobytes. */
  headers(uids: readonly number[], names: readonly string[]): Promise<Map<number, string>>
  /** Undefined if the mail is gone. */
  download(uid: number): Promise<Buffer | undefined>
  remove(uids: readonly number[]): Promise<void>
  /** A server entry of RFC 5464, if the server has it. */
  metadata(entry: string): Promise<string | undefined>
  close(): void
}

export interface ListedMail {
  uid: number
  size: number
  /** When the relay stored the mail, by its own clock. A sender cannot set it. */
  arrived?: number | undefined
}

export interface RefusedRecipient {
  readonly address: string
  /** As in RFC 3463. One that starts with 4 is worth another try. */
  readonly status: string
}

/** An authenticated SMTP session. It sends one mail at a time, and a failure closes it. */
export interface MailSubmission {
  /** Returns the recipients that the relay refused, which may be all. It has accepted the mail for the others. */
  send(to: readonly string[], mail: Uint8Array): Promise<RefusedRecipient[]>
  isOpen(): boolean
  close(): void
}

export interface InboxOptions {
  /** No response may be larger. */
  readonly maxMailBytes: number
  onMail(): void
  onClose(): void
}

export interface MailNetwork {
  /** A chatmail relay creates an address at its first login. `signal` also ends the session. */
  openInbox(login: MailLogin, options: InboxOptions, signal: AbortSignal): Promise<MailInbox>
  openSubmission(login: MailLogin, signal: AbortSignal): Promise<MailSubmission>
  /** What the user's network did to the latest connections to a relay, if anything. */
  causeOf?(host: string): NetworkCause | undefined
  /** Whether the address guard allows `host`, and traffic to it need not go through Tor. Only a relay's address may be unknown. */
  allowsDirect(host: string): Promise<boolean>
  /** An armoured OpenPGP message with CRLF line ends, for X25519 public keys that it does not name. Unusable keys are left out. */
  encrypt(plain: Uint8Array, keys: readonly Uint8Array[]): Promise<string>
  /** Undefined unless the binary message is intact, and for one of `keys`. */
  decrypt(
    message: Uint8Array,
    keys: readonly { publicKey: Uint8Array; privateKey: Uint8Array }[],
  ): Promise<Uint8Array | undefined>
}

/** Each key costs every recipient a trial decryption. */
export const MAX_KEYS_PER_MAIL = 100
