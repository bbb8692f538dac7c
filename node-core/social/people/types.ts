import type { z } from 'zod'
import type { RecordBatch } from '../../base/records/index.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'

export interface OwnProfile {
  /** Lower case, without a host. */
  handle: string
  name: string
  bio: string
  avatar?: { blob: BlobId; mediaType: string } | undefined
  approveFollowers: boolean
  discoverable?: boolean | undefined
  indexable?: boolean | undefined
  created: number
  updated: number
}

/** Another person's profile, as plain text. Overlong text is truncated. */
export interface RemoteProfile {
  /** Without a host. */
  handle: string
  name: string
  bio: string
  /** An image URL for a Fediverse account, a blob id for a VIVIM account. */
  avatar?: string | undefined
  /** The public profile page. */
  url?: string | undefined
  /** An older profile never replaces a newer one. */
  updated: number
}

/** `host` is set once that host has confirmed the handle. */
export type KnownProfile = RemoteProfile & { host?: string | undefined }

/** One kind of content in the request queue. */
export interface RequestQueue<T> {
  /** Holds `value` for approval and notifies the user. The same sender and key replace it. Error: `too-many-requests`. */
  hold(account: Did, request: { from: string; key: string; text: string; value: T; expires?: number | undefined }): Promise<void>
  get(account: Did, from: string, key: string): Promise<T | undefined>
  withdraw(account: Did, from: string, key: string): Promise<void>
}
export interface RequestKind<T> {
  name: string
  schema: z.ZodType<T>
  /** Must be idempotent. */
  accept(account: Did, from: string, value: T): Promise<void>
  decline?(account: Did, from: string, value: T): Promise<void>
}

/** The account's relation to a person, as `isSubscribed`, `isBlocked` and `isHidden` give it. */
export interface Relation {
  subscribed: boolean
  blocked: boolean
  hidden: boolean
}

/** Profiles that anyone can pass on, because their owners have signed them. */
export interface SignedProfiles {
  /** Safe inside `records.update`. Undefined while the account has no profile, as after a recovery. */
  own(account: Did): Promise<Uint8Array | undefined>
  /** Keeps what `who` sent, unverified. A profile that they announce later replaces it. */
  keep(batch: RecordBatch, who: Did, statement: Uint8Array | undefined): void
  find(batch: RecordBatch, account: Did, who: Did): Promise<Uint8Array | undefined>
  /** Remembers each profile as its signer's, and skips invalid statements. Never call it inside `records.update`. */
  learn(account: Did, statements: readonly Uint8Array[]): Promise<void>
}

/** Every `id` is an actor id. Only `resolve` waits for the network. */
export interface People {
  /** As others may see it: see `restore-hold.ts`. */
  profileOf(account: Did): Promise<OwnProfile | undefined>
  /** Error: `profile-needed`. */
  requireProfile(account: Did): Promise<OwnProfile>
  /** Sends the unchanged profile to the account's contacts, for those who saw only its handle during a restore's hold. */
  announceProfile(account: Did): Promise<void>
  /** The local account with this handle, ignoring case. */
  accountByHandle(handle: string): Promise<Did | undefined>
  /** Resolves handle@host, a DID, an actor URL or an invite link, and stores the profile. Error: `not-found`. */
  resolve(account: Did, who: string): Promise<string>
  /** Returns a placeholder for an unknown person, and fetches the profile in the background. */
  person(account: Did, id: string): Promise<Person>
  /** Looks up many people in a fixed number of queries. The result answers only for `ids`, here and in `relations`. */
  persons(account: Did, ids: readonly string[]): Promise<(id: string) => Person>
  relations(account: Did, ids: readonly string[]): Promise<(id: string) => Relation>
  /** Calls `listener` after a profile outside the log changes, with the account's local number. No `id` means several. */
  onProfile(listener: (account: number, id?: string) => void): void
  remember(account: Did, id: string, profile: RemoteProfile): Promise<void>
  readonly signedProfiles: SignedProfiles
  /** Names the inviter by the handle in an invite link, until their profile is known. Ignores text without a link. */
  noteInviter(account: Did, text: string): Promise<void>
  /** Accepted follows only, here and in the next four methods. The two lists leave out friends on Delta Chat. */
  followers(account: Did): Promise<string[]>
  following(account: Did): Promise<string[]>
  counts(account: Did): Promise<{ followers: number; following: number }>
  isFollower(account: Did, id: string): Promise<boolean>
  isFollowing(account: Did, id: string): Promise<boolean>
  /** The message id of the account's pending or accepted follow of `id`. */
  followId(account: Did, id: string): Promise<string | undefined>
  /** The accounts on this node that follow `id`, or asked to. */
  localFollowersOf(id: string): Promise<Did[]>
  /** Downloads a file through the guarded client, and caches it. */
  fetchMedia(account: Did, url: string): Promise<{ bytes: Uint8Array; mime: string }>
  /** The account follows `id`, or asked to. A post can arrive before the acceptance does. */
  isSubscribed(account: Did, id: string): Promise<boolean>
  /** Copies a person's profile to the log, so that the account's other nodes can show it. */
  keep(batch: RecordBatch, account: Did, id: string): Promise<void>
  /** Deletes old requests and cached files. */
  trim(account: Did): Promise<void>
  blocked(account: Did): Promise<string[]>
  isBlocked(account: Did, id: string): Promise<boolean>
  /** Muted or blocked. */
  isHidden(account: Did, id: string): Promise<boolean>
  /** The user asked to follow this person, or accepted a request from them. Everyone else is a stranger. */
  isTrusted(account: Did, id: string): Promise<boolean>
  /** Stops treating a person as a stranger. */
  trust(batch: RecordBatch, id: string): void
  defineRequest<T>(kind: RequestKind<T>): RequestQueue<T>
  /** The account's profile as it is sent to others. Error: `profile-needed`. */
  introduction(account: Did): Promise<RemoteProfile>
  follow(account: Did, id: string): Promise<void>
  /** Ends the follows with one person, in both directions. */
  endFollows(batch: RecordBatch, account: Did, id: string): Promise<void>
  /** Ends the follows with VIVIM accounts, in both directions. */
  endVivimFollows(account: Did): Promise<void>
  /**
   * Follows `id`, and accepts them as a follower without asking the user. `hasAgreed`: they used the account's invite, so the
   * follow counts as accepted. `isAsked`: a follow that `followInviter` sent is not sent again. `keepsUnfollow`: a follow that
   * has ended is not started again. `isInviter`: if the user removes them later, their next follow needs approval.
   */
  befriend(
    account: Did,
    id: string,
    options?: Partial<Record<'hasAgreed' | 'isAsked' | 'isInviter' | 'keepsUnfollow', boolean>>,
  ): Promise<void>
  /** Starts a pending follow. Without `send`, its message is left to `befriend`. False if there is a follow already. */
  followInviter(batch: RecordBatch, account: Did, id: string, options: { send: boolean }): Promise<boolean>
  /** Takes back a pending follow without telling the person. */
  cancelFollow(batch: RecordBatch, id: string): Promise<void>
  /** Tells `id` to drop the account from their followers, unless it follows them. */
  disownFollow(batch: RecordBatch, account: Did, id: string): Promise<void>
  /** The VIVIM accounts and friends on Delta Chat with whom the follow is mutual. */
  friends(account: Did): Promise<Did[]>
  /** Calls `listener` with what the user typed, before `people.follow` resolves it. An error stops the follow. */
  beforeFollow(listener: (account: Did, who: string) => Promise<void>): void
  /** Calls `listener` after a follower is accepted. */
  onFollower(listener: (account: Did, id: string) => Promise<void>): void
}
