/** The interface of delivery: for features, for transports, and for the ActivityPub bridge. */

import type { IncomingHttpHeaders } from 'node:http'
import type { z } from 'zod'
import type { RecordBatch } from '../../base/records/index.ts'
import type { ErrorCode } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { HttpClient } from '../../ports/web.ts'
import type { OwnComputers, PeriodKeys, RevocationNotices } from './computer-types.ts'
import type { Repair } from './repair-types.ts'
import type { ActorId, Audience, ExpectedRequest, Incoming, Kind, MessageKind, RequestKind } from './wire/message.ts'
import type { Periods } from './wire/periods.ts'
import type { Witness } from './witness.ts'

export interface Addresses {
  /** HTTPS origins. At most 4. */
  readonly urls: readonly string[]
  /** Multiaddrs of the home node. At most 16. */
  readonly peers: readonly string[]
  /** Multiaddrs of relays that keep a mailbox for the account. At most 4. */
  readonly relays: readonly string[]
}
/** An account's addresses on chatmail relays, and the X25519 key to which mail for them is encrypted. */
export interface Mailboxes {
  readonly key: Uint8Array
  /** At most 3. */
  readonly addresses: readonly string[]
}
/** A short-lived X25519 key for first chat messages. Senders use it before `until`. */
export interface Prekey {
  readonly key: Uint8Array
  readonly until: number
}
/** A verified contact card. Its addresses are the account's own claim. */
export interface Contact extends Addresses {
  readonly account: Did
  /** The home node's instance key, from which its peer id is derived. */
  readonly instance: Did
  /** The device that signed the card. */
  readonly device: Did
  /** The lasting X25519 public key. */
  readonly key: Uint8Array
  readonly periods?: Periods | undefined
  readonly prekey?: Prekey | undefined
  readonly mail?: Mailboxes | undefined
  /** The additions to the protocol that the home node understands. */
  readonly supports?: readonly string[] | undefined
  readonly sequence: number
  /** The signed card. */
  readonly bytes: Uint8Array
}

/**
 * Decides how long an envelope may wait to share a mail. `removal` takes something away. `minor` is a like, or what an author
 * passes on. `repair` asks for something that is missing, or supplies it. `addition` is about a new member, friend or
 * invite link. `counts` holds only totals, which the next `counts` of its stream replaces. Whatever a person writes has none.
 */
export type Purpose = 'removal' | 'receipt' | 'minor' | 'repair' | 'addition' | 'counts'
/** What a mailbox needs in order to decide how long an envelope waits. */
export interface Batching {
  readonly purpose?: Purpose | undefined
  readonly stream?: string | undefined
  /** How many people get the message. */
  readonly recipients?: number | undefined
  /** For a receipt: no screen shows its arrival. */
  readonly isUnseen?: boolean | undefined
}
/** What a transport may know about an envelope. */
export interface Sending extends Batching {
  /** The sender. */
  readonly account: Did
  /** A mailbox has the message or will take it, so a slow connection is not worth waiting for. */
  readonly hasMailbox?: boolean
}
/** One way to reach other VIVIM nodes. It passes the envelopes that arrive to `TransportHost.receive`. */
export interface Transport extends Pick<Extension, 'addresses' | 'resolve'> {
  readonly name: string
  /** Stores envelopes for later. It is tried last, and never for requests. */
  readonly mailbox?: boolean
  /** The mail addresses for an account's cards. Call `addressesChanged` when the result changes. */
  readonly mailboxes?: (account: Did) => Promise<Mailboxes | undefined>
  /** For a mailbox: resolves once the mail that waits for the account is handled. False if it cannot be reached. */
  collected?(account: Did): Promise<boolean>
  /**
   * For a mailbox that the account's computers share: resolves once their mail to this one is applied, or cannot be reached. It
   * waits only after a start, sleep or an outage. Applying that mail never uses `records.update`, so this is safe inside one.
   */
  ownMailRead?(account: Did): Promise<void>
  /** For a mailbox: makes its relay show the time. */
  askTime?(account: Did): Promise<void>
  reaches(to: Contact): boolean
  /** Whether the connection to `to` passes through a relay. */
  isRelayed?(to: Contact): boolean
  /**
   * Passes the envelope to `receive` on the recipient's node, and returns that result or rethrows that `VivimError`.
   * A 4xx error that is not retryable rejects the message permanently. After any other error the next transport is tried.
   */
  send(to: Contact, envelope: Uint8Array, signal: AbortSignal, about: Sending): Promise<Uint8Array | undefined>
  /**
   * For a mailbox with room for large files. Uploads the parcel once, encrypted to all recipients, who must not learn of each
   * other. Each of their nodes passes it to `receiveParcel`. A parcel holds one piece of a file, and has at most 640 KiB.
   */
  sendToMany?(account: Did, to: readonly Contact[], parcel: Uint8Array, signal: AbortSignal): Promise<void>
}
/** Looks up a contact card, which the caller verifies. `home` is where an invite link says that the account lives. */
export type Resolver = (
  account: Did,
  signal: AbortSignal,
  home?: Pick<Contact, 'instance' | 'peers'>,
) => Promise<Uint8Array | undefined>

