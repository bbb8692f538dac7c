/**
 * The interface of reconciliation for the features above it. An item is a post or a reply. A scope is a set of items with one
 * audience, such as a circle. The ledger lists the items that this node holds in each scope.
 */

import type { RecordBatch } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { Unconfirmed } from '../../network/delivery/index.ts'

/** Which version of an item a node holds. The highest version wins, and in a tie the tombstone. */
export interface Head {
  /** Unique within its scope. */
  readonly id: string
  readonly version: number
  readonly removed: boolean
  /** The number of the circle key that the item was sent under. Two members compare only the epochs since both had joined. */
  readonly epoch: number
}
export interface Item extends Head {
  readonly scope: string
  /** Data that `ItemKind.provide` needs to pass the item on, such as its author's signature. */
  readonly proof?: Uint8Array | undefined
  /** When the row can be deleted. */
  readonly expires?: number | undefined
}

export interface ItemKind {
  /** The scopes that both accounts should hold, each with the first epoch that both may see. This is the access check. */
  scopes(account: Did, peer: Did): Promise<Map<string, number>>
  /** The item as `peer` may get it, if this node still has it. */
  provide(account: Did, peer: Did, item: Item): Promise<Uint8Array | undefined>
  /** Verifies and stores an item, and notes it. An error is reported, and the other items are still handled. */
  accept(account: Did, peer: Did, scope: string, body: Uint8Array): Promise<void>
  /** The item that one of the account's messages carried, if it is of this kind. */
  itemIn(account: Did, message: Unconfirmed): Promise<Pick<Head, 'id' | 'removed'> | undefined>
}

/** By subject, such as a circle, a short text that changes with it: its mark. Two nodes that agree give the same summary. */
export type Summary = ReadonlyMap<string, string>

/** One thing that contacts compare, such as member lists. Topics are updated in order of registration, before any items. */
export interface Topic {
  readonly name: string
  /** The accounts to compare with. */
  peers(account: Did): Promise<readonly string[]>
  /** Only what `peer` may know. */
  summarize?(account: Did, peer: Did): Promise<Summary>
  /** Fetches what the peer's summary shows to be missing here. */
  update(account: Did, peer: Did, theirs: Summary, signal: AbortSignal): Promise<void>
}

/** A circle or chat group whose members a restored node must ask before it sends to them. */
export interface Group {
  readonly id: string
  readonly kind: 'circle' | 'chat'
  readonly name: string
  readonly owner: Did
  readonly others: readonly Did[]
}
export interface GroupSource {
  groups(account: Did): Promise<Group[]>
  /** Called at each start for a group that is still held. */
  ask?(account: Did, group: Group): Promise<void>
  /** Sends what was held back. */
  resume(account: Did, group: Group): Promise<void>
}

export interface Reconcile {
  addTopic(topic: Topic): void
  addKind(kind: ItemKind): void
  addGroups(source: GroupSource): void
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
  forgetScope(account: Did, scope: string): void
  /** Compares with one account in the background. */
  request(account: Did, peer: Did): void
  /** For 30 days after a restore: when its backup was made, or 0 if there was none. */
  restoredFrom(account: Did): number | undefined
  /** True while nothing may be sent to a group, because its member list may be older than the members'. */
  isHeld(account: Did, group: string): boolean
  /** Notes that `who` has no newer member list. The owner, or more than half of the others, end the hold. */
  confirmMembers(account: Did, group: string, who: Did): Promise<void>
  /** For a group whose member list is known to be current, such as one that was created after the restore. */
  exemptFromHold(account: Did, group: string): Promise<void>
  /** Whether the account was restored lately, and has yet to take `step`, which must happen only once. */
  needsRecovery(account: Did, step: string): boolean
  markRecovered(account: Did, step: string): Promise<void>
}
