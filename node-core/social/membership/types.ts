/** The interface of membership, for the features that keep member lists or repair them. All others use `Delivery.sendGate`. */
import type { Did } from '../../contract/ids.ts'

/** A circle or a group chat that the account is in. */
export interface Group {
  readonly id: string
  readonly kind: 'circle' | 'chat'
  readonly name: string
  readonly owner: Did
  readonly others: readonly Did[]
  /** The scope in which members pass on each other's posts. */
  readonly scope?: string
  /** The others who can remove someone while this account is away. */
  readonly removers: readonly Did[]
}
/** What the send gate needs to know about a circle or chat. */
export interface MemberList extends Pick<Group, 'owner' | 'removers'> {
  /** The two people of a direct chat never change, so it is never held. */
  readonly kind: Group['kind'] | 'direct'
  /** Everyone who gets what is written there. */
  readonly readers: ReadonlySet<string>
}
export interface GroupSource {
  readonly kind: Group['kind']
  groups(account: Did): Promise<Group[]>
  find(account: Did, id: string): Promise<MemberList | undefined>
  /** Called when a hold has ended. */
  resume(account: Did, group: Group): Promise<void>
}

/** What a member said about a member list. `unsure`: theirs is not newer, but is in doubt too. `newer`: it has a change that is missing here. */
export type ListAnswer = 'sure' | 'unsure' | 'newer'

/** The state of a member list that may name someone who was removed. A list without a hold is current. */
export interface Hold {
  readonly reason: 'restored' | 'away'
  readonly since: number
  readonly answers: Readonly<Partial<Record<Did, ListAnswer>>>
  /** When the answers first made the list likely to be current. */
  readonly likely?: number | undefined
  /** When a restored owner last came back from a gap. */
  readonly returned?: number
}
/** `unreachable`: no relay answered, so the mailbox may hold anything. */
export type MailboxState = 'unread' | 'read' | 'unreachable'

/** The time after a restore, in which contacts return what the backup lacks. */
export interface Recovery {
  /** For 120 days after a restore: when its backup was made, or 0 if there was none. */
  restoredFrom(account: Did): number | undefined
  /** The first start after the restore. */
  startedAt(account: Did): number | null
  /** True for the first 30 days, in which the node looks for all of its contacts every hour. */
  isJustRestored(account: Did): boolean
  /** Whether the account was restored lately, and has yet to take `step`, which must happen only once. */
  needsRecovery(account: Did, step: string): boolean
  markRecovered(account: Did, ...steps: string[]): Promise<void>
}

export interface Membership {
  readonly recovery: Recovery
  /** Holds every group and starts the recovery, as if a backup from that time had just been restored. */
  noteRestore(account: Did, backup: number): Promise<void>
  addGroups(source: GroupSource): void
  groups(account: Did): Promise<Group[]>
  /** Why a group's list is not current, if it is not. After a restore, an unknown group counts as held. Chats pass their owner. */
  holdOn(account: Did, group: string, chatOwner?: Did): Hold['reason'] | undefined
  /** Why the account cannot confirm the list to others: a hold, or one that lately ended without answers. */
  doubtOn(account: Did, group: string): Hold['reason'] | undefined
  /** The held groups, each with the members who have not confirmed its list. */
  held(account: Did): Promise<{ group: Group; reason: Hold['reason']; silent: Did[] }[]>
  /** Notes what `who` said at `time`. The default is `unsure`, or `sure` for an older node, which cannot tell. */
  confirm(account: Did, group: string, who: Did, said?: { time?: number; answer?: ListAnswer | undefined }): Promise<void>
  /** For a group whose list cannot be out of date, such as one that was created after the restore. */
  markCurrent(account: Did, group: string): Promise<void>
  /** Ends a hold because the user has chosen to. */
  sendAnyway(account: Did, group: Group): Promise<void>
  /** The time since one of the account's computers last read its mailboxes as the home node. */
  absence(account: Did): number
  /** Starts and ends the holds that are due. Only the home node calls it. True at the first call, and if new holds have begun. */
  review(account: Did, mailbox: MailboxState): Promise<boolean>
  /** Calls `listener` when `review` is due before its usual time. */
  onReviewDue(listener: (account: Did) => void): void
}
