/** Stores chats and their messages: in the log once accepted, and in the cache while they are a stranger's request. */

import { createCache, createSharedCache } from '../../base/cache/index.ts'
import type { RecordBatch, RecordReader } from '../../base/records/index.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { applyChange } from './changes.ts'
import {
  activityRecords,
  chatRecords,
  fetchRecords,
  messageRecords,
  numberRecords,
  numbersKey,
  orderOf,
  othersIn,
  ownKey,
  ownRecords,
  type StoredChat,
  type StoredMessage,
  unlistedGroup,
  unreadRecords,
  unsentKey,
  unsentRecords,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { highestIn, type Numbers, union } from './numbers.ts'

/** How many later changes are checked for a message that arrives late. */
const EARLY_CHANGES = 500
/** A received message is dated at most this far ahead. */
export const FUTURE_MS = 60_000
/** How far back the history is searched for each member's last message. */
const LAST_MESSAGE_SCAN = 500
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
  const { records, clock, accountOf } = deps.context
  const { people, delivery } = deps
  // `hold` enforces the limits by refusing, because an eviction would leave the request's session behind.
  const held = createSharedCache<Request>(deps.context, {
    name: 'chats.request',
    source: 'none',
    subject: { chat: 'key', messages: 'key', requests: 'any' },
    keyOf: ({ chat }) => chat.id,
    time: ({ time }) => time,
    groups: ({ from, messages }) => [from, ...(messages.length > 0 ? ['visible'] : [])],
    limits: () => ({ items: 2 * requestLimits.chats, bytes: Infinity }),
  })

  const deletions = createCache<true>(deps.context, {
    name: 'chats.deletion',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 5000, bytes: Infinity }),
  })

  /** Up to about `limit` of a group's newest messages whose order is above `after`. */
  async function laterThan(reader: RecordReader, group: string, after: number, limit: number): Promise<StoredMessage[]> {
    const found: StoredMessage[] = []
    for (let cursor: string | undefined; ;) {
      const { items, next } = await reader.list(messageRecords, { group, cursor, limit: cursor ? 50 : 1 })
      const later = items.map(({ value }) => value).filter((message) => orderOf(message) > after)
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
  async function putChange(batch: RecordBatch, message: StoredMessage, targetId: string, isOwn = false): Promise<void> {
    const target = await batch.get(messageRecords, targetId)
    batch.put(messageRecords, message.id, target ? { ...message, text: '' } : message)
    const changed = target && applyChange(target, message)
    if (!changed || changed === target) return
    replace(batch, isOwn && message.change?.kind !== 'react' ? { ...changed, lastChange: message.id } : changed)
  }

  async function putNumber(batch: RecordBatch, account: Did, { id, chat, from, series, number }: StoredMessage): Promise<void> {
    if (!series || !number) return
    const key = numbersKey(chat, from)
    batch.put(numberRecords, key, union((await batch.get(numberRecords, key)) ?? [], [[series, [[number, number]]]]))
    if (from === account) batch.add(ownRecords, ownKey(chat, series, number), id)
  }

  /** Returns the message as it is stored, with the changes that arrived before it. */
  async function put(batch: RecordBatch, account: Did, message: StoredMessage, unread: boolean): Promise<StoredMessage> {
    await putNumber(batch, account, message)
    if (message.change)
      return await putChange(batch, message, message.change.target, message.from === account).then(() => message)
    const { id, chat, time, order, from, files, event, deleted } = message
    batch.put(messageRecords, id, message)
    if (unread && from !== account && !event && !deleted) batch.put(unreadRecords, id, { chat, time, order })
    if (files.some(({ blob }) => !blob)) batch.put(fetchRecords, id, { chat, time })
    const [top] = (await batch.list(activityRecords, { limit: 1 })).items
    if (top?.key !== chat) batch.put(activityRecords, chat, Math.max(clock.now(), (top?.value ?? 0) + 1))
    // A message that had to be resent arrives after the changes to it.
    if (from !== account)
      for (const early of await laterThan(batch, unlistedGroup(chat), orderOf(message), EARLY_CHANGES))
        if (early.change?.target === id) await putChange(batch, early, id)
    return (await batch.get(messageRecords, id)) ?? message
  }

  /** The newest messages first. */
  const latest = async (account: Did, chat: StoredChat, limit: number): Promise<StoredMessage[]> =>
    chat.state === 'request'
      ? ((await held.get(account, chat.id))?.messages.slice(0, limit) ?? [])
      : (await records(account).list(messageRecords, { group: chat.id, limit })).items.map(({ value }) => value)

  const numbersFrom = async (account: Did, chat: string, sender: Did): Promise<Numbers> =>
    (await records(account).get(numberRecords, numbersKey(chat, sender))) ?? []

  /** The time of the last listed message, and the highest order of anything that was seen. */
  async function end(account: Did, chat: StoredChat): Promise<{ time: number; order: number }> {
    const [last] = await latest(account, chat, 1)
    const { rows } = await records(account).scan(messageRecords, { group: unlistedGroup(chat.id), limit: 1 })
    return { time: last?.time ?? 0, order: Math.max(chat.cleared, last ? orderOf(last) : 0, rows[0]?.sort ?? 0) }
  }
  /** The order follows everything that was seen, so an answer follows its question whatever the clocks say. */
  async function next(account: Did, chat: StoredChat): Promise<{ time: number; order: number }> {
    const last = await end(account, chat)
    const now = clock.now()
    // A time that is further ahead came from a wrong clock.
    const time = last.time > now + 2 * FUTURE_MS ? now : Math.max(now, last.time + 1)
    return { time, order: Math.max(time, last.order + 1) }
  }

  /** Deletes a message, and what is known about its delivery. An own deletion stays until every member has it. */
  async function erase(batch: RecordBatch, account: Did, chat: StoredChat, message: StoredMessage): Promise<void> {
    const { id, series, number, queued = [] } = message
    if (message.from === account && !message.event) {
      const { states } = await delivery.recipients(account, queued)
      const isUnderway = [...states.values()].some(({ state }) => state === 'waiting' || state === 'on-its-way')
      const unsent = (): Promise<unknown[]> =>
        batch.getMany(
          unsentRecords,
          othersIn(chat, account).map((who) => unsentKey(id, who)),
        )
      if (message.change?.kind === 'delete' && (isUnderway || (await unsent()).some(Boolean))) return
      for (const copy of isUnderway ? [] : queued) await delivery.cancel(batch, copy)
      if (series && number) batch.delete(ownRecords, ownKey(chat.id, series, number))
    }
    batch.delete(messageRecords, id)
    for (const collection of [unreadRecords, fetchRecords]) batch.delete(collection, id)
  }

  return {
    latest,
    numbersFrom,
    end,
    next,
    /** Like `next`, with the next number of this device's series. */
    async nextPlace(account: Did, chat: StoredChat) {
      const series = scopedId('chat-series', chat.id, accountOf(account).device).slice(0, 10)
      return {
        ...(await next(account, chat)),
        series,
        number: highestIn(await numbersFrom(account, chat.id, account), series) + 1,
      }
    },
    /** By member, the time of their last stored message. If that is too far back to be found, a later time. */
    async lastTimes(account: Did, chat: StoredChat): Promise<Record<Did, number>> {
      const recent = await latest(account, chat, LAST_MESSAGE_SCAN)
      const oldest = recent.length === LAST_MESSAGE_SCAN ? recent.at(-1)?.time : undefined
      const timeOf = (who: Did): number =>
        recent.find(({ from, event }) => from === who && !event)?.time ??
        oldest ??
        chat.clearedFrom?.[who] ??
        (chat.clearedFrom ? 0 : chat.cleared)
      return Object.fromEntries(othersIn(chat, account).map((who) => [who, timeOf(who)]))
    },
    /** The newest accepted messages and changes whose order is above `after`: about `limit` of each. */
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
    requests: async (account: Did): Promise<Request[]> => (await held.list(account, { limit: 2 * requestLimits.chats })).items,
    requestCount: (account: Did): Promise<number> => held.count(account, { group: 'visible' }),
    dropRequest: held.delete,
    noteDeletion: (account: Did, from: string, id: string): Promise<void> =>
      deletions.put(account, `${from} ${id}`, true).catch(ignoreErrors('storage-full', 'quota-exceeded')),
    isDeleted: async (account: Did, { from, id }: StoredMessage): Promise<boolean> =>
      !(await deletions.isEmpty(account)) && (await deletions.get(account, `${from} ${id}`)) === true,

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
      messages.sort((a, b) => orderOf(b) - orderOf(a))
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
    async clear(account: Did, chat: StoredChat, seen: ReadonlyMap<Did, Numbers>): Promise<void> {
      // A message that arrives meanwhile stays, because it has been confirmed and not shown.
      const wasSeen = (message: StoredMessage): boolean => {
        const { from, series, number } = message
        const known = seen.get(from)
        return orderOf(message) <= chat.cleared && (!known || !series || !number || number <= highestIn(known, series))
      }
      for (const group of [unlistedGroup(chat.id), chat.id]) {
        let cursor: string | undefined
        do
          cursor = await records(account).update(async (batch) => {
            const page = await batch.list(messageRecords, { group, cursor, limit: 200 })
            for (const { value } of page.items) if (wasSeen(value)) await erase(batch, account, chat, value)
            return page.next ?? undefined
          })
        while (cursor)
      }
      await records(account).update(async (batch) => {
        if ((await batch.count(messageRecords, chat.id)) === 0) batch.delete(activityRecords, chat.id)
      })
    },
  }
}
