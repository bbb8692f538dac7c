/** The methods that change chats. They work on any of the account's nodes. */

import { createOnce, KEY_REUSED } from '../../base/cache/index.ts'
import { requireNamesRead } from '../../contract/api/models.ts'
import { chatLimits, type chats } from '../../contract/api/social/chats.ts'
import type { SharePreview } from '../../contract/api/social/share-preview.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { type Call, Encoded, type Handlers, type Input } from '../../contract/method.ts'
import { takesPrivate } from '../../contract/social/actor-kind.ts'
import { requireSavedAudience } from '../../contract/social/saved-copy.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { isDid } from '../../network/delivery/index.ts'
import { changeHandlers } from './change-handlers.ts'
import {
  isGroup,
  isLive,
  memberOf,
  orderOf,
  othersIn,
  type StoredChat,
  type StoredMessage,
  unreadRecords,
  verifiedRecords,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { type Files, OPAQUE } from './files.ts'
import type { History } from './history.ts'
import type { Live } from './live.ts'
import type { Numbers } from './numbers.ts'
import type { Advance } from './outgoing.ts'
import { positionHandlers } from './reading-positions.ts'
import { isFromBackup } from './restored.ts'
import { announceLeaving, applyRoster, directChat, nextRevision, without } from './roster.ts'
import { safetyNumber } from './safety-number.ts'
import type { Turn, WithChatLock } from './turn.ts'
import type { Views } from './views.ts'
import { directId, groupId, messageId, type Roster } from './wire.ts'

/** The message that was seen last is looked for among this many of the latest. */
const READ_SCAN = 10

type Send = (typeof chats)['chats.send']

interface HandlerDeps {
  history: History
  views: Views
  files: Files
  live: Live
  withChatLock: WithChatLock
  advance: Advance
  discard(account: Did, chat: string): Promise<void>
}

export function chatHandlers(deps: MessagesDeps, parts: HandlerDeps): Handlers<typeof chats> {
  const { records, blobs, clock, random } = deps.context
  const { people, notifications } = deps
  const { history, views, files, live, withChatLock, advance, discard } = parts
  const once = createOnce(deps.context, 'chats.retry-key')
  const viewOf = async (call: ScopedCall, id: string) => views.chatView(call, await views.find(call.account, id))

  async function resolve(account: Did, who: string, { orPhone = false } = {}): Promise<Did> {
    await people.requireProfile(account)
    const id = isDid(who) && (await deps.delivery.contact(account, who)) ? who : await people.resolve(account, who)
    if (id === account) throw new VivimError('bad-request', 'That is your own account.')
    if (orPhone && takesPrivate(id)) return id
    if (!isDid(id)) throw new VivimError('bad-request', 'Only VIVIM accounts can receive encrypted messages.')
    return id
  }
  async function unblocked(account: Did, who: Did): Promise<Did> {
    if (await people.isBlocked(account, who)) throw new VivimError('forbidden', 'You have blocked this person.')
    return who
  }

  async function editGroup(
    call: ScopedCall,
    id: string,
    edit: (turn: Turn, revision: number) => Promise<Partial<Roster> | undefined>,
  ) {
    const { account } = call
    await withChatLock(account, id, async (turn) => {
      const { chat } = turn
      if (!isGroup(chat) || chat.state !== 'active' || chat.owner !== account)
        throw new VivimError('forbidden', 'Only a group’s owner can change it.')
      if (isFromBackup(deps, account, chat)) throw new VivimError('members-awaited')
      const revision = nextRevision(chat, clock.now())
      const changes = await edit(turn, revision)
      if (changes) await applyRoster(turn, { ...chat, ...changes, revision })
      await advance(turn)
    })
    return viewOf(call, id)
  }

  /** Accepting a direct chat, or writing in it, also lets that person call, share and invite. */
  async function accept(turn: Turn): Promise<void> {
    const { account, chat } = turn
    if (chat.state === 'request') turn.chat = { ...chat, state: 'active' }
    for (const who of isGroup(chat) ? [] : othersIn(chat, account))
      if (!(await people.isTrusted(account, who))) turn.writes.push((batch) => people.trust(batch, who))
  }
  async function leave(turn: Turn): Promise<void> {
    if (!isGroup(turn.chat) || !isLive(turn.chat)) return
    await turn.note('departed', turn.account)
    turn.chat = await announceLeaving(turn, history, turn.chat, clock.now())
  }

  async function previewOf({ share, digest }: Input<Send>, call: Call<Send>): Promise<SharePreview | undefined> {
    if (!share) return undefined
    const preview = await deps.preview({ ...share, attachments: false }, call)
    if (preview instanceof Encoded) throw new TypeError('expected a plain preview')
    requireNamesRead(preview)
    if (digest !== undefined && digest !== preview.digest)
      throw new VivimError('conflict', 'The content has changed since the preview.')
    if (Buffer.byteLength(JSON.stringify(preview.content)) > chatLimits.sharedBytes)
      throw new VivimError('too-large', 'A message can include 128 KiB from the library. Select less, or share it instead.')
    return preview
  }

  async function attachments(account: Did, given: Input<Send>['files']): Promise<StoredMessage['files']> {
    return await Promise.all(
      given.map(async ({ blob, name, mime = OPAQUE }) => {
        const size = await blobs.size(account, blob)
        if (size === undefined) throw new VivimError('blob-not-found')
        if (size > chatLimits.fileBytes) throw new VivimError('too-large', 'An attachment can be at most 32 MiB.')
        const clean = await files.stripped(account, blob)
        return { blob: clean.id, name, mime, size: clean.size, key: Buffer.from(random(32)).toString('base64url') }
      }),
    )
  }

  const safetyView = async (account: Did, person: Did) => ({
    number: safetyNumber(account, person),
    verified: (await records(account).get(verifiedRecords, person)) === true,
  })

  return {
    ...views.handlers,
    ...changeHandlers(deps, parts),
    ...positionHandlers(deps, parts),
    async 'chats.open'({ who }, call) {
      const { account } = call
      const peer = await resolve(account, who, { orPhone: true })
      const id = directId(account, peer)
      await withChatLock(
        account,
        id,
        async () => {},
        async () => directChat(account, peer, 'active'),
      )
      return viewOf(call, id)
    },
    'chats.create': ({ name, members: given, key: retryKey }, call) =>
      once(call.account, retryKey, {
        input: { name, given },
        async create(made) {
          const { account } = call
          await people.requireProfile(account)
          const ids = new Set([account])
          for (const who of given) ids.add(await unblocked(account, await resolve(account, who)))
          const key = toBase32(random(16))
          const revision = clock.now()
          const members = [...ids].map((id) => ({ id, added: revision, since: 0 }))
          const chat: StoredChat = { id: groupId(key), key, name, owner: account, revision, members, state: 'active', cleared: 0 }
          const start = async (turn: Turn): Promise<void> => {
            await turn.note('created', account)
            await advance(turn)
          }
          await deps.membership.markCurrent(account, chat.id)
          await withChatLock(account, chat.id, start, async () => chat)
          await made(chat.id)
          return viewOf(call, chat.id)
        },
        find: (id) => viewOf(call, id).then((chat) => (chat.state === 'active' ? chat : undefined)),
      }),
    'chats.rename': ({ chat, name }, call) => editGroup(call, chat, async () => ({ name })),
    async 'chats.add'({ chat: id, who }, call) {
      const { account } = call
      await views.find(account, id)
      const added = await unblocked(account, await resolve(account, who))
      return editGroup(call, id, async ({ chat }, revision) => {
        if (memberOf(chat, added)) return undefined
        if (chat.members.length >= chatLimits.members)
          throw new VivimError('too-large', `A group can have ${chatLimits.members} members.`)
        const { order: after } = await history.next(account, chat)
        return { members: [...chat.members, { id: added, added: revision, after }] }
      })
    },
    async 'chats.remove'({ chat: id, who }, call) {
      const { account } = call
      await views.find(account, id)
      const removed = isDid(who) ? who : await resolve(account, who)
      if (removed === account) throw new VivimError('bad-request', 'Leave the group instead.')
      return editGroup(call, id, async (turn) => {
        if (!memberOf(turn.chat, removed)) throw new VivimError('not-found', 'That person is not in the group.')
        return await without(turn, history, removed)
      })
    },
    async 'chats.accept'({ chat }, call) {
      const { account } = call
      await withChatLock(account, chat, async (turn) => {
        await accept(turn)
        await advance(turn)
      })
      await notifications.retractAll(account, chat)
      return viewOf(call, chat)
    },
    async 'chats.leave'({ chat }, call) {
      const { account } = call
      if (!isGroup(await views.find(account, chat))) throw new VivimError('bad-request', 'Only a group can be left.')
      await withChatLock(account, chat, leave)
      return viewOf(call, chat)
    },
    async 'chats.delete'({ chat }, { account }) {
      const seen = new Map<Did, Numbers>()
      const cleared = await withChatLock(account, chat, async (turn) => {
        if (turn.chat.state === 'request' && !isGroup(turn.chat)) return undefined
        await leave(turn)
        const order = Math.max((await history.end(account, turn.chat)).order, ...turn.messages.map(orderOf))
        // Nothing more arrives in a group, which the account has left.
        for (const who of isGroup(turn.chat) ? [] : othersIn(turn.chat, account))
          seen.set(who, await history.numbersFrom(account, chat, who))
        turn.chat = { ...turn.chat, cleared: order, clearedFrom: await history.lastTimes(account, turn.chat) }
        return turn.chat
      })
      await (cleared ? history.clear(account, cleared, seen) : discard(account, chat))
      await notifications.retractAll(account, chat)
      return {}
    },
    'chats.upload': (_, { account, body }) => files.upload(account, body),
    async 'chats.send'(input, call) {
      const { account } = call
      const { chat: id, text, key = toBase32(random(16)) } = input
      if (!text.trim() && input.files.length === 0 && !input.share) throw new VivimError('bad-request', 'The message is empty.')
      const { content: shared, saved = [] } = (await previewOf(input, call)) ?? {}
      const content = {
        key,
        text: text.toWellFormed(),
        files: await attachments(account, input.files),
        ...(shared && { shared, sources: [...new Set(input.share?.items?.map((item) => item.slice(0, 26)))] }),
        ...(input.replyTo && { replyTo: input.replyTo }),
        ...(input.written && { written: Math.min(input.written, clock.now()) }),
      }
      const message = await withChatLock(account, id, async (turn) => {
        const { chat } = turn
        if (!isLive(chat)) throw new VivimError('not-a-member')
        if (!isGroup(chat)) for (const who of othersIn(chat, account)) await unblocked(account, who)
        requireSavedAudience(saved, { people: othersIn(chat, account) })
        const fresh = {
          ...content,
          id: messageId(id, account, key),
          chat: id,
          from: account,
          ...(await history.nextPlace(account, chat)),
        }
        const earlier = input.key && (await history.message(account, chat, fresh.id))
        if (earlier && !earlier.edited && !earlier.deleted && !earlier.hidden && earlier.text !== fresh.text)
          throw new VivimError('already-there', KEY_REUSED)
        if (earlier) return earlier
        const answered = input.replyTo && (await history.message(account, chat, input.replyTo))
        if (input.replyTo && (!answered || answered.change || answered.event))
          throw new VivimError('not-found', 'The message that you are answering is not in this chat.')
        await accept(turn)
        await advance(turn, fresh)
        return fresh
      })
      const [view] = await views.messageViews(call, [message])
      if (!view) throw new TypeError('expected one view for each message')
      return view
    },
    async 'chats.file'({ chat: id, message, index }, { account }) {
      const chat = await views.find(account, id)
      if (!(await history.message(account, chat, message))) throw new VivimError('not-found')
      if (chat.state === 'request') throw new VivimError('forbidden', 'Accept the request to open its files.')
      return files.download(account, message, index)
    },
    async 'chats.read'({ chat, until = Infinity }, { account }) {
      // After a wrong clock, a message that is listed before the one seen can have a later time.
      const seen = (await history.latest(account, await views.find(account, chat), READ_SCAN)).find(({ time }) => time === until)
      await records(account).update(async (batch) => {
        for (const { key, value } of await batch.all(unreadRecords, chat))
          if (value.time <= until || (seen && orderOf(value) <= orderOf(seen))) batch.delete(unreadRecords, key)
      })
      await notifications.retractAll(account, chat)
      return {}
    },
    async 'chats.typing'({ chat }, { account }) {
      const found = await views.find(account, chat)
      // An empty direct chat is not known to the other person yet.
      if ((await history.latest(account, found, 1)).length > 0) live.announceTyping(account, found)
      return {}
    },
    'safety-numbers.get': ({ person }, { account }) => safetyView(account, person),
    async 'safety-numbers.verify'({ person, verified }, { account }) {
      await records(account).update((batch) => batch.put(verifiedRecords, person, verified))
      return safetyView(account, person)
    },
  }
}
