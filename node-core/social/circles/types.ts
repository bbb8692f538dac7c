/** The circles feature's interface for other features. */
import type { Did } from '../../contract/ids.ts'
import type { CircleRole } from '../../contract/social/policy.ts'
import type { Contact, Incoming } from '../../network/delivery/index.ts'
import type { PhoneMember } from './phone-members.ts'
import type { RemovalRequest } from './removals/messages.ts'
import type { Removals } from './removals/removal.ts'

/** Carries a request to another node through Tor or a relay, so that the recipient does not learn who sent it. */
export interface AnonymousRoute {
  /** Whether this node has Tor and the recipient a URL, or this node has a relay that is not the recipient's node. */
  reaches(to: Contact): boolean
  /** Errors: those of the recipient's handler, `network-off`, `peer-unreachable`, `peer-stalled`. */
  send(to: Contact, request: Uint8Array): Promise<void>
  onRequest(handler: (request: Uint8Array) => Promise<void>): void
}

interface Reader {
  role: CircleRole
  /** The first epoch whose posts the person gets: the one in which they were invited. */
  since: number
}

/** A circle that the account has joined. */
export interface Roster {
  id: string
  name: string
  history: boolean
  /** The number of the current epoch. */
  version: number
  /** The account and the confirmed members. */
  members: ReadonlyMap<string, Reader>
  /** Invited people who already have the key. They get each post from its author only. */
  invited: ReadonlyMap<string, Reader>
  /** The friends on Delta Chat whom the account has added. */
  phones: ReadonlyMap<string, PhoneMember>
  /** The first epoch whose posts someone outside `invited` will get after accepting or using a link. Infinity if there is nobody. */
  awaitedSince: number
  /** People whose removal waits for the owner. They are in neither `members` nor `invited`. */
  removing: ReadonlySet<string>
  /** Removed people, each with the first epoch that they were not in. */
  former: ReadonlyMap<string, { since: number }>
  /** People whose joining or removal the owner has yet to confirm. Their posts are parked. */
  unconfirmed: ReadonlySet<string>
  /** False from accepting until the owner's answer. The others do not count the account as a member yet. */
  isConfirmed: boolean
  /** Who may also read the account's own posts from before their `since`, if made from that time on and up to that epoch. */
  grants: ReadonlyMap<string, { from: number; lastEpoch: number }>
  /** When the account last joined. Zero if it joined with release 0.10.0 or earlier. */
  joined: number
  /** Whether the owner has confirmed the removal of this post or reply. */
  isRemoved(id: string): boolean
  /** Whether the list is good enough for passing on the posts that were made under it. */
  mayPassOn: boolean
  /** The current key's id. Absent while no key belongs to exactly these members. */
  epoch: string | undefined
}

export interface Circles {
  roster(account: Did, circle: string): Promise<Roster | undefined>
  rosters(account: Did): Promise<Roster[]>
  /** Throws `Parked` while the key or either side's membership is awaited. Errors: `not-a-member`, `not-found`. */
  keyForPost(post: Incoming<{ circle: string; epoch: string; epochNumber: number }>): Promise<{ key: string; roster: Roster }>
  /** Throws `Parked` if the sender's posts may be parked, because the joining of either side is unfinished. */
  parkWhileJoining(account: Did, from: string, wasParked?: boolean): Promise<void>
  /** Starts the epoch of an invite link to an own circle. `earlierPosts` adds the account's earlier posts. Error: `not-found`. */
  openLink(account: Did, circle: string, link: { id: string; expires: number; earlierPosts?: boolean | undefined }): Promise<void>
  /** Does nothing for a link that is unknown or used. */
  closeLink(account: Did, link: string): Promise<void>
  /** Adds the person who used a link, and queues their posts. Errors: `not-found`, `already-there`, `too-large`, `members-awaited`. */
  admit(account: Did, circle: string, who: Did, link: string): Promise<void>
  /** By circle: the ids that its owner has pinned. The account may not have those posts. */
  pins(account: Did): Promise<ReadonlyMap<string, readonly string[]>>
  /** `change` runs inside a batch. Errors: `not-found`, `forbidden`, `too-large`. */
  changePins(account: Did, circle: string, change: (posts: readonly string[]) => Promise<string[]>): Promise<void>
  /** The removals of posts and replies in all circles. The same map is returned until one of them may have changed. */
  removals(account: Did): Promise<Removals>
  /** Errors: `not-found`, `forbidden`, `too-many-requests`. */
  removePost(account: Did, request: Omit<RemovalRequest, 'epoch' | 'time'>): Promise<void>
  /** The members who can remove `writer` and what they wrote. The account may be among them. */
  moderatorsOver(account: Did, circle: string, writer: string): Promise<Did[]>
  /** For a message that depends on roles. Throws `Parked` while this node's list is older than the sender's `epoch`. */
  parkUntilKnown(account: Did, circle: string, epoch: number): Promise<void>
  /** How many posts a new member should get in all. Zero once they have arrived. */
  awaitedPosts(account: Did, circle: string): Promise<number>
  epochKey(account: Did, circle: string, epoch: string): Promise<string | undefined>
  /** Calls `listener` after this node changes a circle's members, settings or removals. Not called for changes that sync brings in. */
  onChange(listener: ChangeListener): void
  /** A circle that `account` owns, as `viewer` (undefined: anonymous) may see it. */
  view(
    account: Did,
    circle: string,
    viewer?: string,
  ): Promise<{ id: string; name: string; description: string; members?: Did[] } | undefined>
  /** Invites `who` to a circle that `account` owns, for an authenticated `actor`. Errors: `not-found`, `forbidden`. */
  inviteAs(account: Did, circle: string, actor: string, who: string): Promise<void>
}

/** `isJoin`: the change only adds a person. */
export type ChangeListener = (account: Did, change?: { isJoin: boolean }) => Promise<void>