/** Returns false to refuse a message or request. */
export type Filter = (traffic: {
  account: Did
  peer: ActorId
  direction: 'in' | 'out'
  type: string
  /** Set for an own message that only takes something back. */
  isWithdrawal?: boolean | undefined
}) => boolean | Promise<boolean>

export interface Outgoing {
  readonly account: Did
  /** 26 characters, the same for every recipient and retry. */
  readonly id: string
  readonly time: number
  readonly type: string
  readonly body: unknown
}
export interface InboxRequest {
  /** Path and query, as received. */
  readonly url: string
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
  /** The parsed body, at most 32 levels deep. */
  readonly json: Record<string, unknown>
}
/** The thing whose state a bridged message sets, such as one post or one like. Order is kept only within a subject. */
export interface Subject {
  readonly name: string
  /** The message makes the subject's earlier messages pointless. It does not wait for a refused one, and is never given up. */
  readonly revokes: boolean
}
/** Another protocol, for people who have no DID. */
export interface Bridge {
  reaches(to: ActorId): boolean
  /** A message without a subject depends on no other. */
  subjectOf?(message: Outgoing): Subject | undefined
  /** Sends to one actor URL, or returns at once if the type has no translation. Errors count as in {@link Transport}. */
  deliver(message: Outgoing, to: ActorId, signal: AbortSignal): Promise<void>
  /** Handles a POST to `/inbox` or `/actor/{did}/inbox` that is not a VIVIM envelope. Returning means 202. */
  receive?(request: InboxRequest): Promise<void>
  /** Whether `to` is known to have a message that `deliver` has sent. Without this, sending it counts as proof. */
  isConfirmed?(account: Did, to: ActorId, id: string): Promise<boolean>
  /** The user wants whatever is not confirmed to be sent again. */
  retry?(account: Did): Promise<void>
}

/**
 * Takes over queued messages for someone who cannot take an envelope from the account yet, such as an inviter who has not
 * answered. Returns undefined to leave a message to the transports, or else a function that puts it in their mailbox.
 */
export type Carrier = (
  account: Did,
  to: Did,
  message: { type: string; body(): unknown },
) => Promise<((payload: Uint8Array) => Promise<void>) | undefined>

export type Verdict = 'send' | 'wait' | 'drop'

/** Decides who gets what is written to a circle or chat. The outbox asks it before each envelope whose message names a group. */
export interface SendGate {
  /** For whatever leaves without the outbox, or is encrypted before it is queued. Safe inside `records.update`. */
  verdict(account: Did, group: string, who: ActorId): Promise<Verdict>
  /** For what goes to all members alike, or is encrypted with their common key. It then waits for the owner too. */
  isHeld(account: Did, group: string): Promise<boolean>
  /** Resolves once no unread mail can change these groups' members. Call it while holding no lock. */
  settled(account: Did, groups: readonly string[], options?: { isUserWaiting?: boolean; signal?: AbortSignal }): Promise<void>
  /** Whether `settled` would resolve at once. */
  isSettled(account: Did, groups: readonly string[]): Promise<boolean>
}

/** The group of a queued message that names none, because an earlier release wrote it. */
export type GroupOfEarlier = (account: Did, message: { type: string; body(): unknown }) => string | undefined

/** What a later feature can add to delivery, apart from a transport. */
export interface Extension {
  /** Addresses for this node's cards. Call `addressesChanged` when the result changes. */
  readonly addresses?: () => Partial<Addresses> | Promise<Partial<Addresses>>
  readonly resolve?: Resolver
  readonly filter?: Filter
  readonly carrier?: Carrier
  readonly sendGate?: SendGate
  readonly groupOfEarlier?: GroupOfEarlier
  readonly heldBackup?: Messaging['heldBackup']
  /** A prekey for the cards of a home node. Called for every signature, also inside batches. Only the first provider is used. */
  readonly prekey?: (account: Did) => Promise<Prekey | undefined>
  /** The first bridge also receives the inbox requests that are not envelopes. */
  readonly bridge?: Bridge
}

