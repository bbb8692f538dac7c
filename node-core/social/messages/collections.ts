/** The records of the messages feature. None of them holds a ratchet secret. */

import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { both, type Collection, defineCollection, lastWriter, type Records } from '../../base/records/index.ts'
import { blobId, did, time } from '../../contract/api/fields.ts'
import { chatCall, chatEvent, chatFile, chatNotShown } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import type { Sources } from '../../contract/scope.ts'
import { symmetricKey } from '../../contract/social/post.ts'
import { chatRule, withRemovalsOf } from './merge.ts'
import { before, numbers, union } from './numbers.ts'
import { chatSchema, type StoredChat } from './stored-chat.ts'
import { content, departedId, type Roster, roster } from './wire.ts'

export type { StoredChat }
export const chatRecords: Collection<StoredChat> = defineCollection<StoredChat>({
  name: 'chats.chat',
  source: 'none',
  subject: { chat: 'key', messages: 'key' },
  schema: chatSchema,
  merge: chatRule,
  async repeated(batch, chat, later, { account, replaced }) {
    const restored = await batch.get(chatRecords, chat)
    if (!restored) return undefined
    const isCleared = later.cleared > restored.cleared
    const next = {
      ...withRemovalsOf(later, restored, account),
      ...(isCleared && { cleared: later.cleared, clearedFrom: later.clearedFrom }),
    }
    if (!isDeepStrictEqual(next, restored)) batch.put(chatRecords, chat, next)
    const messagesIn = async (records: Pick<typeof replaced, 'all'>, group: string) =>
      (await records.all(messageRecords, group)).map(({ value }) => value)
    const kept =
      later.cleared > 0 ? [...(await messagesIn(replaced, chat)), ...(await messagesIn(replaced, unlistedGroup(chat)))] : []
    // Otherwise friends would send again what was written between the backup and the deletion.
    for (const key of isCleared ? othersIn(later, account).map((who) => numbersKey(chat, who)) : []) {
      const deleted = before((await replaced.get(numberRecords, key)) ?? [], kept)
      batch.put(numberRecords, key, union((await batch.get(numberRecords, key)) ?? [], deleted))
    }
    const [stored, keptIds] = [later.cleared > 0 ? await messagesIn(batch, chat) : [], new Set(kept.map(({ id }) => id))]
    const deleted = stored.filter((message) => orderOf(message) <= later.cleared && !keptIds.has(message.id))
    const hasLeft = later.state === 'left' && later.revision >= restored.revision && isLive(restored)
    // Deleting a group leaves it, and the account may have been added again.
    const isWhole = deleted.length > 0 && deleted.length === stored.length && (!isGroup(later) || hasLeft || !isLive(restored))
    return async (call) => {
      if (isWhole) return await call('chats.delete', { chat })
      for (const { id: message } of deleted) await call('chats.delete-message', { chat, message })
      return hasLeft && (await call('chats.leave', { chat }))
    }
  },
})

/** Callers share the result. */
export const allChats = (records: Records): Promise<StoredChat[]> =>
  records.cached([chatRecords], 'all', async () => (await records.all(chatRecords)).map(({ value }) => value))

export const isGroup = (chat: StoredChat): boolean => chat.key !== ''
export const isLive = ({ state }: StoredChat): boolean => state === 'active' || state === 'request'
export const memberOf = (chat: StoredChat, who: string) => chat.members.find(({ id }) => id === who)
export const othersIn = (chat: StoredChat, account: Did): Did[] => chat.members.flatMap(({ id }) => (id === account ? [] : [id]))
export const departureOf = (chat: StoredChat, who: Did) => chat.departed?.find(({ id }) => id === departedId(chat.id, who))
export const rosterOf = (chat: StoredChat): Roster | undefined => (isGroup(chat) ? roster.parse(chat) : undefined)

const messageSchema = content.omit({ body: true }).extend({
  id: z.string(),
  chat: z.string(),
  from: did,
  /** `blob` is set once the file is stored here. */
  files: z.array(chatFile.extend({ key: symmetricKey, blob: blobId.optional() })),
  /** For an own message with `shared`: the conversations that it is from. Absent if they are not known. */
  sources: z.array(z.string()).optional(),
  event: chatEvent.optional(),
  call: chatCall.optional(),
  notShown: chatNotShown.optional(),
  /** One for each person. A removed reaction stays with an empty emoji, so that a late copy cannot bring it back. */
  reactions: z.array(z.object({ from: did, emoji: z.string(), time, order: time.optional() })).optional(),
  /** The order of the latest edit. */
  editOrder: time.optional(),
  /** For an own message: the id of its latest edit, or of its deletion. */
  lastChange: z.string().optional(),
  /** For an own edit or reaction: the order of the message that it changes. */
  targetOrder: time.optional(),
  /** The members whom the account had blocked when it wrote the message, or the one that it changes. */
  withheld: z.array(z.string()).optional(),
  /** Deleted from this account only. The record stays, so that a resent copy is not stored again. */
  hidden: z.literal(true).optional(),
  /** For an own deletion: the id in the outbox of its `chats.delete`. */
  withdrawal: z.string().optional(),
  /** The former members for whom an own message was cancelled. A copy may have been in their mailbox already. */
  cancelledFor: z.array(z.string()).optional(),
  /** The ids of an own message's latest encryptions in the outbox. */
  queued: z.array(z.string()).optional(),
})
export type StoredMessage = z.output<typeof messageSchema>
export const orderOf = ({ order, time }: { order?: number | undefined; time: number }): number => order ?? time
/** Whether an own message is meant for `who`. An edit or reaction goes only to those who may have the message that it changes. */
export const isFor = (chat: StoredChat, message: StoredMessage, who: string): boolean =>
  (message.targetOrder ?? orderOf(message)) > (memberOf(chat, who)?.since ?? Infinity) && !message.withheld?.includes(who)
