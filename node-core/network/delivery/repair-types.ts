/** The part of delivery's interface that serves catching up, and receipts that wait for files. */
import type { Did } from '../../contract/ids.ts'
import type { EncodedRequest } from './answers/wire.ts'
import type { ActorId, Audience, Incoming, MessageKind } from './wire/message.ts'

/** A tracked message that was mailed or refused, or is overdue. One that version 0.1.0 sent has no type or stream. */
export interface Unconfirmed {
  readonly id: string
  readonly type?: string | undefined
  readonly stream?: string | undefined
  readonly state: 'queued' | 'failed'
}

export interface Repair {
  /**
   * Resolves once the mail that waits for the account is handled. False if its mailboxes cannot be reached. A background task
   * passes its signal, which rejects the wait: features stop before mail does, and would hold up the stop for a minute.
   */
  collected(account: Did, signal?: AbortSignal): Promise<boolean>
  /** Like `collected`, for a user's action: it waits a few seconds at most. */
  collectedOrTimeout(account: Did): Promise<void>
  /** Whether `collected` would resolve at once. */
  isCollected(account: Did): Promise<boolean>
  /** Whether each of the two accounts can leave mail for the other. */
  sharesMailboxes(account: Did, who: ActorId): Promise<boolean>
  /** The time of the last `notePresent`. */
  lastPresent(account: Did): Promise<number | undefined>
  notePresent(account: Did, time: number): Promise<unknown>
  /** Everyone whom the account has written to. */
  contactIds(account: Did): Promise<ActorId[]>
  /** Counts `who` among those, which gives them a daily limit of their own. */
  keepContact(account: Did, who: Did): Promise<void>

  /** Counts an upload that `who` caused against their daily limit. Error: `too-many-requests`. */
  charge(account: Did, who: Did, bytes: number, kind?: 'file'): Promise<void>
  /** Sends on any route, without the queue, within the daily limit. True if it went to a mailbox. `receipt` asks for one. */
  sendNow<Body>(
    account: Did,
    to: Did,
    kind: MessageKind<Body, Exclude<Audience, 'group'>>,
    body: Body,
    receipt?: boolean,
  ): Promise<boolean>
  /**
   * Returns a function that answers a question with `send`, which returns whether it mailed anything. If it did, it is called again
   * before a relay deletes that mail: for 90 days, or until the asker is heard from. `key` tells one person's questions apart.
   */
  renewable<Question>(
    kind: string,
    send: (account: Did, asker: Did, question: Question, isRenewed: boolean) => Promise<boolean>,
  ): (account: Did, asker: Did, question: Question, key?: string) => Promise<void>
  /** Sends the answers that are due again. Call it once the mailbox is read. */
  renewAnswers(account: Did): Promise<void>
  /** Mails the replies to a file's requests, as far as `to` may have them and the daily limit allows. */
  mailFile(account: Did, to: Did, pieces: readonly EncodedRequest[]): Promise<void>
  /** The requests whose replies have not come from `who` by mail. */
  missingPieces(account: Did, who: Did, pieces: readonly EncodedRequest[]): Promise<EncodedRequest[]>
  /**
   * Mails again, within the daily limit, the messages without a receipt that were last mailed `before` or under a key that `to` has
   * replaced, except `parked`. True if there were any.
   */
  mailAgain(account: Did, to: Did, before: number, parked: readonly string[]): Promise<boolean>
  /** The ids of the messages from `who` that are parked here. */
  parkedFrom(account: Did, who: Did): Promise<string[]>

  /** Those whose receipt is a day late, each with the time of the newest such message. */
  lateReceipts(account: Did): Promise<Map<Did, number>>
  unconfirmed(account: Did, who: Did): Promise<Unconfirmed[]>
  /** Counts a message as delivered to someone who got its content in another way. */
  confirm(account: Did, who: Did, id: string): Promise<void>

  /** A handler's last step. Unless the message's files `areStored`, it throws `Parked`, so that no receipt is sent. */
  holdReceipt(message: Incoming<unknown>, files: string, areStored: () => Promise<boolean>): Promise<void>
  /** Sends the receipts that waited for the files with this name. */
  releaseReceipts(account: Did, files: string): Promise<void>
}