export interface Resolved {
  readonly id: ActorId
  /** `name@host`, if WebFinger confirmed it. */
  readonly handle?: string
}
export type NetworkMode = 'off' | 'lan' | 'internet'

/** The circle or chat through which each recipient gets a message. Null for someone who gets it by name or as the public. */
export type Groups = string | null | ((to: ActorId) => string | null)
/** A message that can be written to a group must say which. No other can name one. */
export type SendOptionsFor<To extends Audience> = 'group' extends To
  ? [options: SendOptions & { readonly group: Groups }]
  : [options?: SendOptions & { readonly group?: never }]
/** Passes the reply to a request through the send gate. */
interface ReplyGate<Body, Reply> {
  groupOf(request: Incoming<Body>): Promise<string | null>
  /** Replies or throws in place of the handler, if the gate does not say `send`. */
  refuse(): Reply
}

export interface SendOptions {
  /** Overrides the kind's stream, for a body that does not name it. */
  readonly stream?: string
  /** Marks a deletion whose kind is not `protective`. It passes the send gate, and is kept however long its recipient stays away. */
  readonly lasting?: boolean
  /** When the text was written, if this message is a later copy. A restore holds copies of text that is older than its backup. */
  readonly written?: number | undefined
  /** A lasting message is always a `removal`, and an urgent one by default. */
  readonly purpose?: Purpose | undefined
  /** Requests that the recipient will make, such as for a file's pieces. If the message goes to a mailbox, so do the replies. */
  readonly answers?: readonly ExpectedRequest[]
}
export interface RecipientState {
  /** `on-its-way`: it is in a mailbox, or the recipient's node cannot read it yet. */
  readonly state: 'waiting' | 'on-its-way' | 'failed' | 'delivered'
  readonly error: string | null
  /** It is no longer retried, until the recipient is heard from. */
  readonly overdue?: boolean
}
export interface Recipients {
  readonly states: Map<ActorId, RecipientState>
  /** Version 0.1.0 sent some of the messages. It kept no confirmations, so those who have one are missing from `states`. */
  readonly isPartial: boolean
  /** The recipients for whom a message was encrypted to their lasting key, and so without forward secrecy. */
  readonly underLastingKey: readonly ActorId[]
}

