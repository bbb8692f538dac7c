import type { Notification, NotificationLevel } from '../../contract/api/social/notifications.ts'
import type { Did } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'

export interface Notice {
  kind: Notification['kind']
  /** The actor id of the person who caused it. */
  from: string
  /** The name that a guest gave. `from` then only names the link. Tokens and assistants never get such a notice. */
  guest?: string | undefined
  subject?: string | undefined
  /** The circle of the post that it is about. */
  circle?: Notification['circle']
  text?: string | undefined
  /** When the sender acted, by their clock. */
  written?: number | undefined
  /** Distinguishes notices with the same kind, sender and subject. Without it, repeats are dropped. */
  key?: string | undefined
}
export interface StoredNotice extends Notice {
  time: number
  /** The user has read what it is about, outside the list of notifications. */
  isSeen?: true
  /** The circle's other posts that were unread when this one came. */
  earlier?: { subject: string; from: string }[]
}
export interface Senders {
  person(account: Did, id: string): Promise<Person>
  isHidden(account: Did, id: string): Promise<boolean>
}
export interface Notifications {
  /** Stores a notification. Idempotent. Does nothing for the account's own actions, a muted or blocked sender, or beyond a chosen level. */
  notify(account: Did, notice: Notice): Promise<void>
  /** The notices that arrived after `time`, newest first, among the latest 200. */
  since(account: Did, time: number): Promise<StoredNotice[]>
  /** The unread ones that arrived after `time`, newest first. */
  unreadSince(account: Did, time: number): Promise<StoredNotice[]>
  /** Deletes the notification that `notify` stored for the same notice. */
  retract(account: Did, notice: Notice): Promise<void>
  /** Replaces the text of the notifications with this subject and key. They keep their place, and stay read or unread. */
  replaceText(account: Did, subject: string, key: string, text: string): Promise<void>
  /** Deletes every notification about a subject, or from a person. A circle's post needs its `circle`. */
  retractAll(account: Did, subject: string, circle?: string): Promise<void>
  /** Deletes the unread notification of a circle's posts, once the user has seen them. */
  dismissPosts(account: Did, circle: string): Promise<void>
  /** Marks the unread notifications as read whose subject the user has seen elsewhere. They stay in the list. */
  markSeen(account: Did, wasSeen: (notice: Notice) => boolean): Promise<void>
  /** The same for all posts outside circles, without reading the other notifications. */
  markSharesSeen(account: Did): Promise<void>
  /** By the id of a circle or chat. The default is `all`. */
  levels(account: Did): Promise<ReadonlyMap<string, NotificationLevel>>
  setLevel(account: Did, group: string, level: NotificationLevel): Promise<void>
  /** As the owner sees it. */
  unreadCount(account: Did): Promise<number>
  /** Calls `listener` for each new notification. It must not throw. `isUnread` tells whether the user still wants it and has not seen it. */
  onNotice(listener: (account: Did, notice: StoredNotice, isUnread: () => Promise<boolean>) => void): void
}
