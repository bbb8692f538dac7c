/** Stores chats and their messages: in the log once accepted, and in the cache while they are a stranger's request. */

import { createCache } from '../../base/cache/index.ts'
import type { RecordBatch, RecordReader } from '../../base/records/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { applyChange } from './changes.ts'
import {
  activityRecords,
  chatRecords,
  fetchRecords,
  messageRecords,
  othersIn,
  type StoredChat,
  type StoredMessage,
  unlistedGroup,
  unreadRecords,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'

/** How many later changes are checked for a message that arrives late. */
const EARLY_CHANGES = 500
const requestLimits = { chats: 100, perSender: 5, messages: 20, bytes: 256 * 1024 } as const

export const fitsRequest = (held: readonly StoredMessage[], message: StoredMessage): boolean =>
  held.length < requestLimits.messages && JSON.stringify([held, message]).length <= requestLimits.bytes

interface Request {
  chat: StoredChat
  from: Did
  /** Newest first. */
  messages: StoredMessage[]
  time: number
}
export type History = ReturnType<typeof createHistory>

export function createHistory(deps: MessagesDeps) {
  const { records, clock } = deps.context
  const { people } = deps
  // `hold` enforces the limits by refusing, because an eviction would leave the request's session behind.
  const held = createCache<Request>(deps.context, {
    name: 'chats.request',
    time: ({ time }) => time,
    groups: ({ from, messages }) => [from, ...(messages.length > 0 ? ['visible'] : [])],
    limits: () => ({ items: 2 * requestLimits.chats, bytes: Infinity }),
  })

  /** Up to about `limit` of a group's newest messages that are later than `after`. */
  async function laterThan(reader: RecordReader, group: string, after: number, limit: number): Promise<StoredMessage[]> {
    const found: StoredMessage[] = []
    for (let cursor: string | undefined; ; ) {
      const { items, next } = await reader.list(messageRecords, { group, cursor, limit: cursor ? 50 : 1 })
      const later = items.map(({ value }) => value).filter(({ time }) => time > after)
      found.push(...later)
      if (!next || later.length < items.length || found.length >= limit) return found
      cursor = next
    }
  }

  function replace(batch: RecordBatch, message: StoredMessage): void {
    batch.put(messageRecords, message.id, message)
    if (message.deleted) for (const collection of [unreadRecords, fetchRecords]) batch.delete(collection, message.id)
  }

  /** An edit keeps its text only while its target is missing, so that no earlier wording stays behind. */
  async function putChange(batch: RecordBatch, message: StoredMessage, targetId: string): Promise<void> {
    const target = await batch.get(messageRecords, targetId)
    batch.put(messageRecords, message.id, target ? { ...message, text: '' } : message)
    const changed = target && applyChange(target, message)
    if (changed && changed !== target) replace(batch, changed)
  }

  async function put(batch: RecordBatch, account: Did, message: StoredMessage, unread: boolean): Promise<void> {
    if (message.change) return await putChange(batch, message, message.change.target)
    const { id, chat, time, from, files, event, deleted } = message
    batch.put(messageRecords, id, message)
    if (unread && from !== account && !event && !deleted) batch.put(unreadRecords, id, { chat, time })
    if (files.some(({ blob }) => !blob)) batch.put(fetchRecords, id, { chat, time })
    const [top] = (await batch.list(activityRecords, { limit: 1 })).items
    if (top?.key !== chat) batch.put(activityRecords, chat, Math.max(clock.now(), (top?.value ?? 0) + 1))
    // A message that had to be resent arrives after the changes to it.
    if (from !== account)
      for (const early of await laterThan(batch, unlistedGroup(chat), time, EARLY_CHANGES))
        if (early.change?.target === id) await putChange(batch, early, id)
  }

  /** The newest messages first. */
  const latest = async (account: Did, chat: StoredChat, limit: number): Promise<StoredMessage[]> =>
    chat.state === 'request'
      ? ((await held.get(account, chat.id))?.messages.slice(0, limit) ?? [])
      : (await records(account).list(messageRecords, { group: chat.id, limit })).items.map(({ value }) => value)

  return {
    latest,
    /** The newest accepted messages and changes that are later than `after`: about `limit` of each. */
    since: async (account: Did, chat: StoredChat, after: number, limit: number): Promise<StoredMessage[]> => [
      ...(await laterThan(records(account), chat.id, after, limit)),
      ...(await laterThan(records(account), unlistedGroup(chat.id), after, limit)),
    ],
    chat: async (account: Did, id: string): Promise<StoredChat | undefined> =>
      (await records(account).get(chatRecords, id)) ?? (await held.get(account, id))?.chat,
    message: async (account: Did, chat: StoredChat, id: string): Promise<StoredMessage | undefined> =>
      (chat.state === 'request' ? await latest(account, chat, Infinity) : [await records(account).get(messageRecords, id)]).find(
        (message) => message?.id === id && message.chat === chat.id,
      ),
    /** Later than every stored message, so that a reply follows its question whatever the senders' clocks say. */
    nextTime: async (account: Did, chat: StoredChat): Promise<number> =>
      Math.max(clock.now(), chat.cleared + 1, ((await latest(account, chat, 1))[0]?.time ?? 0) + 1),
    requests: async (account: Did): Promise<Request[]> => (await held.list(account, { limit: 2 * requestLimits.chats })).items,
    requestCount: (account: Did): Promise<number> => held.count(account, { group: 'visible' }),
    dropRequest: held.delete,

    /** Stores a request, and returns the messages that fitted and the changes. Error: `forbidden` if there are too many requests. */
    async hold(account: Did, chat: StoredChat, added: readonly StoredMessage[]): Promise<StoredMessage[]> {
      const before = await held.get(account, chat.id)
      const from = before?.from ?? (chat.owner === account ? (othersIn(chat, account)[0] ?? account) : chat.owner)
      // A final error: a retryable one would also hold up the sender's follows and replies.
      if (!before)
        if (
          (await held.count(account)) >= requestLimits.chats ||
          (await held.count(account, { group: from })) >= requestLimits.perSender
        )
          throw new VivimError('forbidden', 'The recipient has too many open requests.')
      const messages = (before?.messages ?? []).map((message) => added.reduce(applyChange, message))
      const kept = added.filter((message) => !message.change && fitsRequest(messages, message) && messages.push(message))
      messages.sort((a, b) => b.time - a.time)
      await held.put(account, chat.id, { chat, from, messages, time: before && kept.length === 0 ? before.time : clock.now() })
      return added.filter((message) => message.change || kept.includes(message))
    },
    put,
    replace,
    async putChat(batch: RecordBatch, account: Did, chat: StoredChat): Promise<void> {
      batch.put(chatRecords, chat.id, chat)
      for (const id of othersIn(chat, account)) await people.keep(batch, account, id)
    },
    /** Deletes a chat's messages in steps, so that a long history does not make one huge event. */
    async clear(account: Did, chat: string): Promise<void> {
      for (const group of [unlistedGroup(chat), chat])
        for (let more = true; more; )
          more = await records(account).update(async (batch) => {
            const { items, next } = await batch.list(messageRecords, { group, limit: 200 })
            for (const { key } of items) {
              batch.delete(messageRecords, key)
              for (const collection of [unreadRecords, fetchRecords]) batch.delete(collection, key)
            }
            if (!next) batch.delete(activityRecords, chat)
            return next !== null
          })
    },
  }
}
