/**
 * The interface of catching up for the features above it. An item is a post or a reply. A scope is a set of items with one
 * audience, such as a circle. The ledger lists the items that this node holds in each scope.
 */

import type { z } from 'zod'
import type { RecordBatch } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { EncodedRequest, RequestKind, Unconfirmed } from '../../network/delivery/index.ts'
import type { Recovery } from '../membership/index.ts'
import type { Summary } from './messages.ts'
import type { Head } from './tree.ts'

export interface Item extends Head {
  readonly scope: string
  /** Data that `ItemKind.provide` needs to pass the item on, such as its author's signature. */
  readonly proof?: Uint8Array | undefined
  /** When the row can be deleted. */
  readonly expires?: number | undefined
}

export interface ItemKind {
  /**
   * The scopes that both accounts should hold, each with the first epoch that both may see. This is the access check. A node
   * whose member list is in doubt may take what it must not give.
   */
  scopes(account: Did, peer: Did, use: 'give' | 'take'): Promise<Map<string, number>>
  /** For scopes with more than two people. */
  authorOf?(item: Item): string | undefined
  /** The requests for the pieces of the item's file, if it has one that this node can serve. */
  fileOf?(account: Did, item: Item): Promise<EncodedRequest[]>
  /** Whether the user can read this version with its files. A ledger entry alone does not prove that. */
  isStored(account: Did, item: Item): Promise<boolean>
  /** The item as `peer` may get it, if this node still has it. */
  provide(account: Did, peer: Did, item: Item): Promise<Uint8Array | undefined>
  /** Verifies and stores an item, and notes it. An error is reported, and the other items are still handled. */
  accept(account: Did, peer: Did, scope: string, body: Uint8Array): Promise<void>
  /** The item that one of the account's messages carried, if it is of this kind. */
  itemIn(account: Did, message: Unconfirmed): Promise<Pick<Head, 'id' | 'removed'> | undefined>
}

export interface SharedScope {
  readonly scope: string
  readonly kind: ItemKind
  readonly firstEpoch: number
}

/** A summary or an answer from `peer`. */
export interface Answered {
  readonly account: Did
  readonly peer: Did
  /** When the peer wrote it. */
  readonly time: number
  /** It came as a request or its reply, so the peer can fetch files itself. */
  readonly isLive: boolean
  /** The summary is answered again because its sender has stayed away. */
  readonly isRenewed?: boolean
}
export type Asked = Answered & Pick<Summary, 'isRestored' | 'help' | 'detail'>

/** A topic, a subject such as a circle, and a short text that changes with it. Two nodes that agree have the same marks. */
export type Mark = [topic: string, subject: string, text: string]

/** One kind of thing that contacts can supply, such as member lists. Topics go in order of registration, before any items. */
export interface Topic<Holdings = unknown, Part = unknown> {
  readonly name: string
  /** Its parts need the posts that the same answer brings. */
  readonly followsItems?: boolean
  /** Member lists are exchanged despite a block, because both people must still learn of removals and keys. */
  readonly passesBlock?: boolean
  readonly holdings: z.ZodType<Holdings>
  readonly part: z.ZodType<Part>
  /** The holdings of a node that has lost everything. */
  readonly nothing: Holdings
  /** Everyone who may hold something of this topic. */
  peers?(account: Did): Promise<readonly string[]>
  /** Those who write something that nobody else may pass on. Each is asked after an absence. */
  authors?(account: Did): Promise<readonly string[]>
  /** By subject. Only what `peer` may know. */
  marks?(account: Did, peer: Did): Promise<ReadonlyMap<string, string>>
  /** What this node holds, as far as `peer` may know it. */
  holds(question: Pick<Asked, 'account' | 'peer' | 'help' | 'detail'>): Promise<Holdings>
  /** What the peer lacks and may have, in parts of at most 400 KiB. Nothing is deleted because `theirs` leaves it out. */
  supply(asked: Asked, theirs: Holdings): AsyncIterable<Part>
  /** Verifies and stores a part, which anyone may have sent unasked. An error is reported, and the other parts are still taken. */
  take(answered: Answered, part: Part): Promise<void>
  /** Mail from `peer` could not be opened, and may have asked for something. Sends what would otherwise wait for their next summary. */
  supplyUnasked?(account: Did, peer: Did): Promise<void>
}

/** A file that has not arrived. With `scope`, the members of that circle may have it too. */
export interface AwaitedFile {
  readonly author: string
  readonly scope?: string | undefined
  readonly pieces: readonly EncodedRequest[]
}
export type FileSource = (account: Did) => Promise<AwaitedFile[]>

export interface Reconcile extends Recovery {
  addTopic<Holdings, Part>(topic: Topic<Holdings, Part>): void
  addKind(kind: ItemKind): void
  addFiles(source: FileSource): void
  /** Records an item shortly afterwards, unless a newer version is known. A crash before then only repeats a fetch. */
  note(account: Did, item: Item): void
  /**
   * Records an item on disk before it is applied, for when its author may lose it and nobody else may have it. It counts as one
   * version older until `note` follows, so after a crash it can be both returned and fetched again.
   */
  noteAhead(account: Did, item: Item): Promise<void>
  /** Records the account's own new item as part of `batch`, because nobody else may have it to fetch from. */
  record(batch: RecordBatch, account: Did, item: Item): void
  find(account: Did, scope: string, id: string): Promise<Item | undefined>
  /** The items and tombstones from an epoch on. */
  heads(account: Did, scope: string, firstEpoch: number): Promise<Head[]>
  forgetScope(account: Did, scope: string): void
  /** Sends one account a summary, in the background. */
  request(account: Did, peer: Did): void
  /** Like `request`, for when the account has something new to offer. An unanswered summary leads to that anyway. */
  requestIfAnswered(account: Did, peer: Did): void
  /** Asks `author` and a few of a circle's members about a gap, unless the rest of the mailbox closes it. `reason` names the gap. */
  requestCircle(account: Did, circle: string, gap: { author: Did; reason: string; isOpen(): Promise<boolean> }): void
  /** Asks for a file whose author is offline. Repeated calls send nothing while the question is open. */
  requestFile<Body>(account: Did, author: string, kind: RequestKind<Body, unknown>, pieces: readonly Body[]): void
  /** Answers as if `peer` had sent an empty summary, for someone who has evidently lost a circle. */
  supplyAll(account: Did, peer: Did, scope: string): Promise<void>
}
