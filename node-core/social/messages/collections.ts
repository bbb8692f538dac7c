/** The records of the messages feature. None of them holds a ratchet secret. */
import { z } from 'zod'
import { defineCollection } from '../../base/records/index.ts'
import { blobId, did, time } from '../../contract/api/fields.ts'
import { chatCall, chatEvent, chatFile, chatState } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import { symmetricKey } from '../../contract/social/post.ts'
import { content, type Roster, roster } from './wire.ts'

/** A direct chat has an empty key, and the lower DID as its owner. */
const chatSchema = roster.extend({
  id: z.string(),
  /** `since` is local: the member may get this account's messages that are later than it. */
  members: z.array(z.object({ id: did, added: time, since: time })),
  state: chatState,
  /** Messages up to this time were deleted, and are not accepted again. */
  cleared: time,
})
export type StoredChat = z.output<typeof chatSchema>
export const chatRecords = defineCollection({
  name: 'chats.chat',
  schema: chatSchema,
  merge: (older, newer) => (older.revision > newer.revision ? older : newer),
})

export const isGroup = (chat: StoredChat): boolean => chat.key !== ''
export const isLive = ({ state }: StoredChat): boolean => state === 'active' || state === 'request'
export const memberOf = (chat: StoredChat, who: string) => chat.members.find(({ id }) => id === who)
export const othersIn = (chat: StoredChat, account: Did): Did[] => chat.members.flatMap(({ id }) => (id === account ? [] : [id]))
export const rosterOf = (chat: StoredChat): Roster | undefined => (isGroup(chat) ? roster.parse(chat) : undefined)

const messageSchema = content.omit({ body: true }).extend({
  id: z.string(),
  chat: z.string(),
  from: did,
  /** `blob` is set once the file is stored here. */
  files: z.array(chatFile.extend({ key: symmetricKey, blob: blobId.optional() })),
  event: chatEvent.optional(),
  call: chatCall.optional(),
  /** One for each person. A removed reaction stays with an empty emoji, so that a late copy cannot bring it back. */
  reactions: z.array(z.object({ from: did, emoji: z.string(), time })).optional(),
  /** Deleted from this account only. The record stays, so that a resent copy is not stored again. */
  hidden: z.literal(true).optional(),
  /** The ids of an own message's latest encryptions in the outbox. */
  queued: z.array(z.string()).optional(),
})
export type StoredMessage = z.output<typeof messageSchema>
/** Changes and hidden messages are stored and sent like other messages, but are not listed. */
export const isListed = ({ change, hidden }: StoredMessage): boolean => !change && !hidden
export const unlistedGroup = (chat: string): string => `${chat} unlisted`
export const messageRecords = defineCollection({
  name: 'chats.message',
  schema: messageSchema,
  group: (message) => (isListed(message) ? message.chat : unlistedGroup(message.chat)),
  sort: (message) => message.time,
  merge: (older, newer) =>
    older.hidden || (!newer.deleted && (older.deleted || (older.edited ?? 0) > (newer.edited ?? 0))) ? older : newer,
  blobs: ({ files }) => files.flatMap(({ blob }) => blob ?? []),
})

const reference = z.object({ chat: z.string(), time })
const byChat = { schema: reference, group: (one: { chat: string }) => one.chat, sort: (one: { time: number }) => one.time }
/** By message id. */
export const unreadRecords = defineCollection<z.output<typeof reference>>({ name: 'chats.unread', ...byChat })
/** By message id: messages whose files are still with their sender. */
export const fetchRecords = defineCollection<z.output<typeof reference>>({ name: 'chats.fetch', ...byChat })
/** By chat id: orders the list of chats. */
export const activityRecords = defineCollection({ name: 'chats.activity', schema: time, sort: (at) => at })
/** By chat id: work that another of the account's nodes left for the home node. */
export const dueRecords = defineCollection({ name: 'chats.due', schema: z.boolean() })
/** By DID. */
export const verifiedRecords = defineCollection({ name: 'chats.verified', schema: z.boolean() })

/** Own messages that are not yet encrypted for a member. They are in the log, so a new home node carries on. */
export const unsentRecords = defineCollection({
  name: 'chats.unsent',
  schema: reference.extend({ message: z.string(), to: did }),
  group: ({ chat, to }) => unsentGroup(chat, to),
  sort: (unsent) => unsent.time,
})
export const unsentGroup = (chat: string, to: Did): string => `${chat} ${to}`

/** By chat id: the device that holds the ratchet state, and for an owner the roster that it last announced. */
const holderSchema = z.object({ device: did, era: time, revision: time, members: z.array(did) })
export type Holder = z.output<typeof holderSchema>
export const holderRecords = defineCollection({ name: 'chats.holder', schema: holderSchema })