/** Changes and hidden messages are stored and sent like other messages, but are not listed. */
export const isListed = ({ change, hidden }: StoredMessage): boolean => !change && !hidden
export const unlistedGroup = (chat: string): string => `${chat} unlisted`
export const sourcesOf = ({ shared, from, sources }: StoredMessage, account: Did): Sources =>
  shared && from === account ? sources : []
export const messageRecords = defineCollection({
  name: 'chats.message',
  source: { conversations: sourcesOf },
  subject: { chat: ({ chat }) => chat, messages: ({ chat }) => chat },
  schema: messageSchema,
  group: (message) => (isListed(message) ? message.chat : unlistedGroup(message.chat)),
  sort: (message) => orderOf(message),
  merge(older, newer) {
    const isOlderBetter = older.hidden || (!newer.deleted && (older.deleted || (older.edited ?? 0) > (newer.edited ?? 0)))
    const winner = isOlderBetter ? older : newer
    return older.queued ? { ...winner, queued: [...new Set([...older.queued, ...(newer.queued ?? [])])] } : winner
  },
  blobs: ({ files }) => files.flatMap(({ blob }) => blob ?? []),
  repeated: 'combined',
})

/** By `numbersKey`: the numbers of a sender's messages that were ever stored, also the account's own. They outlive the messages. */
export const numberRecords = defineCollection({
  name: 'chats.numbers',
  source: 'none',
  subject: 'none',
  schema: numbers,
  merge: union,
  repeated: 'bookkeeping',
})
export const numbersKey = (chat: string, sender: Did): string => `${chat} ${sender}`
/** By `ownKey`: the id of an own message. */
export const ownRecords = defineCollection({
  name: 'chats.own',
  source: 'none',
  subject: 'none',
  schema: z.string(),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
export const ownKey = (chat: string, series: string, number: number): string => `${chat} ${series} ${number}`

const reference = z.object({ chat: z.string(), time, order: time.optional() })
const byChat = { schema: reference, group: (one: { chat: string }) => one.chat, sort: (one: { time: number }) => one.time }
/** By message id. */
export const unreadRecords = defineCollection<z.output<typeof reference>>({
  name: 'chats.unread',
  source: 'none',
  subject: { chat: ({ chat }) => chat },
  ...byChat,
  merge: lastWriter,
  repeated: 'bookkeeping',
})
/** By message id: messages whose files are still with their sender. */
export const fetchRecords = defineCollection<z.output<typeof reference>>({
  name: 'chats.fetch',
  source: 'none',
  subject: { chat: ({ chat }) => chat },
  ...byChat,
  merge: lastWriter,
  repeated: 'bookkeeping',
})
/** By chat id: orders the list of chats. */
export const activityRecords = defineCollection({
  name: 'chats.activity',
  source: 'none',
  subject: { chat: 'key' },
  schema: time,
  sort: (at) => at,
  merge: Math.max,
  repeated: 'bookkeeping',
})
/** By chat id: work that is left for the home node. */
export const dueRecords = defineCollection({
  name: 'chats.due',
  source: 'none',
  subject: { chat: 'key' },
  schema: z.boolean(),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
/** By DID. */
export const verifiedRecords = defineCollection({
  name: 'chats.verified',
  source: 'none',
  subject: { person: 'key' },
  schema: z.boolean(),
  merge: both,
  repeated: 'combined',
})

/** Own messages that are not yet encrypted for a member. They are in the log, so a new home node carries on. */
export const unsentRecords = defineCollection({
  name: 'chats.unsent',
  source: 'none',
  subject: { chat: ({ chat }) => chat, messages: ({ chat }) => chat },
  schema: reference.extend({ message: z.string(), to: did, isDeletion: z.boolean().optional() }),
  group: ({ chat, to }) => unsentGroup(chat, to),
  sort: (unsent) => orderOf(unsent),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
export const unsentKey = (message: string, to: Did): string => `${message} ${to}`
export const unsentGroup = (chat: string, to: Did): string => `${chat} ${to}`

/** By chat id: the device that holds the ratchet state, and for an owner the roster that it last announced. */
const holderSchema = z.object({
  device: did,
  era: time,
  revision: time,
  members: z.array(did),
  /** Never stored. Two computers took over the chat at once, so the members may use either one's keys. */
  isContested: z.boolean().optional(),
})
export type Holder = z.output<typeof holderSchema>
export const holderRecords = defineCollection<Holder>({
  name: 'chats.holder',
  source: 'none',
  subject: { chat: 'key' },
  schema: holderSchema,
  merge: (older, newer) => ({
    ...newer,
    era: Math.max(older.era, newer.era),
    // Whoever either computer has announced as a member must hear of their removal.
    members: [...new Set([...older.members, ...newer.members])],
    isContested: true,
  }),
  repeated: 'bookkeeping',
})