export interface Messaging extends Pick<OwnComputers, 'otherComputers'> {
  /** Gives the account an encryption key and a home node, if it has none. Call it in the batch that saves a profile. */
  activate(batch: RecordBatch, account: Did): Promise<void>
  /**
   * Whether the account is activated and this node is its home node. False for accounts that are not open here. A node that has
   * just returned first reads the mail from the account's other computers.
   */
  isHome(account: Did): Promise<boolean>
  /** Whether the account has a profile, and this computer may write its records and queue its messages. */
  canSign(account: Did): Promise<boolean>
  /** Call it when something waits for a date that the clock in doubt has reached. It asks a relay in the background. */
  compareClock(account: Did): void
  /** For an account that is about to be deleted: keeps trying its unconfirmed withdrawals, and what it has sent `since`. */
  keepFarewells(account: Did, since: number): Promise<void>
  /** Lets `keepFarewells` also keep a feature's withdrawals that are not messages. */
  addLastTask<T>(task: LastTask<T>): void
  /** Queues a message in `batch` and returns its id. The account may be among the recipients. Error: `too-large`. */
  send<Body, To extends Audience>(
    batch: RecordBatch,
    account: Did,
    kind: MessageKind<Body, To>,
    body: Body,
    to: readonly ActorId[],
    ...options: SendOptionsFor<To>
  ): string
  /** Drops a message's undelivered copies and what is known about its recipients, or only those of `recipients`. */
  cancel(batch: RecordBatch, id: string, recipients?: readonly ActorId[]): Promise<void>
  /** Fails every message that `who` has not confirmed, except in one stream. A later receipt from them still corrects that. */
  failUnconfirmed(account: Did, who: Did, error: ErrorCode, exceptStream?: string): Promise<void>
  /** What became of tracked messages. It reads the log, so it works on every node of the account. */
  recipients(account: Did, ids: readonly string[]): Promise<Recipients>
  readonly repair: Repair
  readonly sendGate: SendGate
  /** The time of the restored backup, until the user has confirmed what it brought back. */
  heldBackup(account: Did): Promise<number | undefined>
  /** Tries the messages again that wait for a member list, or for the confirmation of a restore. */
  resume(account: Did): Promise<void>
  /** Whether `who` uses mailboxes and had no direct connection lately. A user's action must not wait for them. */
  seemsOffline(account: Did, who: ActorId): Promise<boolean>
  /** When the home node last had a message or an answer from `who`, to the minute. */
  lastHeard(account: Did, who: ActorId): Promise<number | undefined>
  /** Handles again the messages whose handlers threw `Parked` with this reason. */
  unpark(account: Did, reason: string): void
  /** Sends the receipt for a message that was left unconfirmed, and has been stored in another way. */
  confirm(account: Did, to: Did, message: { id: string }): void
  /** Handlers of a kind run in order of registration and must be idempotent. A 4xx error that is not retryable is final. */
  on<Body>(kind: MessageKind<Body>, handler: (message: Incoming<Body>) => void | Promise<void>): void
  /** Leaves a message in a mailbox now, without queueing it or asking for a receipt. Error: `peer-unreachable`. */
  sendOnce<Body>(account: Did, to: ActorId, kind: MessageKind<Body, Exclude<Audience, 'group'>>, body: Body): Promise<void>
  /** Never call it inside `records.update`. Errors: the handler's code, `peer-unreachable`, `network-off`, `profile-needed`. */
  request<Body, Reply>(
    account: Did,
    to: ActorId,
    kind: RequestKind<Body, Reply>,
    body: Body,
    signal?: AbortSignal,
  ): Promise<Reply>
  /** Like `request`, for the pieces of one file. Pieces that came through a mailbox are kept until the loop ends without a retryable error. */
  requestEach<Body, Reply>(
    account: Did,
    to: ActorId,
    kind: RequestKind<Body, Reply>,
    bodies: readonly Body[],
    signal?: AbortSignal,
  ): AsyncIterable<Reply>
  /**
   * Leaves `storable` requests in the mailbox of someone who is unreachable. Their replies arrive as `answerMessage`, and the next
   * `request` or `requestEach` returns them. Repeated calls send nothing for hours. False unless both accounts have a mailbox.
   */
  requestLater<Body>(account: Did, to: ActorId, kind: RequestKind<Body, unknown>, bodies: readonly Body[]): Promise<boolean>
  /** Whether the replies to all of these requests have come through a mailbox, so that `requestEach` needs no connection. */
  hasReplies<Body>(account: Did, to: ActorId, kind: RequestKind<Body, unknown>, bodies: readonly Body[]): Promise<boolean>
  answer<Body, Reply, To extends Audience>(
    kind: RequestKind<Body, Reply, To>,
    handler: (request: Incoming<Body>) => Reply | Promise<Reply>,
    ...gate: 'group' extends To ? [ReplyGate<NoInfer<Body>, NoInfer<Reply>>] : []
  ): void
  /**
   * Resolves `handle@host[:port]`, a DID, an invite link or an actor URL, and remembers the contact card. Never call it
   * inside `records.update`. Errors: `bad-request`, `not-found`, `peer-unreachable`, `network-off`, `domain-blocked`.
   */
  resolve(account: Did, who: string, signal?: AbortSignal): Promise<Resolved>
  /** The known card of `who`, without using the network. */
  contact(account: Did, who: ActorId): Promise<Contact | undefined>
  /** Verifies and remembers a card that a third party passed on. Safe inside `records.update`. Error: `record-invalid`. */
  learn(account: Did, card: Uint8Array): Promise<Contact>
}

/** None of these uses the network, so all are safe inside `records.update` once the account is activated. */
export interface Cryptography {
  /** A self-contained signed statement (about 1 KiB more than the body) that anyone can check. `time` defaults to now. */
  sign<Body>(account: Did, kind: Kind<Body>, body: Body, time?: number): Promise<Uint8Array>
  /** Whether contacts still accept one of the account's own statements. They do not once its device or a granter is revoked. */
  isStillSigned(account: Did, statement: Uint8Array): Promise<boolean>
  /** Checks a statement for `account`, and remembers the signer's card. Error: `proof-invalid`. */
  verify<Body>(account: Did, kind: Kind<Body>, statement: Uint8Array): Promise<{ from: Did; time: number; body: Body }>
  /**
   * Adds `contactCard` and a FEP-8b32 `proof` by this node's device key. `verificationMethod` defaults to the device's
   * did:key; an actor's key URL must end in `#<multibase key>`.
   */
  prove<T extends object>(
    account: Did,
    document: T,
    verificationMethod?: string,
  ): Promise<T & { contactCard: string; proof: object }>
  /** The account's current card. Error: `profile-needed`. */
  card(account: Did): Promise<Contact>
}

