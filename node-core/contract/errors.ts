/**
 * Every error that the node returns over any transport, with its code, HTTP status, message and whether to retry.
 * Invariant: titles never contain personal data. Case-specific text goes in `detail`.
 */
import type { ImportFault } from './library/import-reasons.ts'

interface Entry {
  readonly status: number
  readonly title: string
  readonly retryable: boolean
}
const entry = (status: number, title: string, retryable = false): Entry => ({ status, title, retryable })

export const catalogue = {
  // requests
  'bad-request': entry(400, 'Invalid request.'),
  'not-found': entry(404, 'Not found.'),
  'method-not-allowed': entry(405, 'This HTTP method is not allowed here.'),
  'conflict': entry(409, 'It has changed since you read it.', true),
  'lifts-private': entry(409, 'This would lift Private. Confirm it in the app or in a terminal.'),
  'private-conversation': entry(403, 'The conversation is private.'),
  'saved-copy': entry(403, 'Text from someone else’s private post can be sent only to its author, or to its circle.'),
  'one-audience': entry(400, 'A post has one audience, which can only become smaller.'),
  'already-there': entry(409, 'It already exists. Nothing was changed.'),
  'too-large': entry(413, 'The size limit was exceeded.'),
  'unsupported-media-type': entry(415, 'Unsupported media type.'),
  'range-not-satisfiable': entry(416, 'The range lies outside the file.'),
  'too-early': entry(425, 'The request arrived before the TLS handshake ended. Send it again.', true),
  'too-many-requests': entry(429, 'Too many requests; wait a little.', true),
  'cancelled': entry(499, 'It was cancelled.'),
  'internal': entry(500, 'Something went wrong inside the node. Nothing was lost.', true),
  'cannot-listen': entry(503, 'The node cannot listen at its address.'),
  'connection-behind': entry(503, 'The connection did not keep up with what was sent, and was closed. Nothing was lost.', true),
  'unavailable': entry(503, 'This is unavailable at the moment.', true),
  'certificate-unknown': entry(502, 'The other node’s certificate is not trusted.'),
  'login-item-refused': entry(
    409,
    'The system did not change whether VIVIM starts at login. Change it in the system’s settings.',
  ),
  'app-not-installed': entry(409, 'VIVIM runs from a temporary place. Move it to Applications, and open it there.'),
  // the name model
  'update-failed': entry(422, 'VIVIM was not updated.'),
  'command-outdated': entry(
    409,
    'The installed vivim command could not be updated, so the library was not upgraded. Run “vivim update”, or “npm run -s vivim -- setup copy” in this release’s source folder. To remove the command instead, run “vivim setup --undo”.',
  ),
  'model-damaged': entry(422, 'A file of the model failed its check, and was not used.'),
  'model-unreachable': entry(502, 'The model could not be downloaded. Another attempt resumes the download.', true),
  'model-failed': entry(500, 'The model failed.', true),
  'names-unread': entry(422, 'Nothing was sent, because names that are to be hidden may have been missed.'),
  // capturing
  'site-changed': entry(422, 'No conversation was found in the site’s reply. The site may have changed. Nothing was saved.'),
  'site-challenge': entry(
    502,
    'The site refused the request or asked for a browser check. The link waits on your computer’s Import page, where the extension can save it. You can also copy the chat’s text and paste that.',
  ),
  // authentication and authorization
  'unauthenticated': entry(401, 'Sign-in required. Open a sign-in link, or create one with “vivim link”.'),
  'forbidden': entry(403, 'You do not have permission to do that.'),
  'foreign-host': entry(421, 'That host name is not configured for this node.'),
  'foreign-origin': entry(403, 'Cross-origin requests are not allowed.'),
  'link-invalid': entry(401, 'That sign-in link is wrong, used or expired. Make another with “vivim link”.'),
  'session-expired': entry(401, 'The session has ended. Open a new sign-in link.'),
  'device-revoked': entry(403, 'The device was revoked. It can be paired again as a new one.'),
  'device-forked': entry(
    403,
    'This device’s key is in use in two places, possibly because its data was copied. It needs a new key to sync. ' +
      'Nothing was lost.',
  ),
  'device-unconfirmed': entry(403, 'The node was restored from a backup. Pair this device again, or confirm it on the node.'),
  'pairing-invalid': entry(403, 'That pairing code or link is wrong, used or expired.'),
  'other-node': entry(409, 'A different node is at that address. If you moved or restored your node, add it again.'),
  'node-revoked': entry(
    403,
    'The other node was revoked and no longer receives data. To authorize it again, run “vivim pair” here, then “vivim ' +
      'device add-node” there.',
  ),
  'account-suspended': entry(403, 'The account is suspended. Contact the node’s operator.'),
  'invite-invalid': entry(403, 'That invite code is wrong, used or expired.'),
  'other-account': entry(409, 'That belongs to another account.'),
  'locked': entry(423, 'VIVIM is locked.'),
  // keys
  'keychain-unavailable': entry(503, 'The keychain cannot be reached or is locked.', true),
  'keychain-wrong-passphrase': entry(403, 'Incorrect passphrase.'),
  'passphrase-needed': entry(503, 'A passphrase is required to unlock the keys.'),
  'keychain-absent': entry(503, 'No keychain is available. Use a passphrase to protect the keys instead.'),
  'keychain-corrupt': entry(500, 'The key file is damaged.'),
  'keys-missing': entry(503, 'The keys of this store are not in the keychain. Only the 24-word phrase can replace them.'),
  'phrase-invalid': entry(400, 'Those words are not a recovery phrase.'),
  'phrase-mismatch': entry(403, 'That phrase belongs to another account.'),
  'phrase-confirmed': entry(410, 'The phrase was confirmed and is no longer kept here.'),
  'seal-broken': entry(500, 'Stored data could not be decrypted. It was modified or damaged.'),
  // account records
  'record-invalid': entry(422, 'The account record is invalid.'),
  'record-expired': entry(422, 'The account record has expired.', true),
  // sharing
  'package-invalid': entry(422, 'The shared content is damaged, or the key is wrong.'),
  // links
  'link-host-unreachable': entry(502, 'The link host is not responding.', true),
  'link-host-busy': entry(429, 'The link host gets too many requests. Try again in a minute.', true),
  'link-host-refused': entry(
    502,
    'The link host refused. It may allow only one write every few seconds, so try again shortly.',
    true,
  ),
  'link-host-invalid': entry(502, 'That address does not answer like a PrivateBin.'),
  'link-host-expiry': entry(409, 'The link host would keep the share longer than you asked, so no link was made.'),
  'link-too-large': entry(413, 'The share is too large for the link host.'),
  'link-cannot-host': entry(409, 'A link host cannot limit views or follow a conversation.'),
  'link-not-ready': entry(409, 'The share has no open link. It may be waiting for consent or for its start time.'),
  'link-thread-full': entry(413, 'This link takes no more replies.'),
  'link-directory-failed': entry(502, 'PrivateBin’s directory could not be read. Try again, or enter a host’s address.', true),
  // messages
  'not-a-member': entry(403, 'The sender or the recipient is not a member of that chat.'),
  'commit-replayed': entry(409, 'The group’s key change was already applied.'),
  'commit-out-of-order': entry(409, 'The group’s key change arrived before an earlier one. The member will rejoin.'),
  'message-invalid': entry(422, 'The encrypted message or key change is invalid.'),
  // delivery
  'profile-needed': entry(409, 'Create a profile first, for example with “vivim profile set”.'),
  'network-off': entry(503, 'Networking is off. Turn it on, or give this node a public URL.', true),
  'invite-missing': entry(400, 'There is no invite link in that text. Paste the whole message.'),
  'file-altered': entry(400, 'This file was changed or cut short. Ask your friend to send it again.'),
  'file-encrypted': entry(400, 'This file is encrypted. Open it in a browser, save an unencrypted copy, and use that.'),
  'file-without-invite': entry(400, 'There is no invite in this file. Import it to keep the conversation.'),
  'invite-own': entry(400, 'That is your own invite. Send it to a friend.'),
  'invite-incomplete': entry(400, 'The invite link is cut off. Copy the whole link.'),
  'invite-damaged': entry(400, 'The invite link was changed on the way. Ask your friend to send it again.'),
  'invite-unknown': entry(404, 'Your friend’s VIVIM does not know this invite. Ask for a new one.'),
  'invite-used': entry(410, 'This invite has already been used. Ask for a new one.'),
  'invite-expired': entry(410, 'This invite has expired. Ask for a new one.'),
  'invite-revoked': entry(410, 'This invite was cancelled. Ask for a new one.'),
  'peer-stalled': entry(504, 'The other node stopped responding.', true),
  'message-parked': entry(409, 'The recipient has the message, but cannot open it yet.', true),
  'no-receipt': entry(504, 'The recipient never confirmed the message.'),
  'summary-invalid': entry(422, 'The other node’s summary is malformed, or lists content that it did not send.'),
  'members-awaited': entry(409, 'This node was restored, and is waiting to hear who is a member now.', true),
  'mailbox-full': entry(507, 'The recipient’s mailbox is full. Delivery will be retried.', true),
  'blob-mismatch': entry(502, 'The received file does not match its hash.', true),
  'peer-unreachable': entry(502, 'The other node cannot be reached.', true),
  'peer-failed': entry(502, 'The other node could not handle the request.', true),
  'signature-needed': entry(403, 'That server shows its people only to accounts with a public profile.'),
  'domain-blocked': entry(403, 'The node’s domain rules do not allow that host.'),
  'envelope-invalid': entry(400, 'The message is malformed or cannot be decrypted.'),
  'envelope-expired': entry(400, 'The message is too old or dated in the future. Check the clock.', true),
  'envelope-replayed': entry(409, 'The message was already received.'),
  'sender-unavailable': entry(503, 'The sender’s server did not answer, so its signature could not be checked.', true),
  'signature-invalid': entry(401, 'The request’s HTTP signature is missing or invalid.'),
  'proof-invalid': entry(403, 'The signature is invalid, or its key may not sign for the sender.'),
  'not-home': entry(421, 'This node does not receive messages for that account.', true),
  // store
  'store-locked': entry(503, 'Another process has this data directory open.', true),
  'store-foreign': entry(500, 'The data directory does not contain a VIVIM database.'),
  'store-too-new': entry(500, 'The database was written by a newer version of VIVIM.'),
  'store-too-old': entry(500, 'The database was written by a version of VIVIM that is no longer supported.'),
  'store-exists': entry(409, 'The data directory is not empty. Nothing in it was changed.'),
  'storage-corrupt': entry(500, 'The database is damaged. Restore it from a backup.'),
  'repair-needed': entry(
    503,
    'A rule or a removal may be damaged, so assistants, other devices and sending wait for a repair.',
    true,
  ),
  'review-needed': entry(
    503,
    'Tokens, assistants and sending wait until you keep or discard a revoked device’s changes, which may restrict access.',
    true,
  ),
  'storage-full': entry(507, 'There is not enough free disk space. Nothing was lost.', true),
  'not-writable': entry(500, 'The file could not be written there.'),
  'storage-busy': entry(503, 'The database is busy.', true),
  'quota-exceeded': entry(507, 'The account has reached its quota.'),
  'blob-not-found': entry(404, 'The file is not on this node.'),
  'blob-awaited': entry(404, 'The file has not synced to this node yet.', true),
  // log
  'event-not-canonical': entry(400, 'The event is not in canonical form.'),
  'event-signature': entry(400, 'The signature does not verify.'),
  'event-not-granted': entry(403, 'The device has no grant for this.'),
  'event-revoked': entry(403, 'The device was revoked before this event.'),
  'event-sequence': entry(409, 'The event does not continue its chain.'),
  'event-missing-cause': entry(409, 'The event depends on missing events.', true),
  'event-clock-ahead': entry(409, 'The event’s clock is more than five minutes ahead.', true),
  'event-fork': entry(409, 'The device signed two different events with the same sequence number.'),
  'event-chunks': entry(400, 'The event’s payload does not match its envelope.'),
  'event-schema': entry(400, 'The event’s payload does not match its schema.'),
  'event-too-large': entry(413, 'The event or one of its chunks is too large.'),
  // importing
  'import-empty': entry(422, 'The file is empty.'),
  'import-unknown-format': entry(422, 'Unrecognized export format.'),
  'import-not-watched': entry(422, 'This folder is not watched for this kind of file. Import it yourself.'),
  'import-damaged': entry(422, 'The file is damaged or incomplete.'),
  'import-unsafe-name': entry(422, 'The archive contains an unsafe file path.'),
  'import-bomb': entry(422, 'The archive exceeds the extraction limits.'),
  'import-too-large': entry(422, 'An item in the export is too large.'),
  'import-encrypted': entry(422, 'The archive is encrypted with a password.'),
  'database-locked': entry(409, 'Another program has locked the database.', true),
  'import-running': entry(409, 'This import is still running.', true),
  'import-not-resumable': entry(409, 'This import cannot be resumed.'),
  // backups
  'backup-unknown': entry(422, 'That file is not a VIVIM backup.'),
  'backup-damaged': entry(422, 'The backup is damaged or incomplete.'),
  'backup-incomplete': entry(422, 'A backup that this one builds on is missing.'),
  'backup-of-damage': entry(422, 'The backup was made from damaged data. The rest can be restored. Keep your earlier backups.'),
  'backup-too-new': entry(422, 'The backup was made by a newer version of VIVIM.'),
} as const satisfies Record<string, Entry>

