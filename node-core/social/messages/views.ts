/** The read methods, and muting. */

import type { Chat, ChatMessage, chats } from '../../contract/api/social/chats.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { closedAmong } from '../../contract/scope.ts'
import type { Person } from '../../contract/social/person.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { RETRY_FOR_MS, type RecipientState } from '../../network/delivery/index.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { versioned, withoutKnown } from '../../util/known-items.ts'
import { DELIVERED, deliveryStateOf, WAITING } from '../people/index.ts'
import { excerptOf } from './changes.ts'
import {
  activityRecords,
  dueRecords,
  isFor,
  isGroup,
  isListed,
  messageRecords,
  orderOf,
  othersIn,
  type StoredChat,
  type StoredMessage,
  sourcesOf,
  unreadRecords,
  unsentGroup,
  unsentKey,
  unsentRecords,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import type { Live } from './live.ts'
import type { PassedMail } from './passed-mail.ts'

const PREVIEW_LENGTH = 200
const CHATS_PER_STEP = 8

export type Views = ReturnType<typeof createViews>

export function createViews(
  { context: { records, clock }, people, delivery, notifications }: MessagesDeps,
  history: History,
  live: Live,
  passed: PassedMail,
) {
  async function find(account: Did, id: string): Promise<StoredChat> {
    const chat = await history.chat(account, id)
    if (!chat) throw new VivimError('not-found', 'There is no such chat.')
    return chat
  }

  /** Removes from each message any library content that the token may not read. */
  async function withinScope({ account, scope }: ScopedCall, messages: readonly StoredMessage[]): Promise<StoredMessage[]> {
    if (!messages.some(({ shared }) => shared)) return [...messages]
    const closed = new Set(await closedAmong(await scope(), messages, (message) => sourcesOf(message, account)))
    return messages.map((message) => (closed.has(message) ? { ...message, shared: undefined } : message))
  }

  const lineOf = (
    account: Did,
    { id, chat, time, written, text, files, event, call, notShown, edited, deleted }: StoredMessage,
    from: Person,
  ) => ({
    id,
    chat,
    from,
    time,
    ...(written && { written: Math.min(written, time) }),
    text,
    own: from.id === account,
    event: event ?? null,
    ...(call && { call }),
    ...(notShown && { notShown }),
    ...(edited && { edited }),
    ...(deleted && { deleted }),
    files: files.map(({ name, mime, size, blob }) => ({ name, mime, size, stored: blob !== undefined })),
  })

  async function responsesOf(call: ScopedCall, { chat: id, replyTo, reactions = [] }: StoredMessage) {
    const { account } = call
    const view: Pick<ChatMessage, 'reply' | 'reactions'> = {}
    if (replyTo) {
      const stored = await history.message(account, await find(account, id), replyTo)
      const [answered] = await withinScope(call, stored ? [stored] : [])
      view.reply =
        answered && isListed(answered) && !answered.deleted
          ? { id: replyTo, from: await people.person(account, answered.from), text: excerptOf(answered) }
          : { id: replyTo, from: null, text: '' }
    }
    for (const { from, emoji } of reactions)
      if (emoji && !(await people.isBlocked(account, from)))
        view.reactions = [...(view.reactions ?? []), { emoji, from: await people.person(account, from), own: from === account }]
    return view
  }

  /** By recipient. Version 0.1.0, whose messages have no number, recorded only who lacks them. */
  async function statesOf(account: Did, chat: StoredChat | undefined, message: StoredMessage): Promise<Map<Did, RecipientState>> {
    if (!chat || message.from !== account || message.event) return new Map()
    const to = othersIn(chat, account).filter((who) => isFor(chat, message, who))
    const unsent = await records(account).getMany(
      unsentRecords,
      to.map((who) => unsentKey(message.id, who)),
    )
    const { states } = await delivery.recipients(account, message.queued ?? [])
    const waiting = { ...WAITING, overdue: message.time < clock.now() - RETRY_FOR_MS }
    const withdrawn = message.withdrawal ? (await delivery.recipients(account, [message.withdrawal])).states : undefined
    const stateOf = (who: Did, at: number): RecipientState =>
      withdrawn?.get(who)?.state === 'delivered'
        ? DELIVERED
        : unsent[at]
          ? waiting
          : (states.get(who) ?? (message.number ? waiting : DELIVERED))
    // Former members get only the withdrawal.
    return new Map([
      ...[...(withdrawn ?? [])].map(([who, state]) => [who as Did, state] as const),
      ...to.map((who, at) => [who, stateOf(who, at)] as const),
    ])
  }

  async function pendingChangeOf(account: Did, chat: StoredChat | undefined, { lastChange }: StoredMessage) {
    const change = lastChange && (await records(account).get(messageRecords, lastChange))
    const state = change && (await deliveryStateOf(people, account, await statesOf(account, chat, change), 'not-found'))
    return state && state.state !== 'delivered' ? { pendingChange: state } : {}
  }

  async function messageViews(call: ScopedCall, stored: readonly StoredMessage[]): Promise<ChatMessage[]> {
    const { account } = call
    const messages = await withinScope(call, stored)
    const chats = new Map<string, StoredChat | undefined>()
    for (const { chat } of messages) if (!chats.has(chat)) chats.set(chat, await history.chat(account, chat))
    const senders = new Map<Did, Person>()
    const views: ChatMessage[] = []
    for (const message of messages) {
      const from = senders.get(message.from) ?? (await people.person(account, message.from))
      senders.set(message.from, from)
      const states = await statesOf(account, chats.get(message.chat), message)
      views.push({
        ...lineOf(account, message, from),
        ...(await responsesOf(call, message)),
        shared: message.shared ?? null,
        waiting: [...states.values()].filter(({ state }) => state === 'waiting').length,
        delivery: await deliveryStateOf(people, account, states, 'not-found'),
        ...(await pendingChangeOf(account, chats.get(message.chat), message)),
      })
    }
    return views
  }

  async function keyWaitOf(account: Did, chat: StoredChat): Promise<Pick<Chat, 'awaitsKeys'>> {
    if (chat.state !== 'active' || (await delivery.otherComputers(account)).length === 0) return {}
    const stored = await records(account).getMany(messageRecords, await passed.messagesIn(account, chat.id))
    const unopened = stored.filter((message) => !message).length
    // A chat is marked as due until the home node has looked at it.
    const isSending = !(await records(account).get(dueRecords, chat.id))
    const groups: string[] = []
    for (const who of isSending ? othersIn(chat, account) : [])
      if (!(await people.isBlocked(account, who))) groups.push(unsentGroup(chat.id, who))
    const unsent = Math.max(0, ...(await records(account).countMany(unsentRecords, groups)))
    return unopened + unsent > 0 ? { awaitsKeys: { unopened, unsent } } : {}
  }

  async function chatView(call: ScopedCall, chat: StoredChat): Promise<Chat> {
    const { account } = call
    const { id, state, owner } = chat
    const group = isGroup(chat)
    const members = await Promise.all(othersIn(chat, account).map((who) => people.person(account, who)))
    const latest = await history.latest(account, chat, state === 'request' ? Infinity : 1)
    const [last] = await withinScope(call, latest.slice(0, 1))
    const text = (last?.text || last?.shared?.title || '').slice(0, PREVIEW_LENGTH).toWellFormed()
    return {
      id,
      state,
      members,
      ...(await keyWaitOf(account, chat)),
      typing: live.typingIn(account, chat),
      lastHeard: (!group && members[0] && (await delivery.lastHeard(account, members[0].id))) || null,
      kind: group ? 'group' : 'direct',
      name: group ? chat.name : (members[0]?.name ?? ''),
      owner: group ? owner : null,
      manages: group && owner === account && state === 'active',
      unread: state === 'request' ? latest.filter(({ event }) => !event).length : await records(account).count(unreadRecords, id),
      muted: (await notifications.levels(account)).get(id) === 'none',
      last: last ? { ...lineOf(account, last, await people.person(account, last.from)), text } : null,
    }
  }

  const handlers = {
    'chats.get': async ({ chat }, call) => chatView(call, await find(call.account, chat)),
    async 'chats.list'({ requests, cursor, limit }, call) {
      const { account } = call
      if (requests) {
        const all = (await history.requests(account)).filter(({ messages }) => messages.length > 0)
        const start = Number(cursor) || 0
        const items = await Promise.all(all.slice(start, start + limit).map(({ chat }) => chatView(call, chat)))
        return { items, next: all.length > start + limit ? (String(start + limit) as Cursor) : null }
      }
      const { items, next } = await records(account).list(activityRecords, { cursor, limit })
      const views = await mapInSteps(items, CHATS_PER_STEP, async (some) => {
        const found = await Promise.all(some.map(({ key }) => history.chat(account, key)))
        return await Promise.all(found.flatMap((chat) => (chat ? chatView(call, chat) : [])))
      })
      return { items: views, next: next as Cursor | null }
    },
    async 'chats.unread'(_, { account }) {
      const muted = [...(await notifications.levels(account))].flatMap(([id, level]) => (level === 'none' ? id : []))
      const [all, inMuted] = await Promise.all([
        records(account).count(unreadRecords),
        records(account).countMany(unreadRecords, muted),
      ])
      return {
        messages: Math.max(
          0,
          inMuted.reduce((rest, count) => rest - count, all),
        ),
        requests: await history.requestCount(account),
      }
    },
    async 'chats.mute'({ chat, muted }, call) {
      const { account } = call
      const found = await find(account, chat)
      await notifications.setLevel(account, chat, muted ? 'none' : 'all')
      return await chatView(call, found)
    },
    async 'chats.messages'({ chat, cursor, known, limit }, call) {
      const { account } = call
      const state = chat && (await find(account, chat)).state
      const page = await records(account).list(messageRecords, { group: chat, cursor, limit })
      const requests = !state || state === 'request' ? await history.requests(account) : []
      const before = cursor ? Number.parseInt(cursor, 10) : Infinity
      const held = requests
        .flatMap(({ messages }) => messages)
        .filter((one) => orderOf(one) < before && (!chat || one.chat === chat))
      const merged = [...page.items.map(({ value }) => value), ...held].sort((a, b) => orderOf(b) - orderOf(a))
      const last = merged.length > limit ? merged[limit - 1] : undefined
      // A record cursor with the lowest name continues strictly before its order.
      const next = last ? `${orderOf(last)}_${'0'.repeat(32)}` : page.next
      const items = await messageViews(call, merged.slice(0, limit).filter(isListed))
      return withoutKnown({ items: known === undefined ? items : items.map(versioned), next: next as Cursor | null }, known)
    },
    'chats.stream': (_, { account, signal }) => live.stream(account, signal),
  } satisfies Partial<Handlers<typeof chats>>

  return { find, chatView, messageViews, handlers }
}