export interface Network {
  /** The SSRF-guarded client. It enforces the domain lists and the opt-in: errors `domain-blocked`, `network-off`. */
  readonly http: HttpClient
  /** The invite link that holds a whole card. Error: `profile-needed`. */
  longInvite(account: Did, handle: string | undefined): Promise<string>
  /** The node's origin for links and for deliveries from other nodes. */
  publicUrl(): string | undefined
  /** The origin of public profiles, public pages and the Fediverse inbox. Undefined if the user has not published those. */
  profileUrl(): string | undefined
  mode(): NetworkMode
  /** Whether the domain lists permit `host[:port]`. */
  allowsHost(host: string): boolean
  extend(extension: Extension): void
  /** Calls `listener` with each new card of an account whose home is this node, starting when the node starts. */
  onCard(listener: (card: Contact) => void): void
  /** Ends the back-off for one node (by instance key), or for all. */
  retryNow(instance?: Did): void
  /** Calls `listener` when a message arrives from someone, or a connection to a contact's node opens. `mailedAt`: when mail was sent. */
  onContact(listener: (account: Did, who: Did, mailedAt?: number) => void): void
  /** Calls `listener` with the sender and date of each envelope for a key that this node lacks, also repeatedly. */
  onUnreadable(listener: (account: Did, from: Did, time: number) => void): void
  /** Called when a sender's parked messages have opened, if there were so many that others may have been turned away. */
  onParkingRoom(listener: (account: Did, from: Did) => void): void
  /** Handles a payload that a {@link Carrier} brought. The caller has verified its sender, whose card must be known. */
  receiveCarried(account: Did, from: Did, payload: Uint8Array): Promise<void>
  /** Filters, validates and handles a message that the bridge has verified. False for a known id, unless `again` is set. */
  accept<Body>(kind: MessageKind<Body>, message: Incoming<Body>, options?: { again: boolean }): Promise<boolean>
}

/** The part of delivery that features use. */
export interface Delivery extends Messaging, Cryptography, Network {}

/** The further members that transports and the node's network settings use. */
export interface TransportHost extends RevocationNotices, Delivery, OwnComputers {
  /** Like `isHome`, by the log as it is now. */
  holdsHomeRole(account: Did): Promise<boolean>
  describeHome(account: Did): Promise<{ device: Did | null; name: string | null; here: boolean }>
  /** `epoch` changes with each revocation. `isKeyCurrent`: the account's encryption key was made after the last one. */
  keyEpoch(account: Did): Promise<{ epoch: string; isKeyCurrent: boolean }>
  /** Makes this node the home node. Error: `profile-needed`. */
  becomeHome(account: Did): Promise<void>
  /** Call it when this node has a new device key. It stays the home node if it was that as `former`. */
  keepHomeRole(account: Did, former: Did): Promise<void>
  readonly witness: Witness
  readonly periodKeys: PeriodKeys
  addTransport(transport: Transport): void
  /** The inbox. Resolves once the message is handled, with the encrypted reply if it was a request. Throws `VivimError`. */
  receive(envelope: Uint8Array, via?: 'mailbox'): Promise<Uint8Array | undefined>
  /** Takes what `Transport.sendToMany` uploaded. Errors count as for `receive`. */
  receiveParcel(account: Did, parcel: Uint8Array): Promise<void>
  addressesChanged(): void
  /** The cards of the people that the account has sent messages to. */
  contacts(account: Did): Promise<Contact[]>
  /** Whether the opt-in and the account's blocks let a message from this contact in. */
  admits(account: Did, who: Did): Promise<boolean>
  /** Says that the home node of `who` has connected, so that what waits for them is sent now. */
  connected(account: Did, who: Did): Promise<void>
  /** Calls `listener` when the mode, the public URL or the computer's network has changed. */
  onNetworkChange(listener: () => void): void
  /** Notes the time on another node's clock. */
  noteTime(source: string, time: number): void
  /** Applies a mode that was changed at run time. The caller stores the setting. */
  setMode(mode: NetworkMode): void
  /** Overrides the configured public URL, for a tunnel. `undefined` restores it. */
  setPublicUrl(url: string | undefined, use?: { withProfile: boolean }): void
}

/** A withdrawal that is not a message, such as the deletion of an upload. `retry` returns true once it is confirmed. */
export interface LastTask<T> {
  readonly type: string
  readonly schema: z.ZodType<T>
  /** Lists the withdrawals to retry. Called before the account is closed. */
  unconfirmed(account: Did): Promise<T[]>
  retry(value: T): Promise<boolean>
}
