/** What invites offer to sharing and to chats. */
import type { FriendConnection, FriendInvite, invites } from '../../contract/api/social/invites.ts'
import type { Did } from '../../contract/ids.ts'
import type { Input, Output } from '../../contract/method.ts'

type Create = (typeof invites)['invites.create']

/** Sharing's part in an invite that leads to a share. */
export interface ShareListener {
  isRevoked(account: Did, share: string): Promise<boolean>
  /** Adds the person who used the invite to the share's audience. Idempotent. */
  admit(account: Did, share: string, who: Did): Promise<void>
  /** Removes a post that came in a file, and that its author has revoked. */
  withdraw(account: Did, author: Did, post: string): Promise<void>
}
/** Returns the private halves of the account's prekeys. */
export type PrekeySource = (account: Did) => Promise<Uint8Array[]>

export interface Invites {
  create(account: Did, options: Input<Create> & { share?: string }): Promise<Output<Create>>
  /** Cancels the unused invites that lead to a share. */
  revokeFor(account: Did, share: string): Promise<void>
  /** The invite that leads to a share. It is forgotten 30 days after it expires. */
  findFor(account: Did, share: string): Promise<Pick<FriendInvite, 'state' | 'circle'> | undefined>
  /** The share that one of the account's own unused invites leads to. Errors: those of a bad invite. */
  shareOf(account: Did, link: string): Promise<string | undefined>
  /** `post` is the id of the post that came in a file with the invite. */
  accept(account: Did, text: string, post?: string): Promise<FriendConnection>
  /** The prekey in an invite that `inviter` has not answered yet. */
  prekeyOf(account: Did, inviter: Did): Promise<Uint8Array | undefined>
  onShare(listener: ShareListener): void
  addPrekeys(source: PrekeySource): void
}
