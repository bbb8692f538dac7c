/** The circles feature's interface for other features. */
import type { Did } from '../../contract/ids.ts'
import type { CircleRole } from '../../contract/social/policy.ts'
import type { Contact } from '../../network/delivery/index.ts'

/** Carries a request to another node through Tor or a relay, so that the recipient does not learn who sent it. */
export interface AnonymousRoute {
  /** Whether this node has Tor and the recipient a URL, or this node has a relay that is not the recipient's node. */
  reaches(to: Contact): boolean
  /** Errors: those of the recipient's handler, `network-off`, `peer-unreachable`, `peer-stalled`. */
  send(to: Contact, request: Uint8Array): Promise<void>
  onRequest(handler: (request: Uint8Array) => Promise<void>): void
}

/** A circle that the account is an active member of. */
export interface Roster {
  id: string
  name: string
  history: boolean
  /** The number of the current epoch. A member's `since` is its value when they joined. */
  version: number
  members: ReadonlyMap<string, { role: CircleRole; since: number }>
  /** The current key's id. Absent while no key belongs to exactly these members, or a restored node awaits its members. */
  epoch: string | undefined
}

export interface Circles {
  roster(account: Did, circle: string): Promise<Roster | undefined>
  rosters(account: Did): Promise<Roster[]>
  /** True if the account accepted an invitation and the owner's answer has not arrived. */
  isJoining(account: Did, circle: string): Promise<boolean>
  epochKey(account: Did, circle: string, epoch: string): Promise<string | undefined>
  /** Asks the sender of a post, and the owner, for an epoch that this node lacks. */
  askForKey(account: Did, circle: string, epoch: string, from: Did): Promise<void>
  /** Calls `listener` after this node changes a circle's members or settings. Not called for changes that sync brings in. */
  onChange(listener: (account: Did) => Promise<unknown>): void
  /** A circle that `account` owns, as `viewer` (undefined: anonymous) may see it. */
  view(
    account: Did,
    circle: string,
    viewer?: string,
  ): Promise<{ id: string; name: string; description: string; members?: Did[] } | undefined>
  /** Invites `who` to a circle that `account` owns, for an authenticated `actor`. Errors: `not-found`, `forbidden`. */
  inviteAs(account: Did, circle: string, actor: string, who: string): Promise<void>
}