export type ErrorCode = keyof typeof catalogue

/**
 * The only error class. `detail` explains this case to the user, and contains personal data only if sent solely to its
 * owner. `cause` is for logs and is never sent.
 */
export class VivimError extends Error {
  readonly code: ErrorCode
  readonly detail: string | undefined
  /** For import errors: `detail` in machine-readable form. */
  readonly fault: ImportFault | undefined
  constructor(code: ErrorCode, detail?: string, options?: { cause?: unknown; fault?: ImportFault }) {
    super(detail ? `${catalogue[code].title} ${detail}` : catalogue[code].title, options)
    this.name = 'VivimError'
    this.code = code
    this.detail = detail
    this.fault = options?.fault
  }
  get status(): number {
    return catalogue[this.code].status
  }
  get retryable(): boolean {
    return catalogue[this.code].retryable
  }
}

/** Whether `error` is a `VivimError` with one of `codes`, or with any code if none are given. */
export const isVivimError = (error: unknown, ...codes: ErrorCode[]): error is VivimError =>
  error instanceof VivimError && (codes.length === 0 || codes.includes(error.code))

/** A `catch` handler that turns the errors that {@link isVivimError} matches into undefined, and rethrows the others. */
export const ignoreErrors =
  (...codes: ErrorCode[]) =>
  (error: unknown): undefined => {
    if (!isVivimError(error, ...codes)) throw error
  }

export function throwIfCancelled(signal?: AbortSignal): void {
  if (signal?.aborted) throw new VivimError('cancelled', undefined, { cause: signal.reason })
}

/** RFC 9457 problem document. */
export interface Problem {
  type: string
  title: string
  status: number
  code: ErrorCode
  retryable: boolean
  detail?: string
}

/** Serializes an error. Unknown errors become `internal`, without their message. */
export function toProblem(error: unknown): Problem {
  const code = error instanceof VivimError ? error.code : 'internal'
  const { status, title, retryable } = catalogue[code]
  const problem: Problem = { type: `urn:vivim:error:${code}`, title, status, code, retryable }
  if (error instanceof VivimError && error.detail) problem.detail = error.detail
  return problem
}

/** Rebuilds a serialized error. Unknown codes become `internal`. */
export function errorOf({ code, text }: { code: string; text: string }): VivimError {
  const known = (name: string): name is ErrorCode => Object.hasOwn(catalogue, name)
  if (!known(code)) return new VivimError('internal', text)
  return new VivimError(code, text === catalogue[code].title ? undefined : text)
}
