/** The methods that react to, edit and delete a message. */

import type { chats } from '../../contract/api/social/chats.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { applyChange, withoutContent } from './changes.ts'
import { isFor, isGroup, isListed, isLive, orderOf, othersIn, type StoredMessage } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { formerHolders } from './former-members.ts'
import type { History } from './history.ts'
import type { Advance } from './outgoing.ts'
import type { Turn, WithChatLock } from './turn.ts'
import type { Views } from './views.ts'
import { type Change, deleteMessage, messageId } from './wire.ts'

type Methods = Pick<typeof chats, 'chats.react' | 'chats.edit' | 'chats.delete-message'>

export function changeHandlers(
  deps: MessagesDeps,
  { history, views, withChatLock, advance }: { history: History; views: Views; withChatLock: WithChatLock; advance: Advance },
): Handlers<Methods> {
  const { random } = deps.context
  const { delivery, people, notifications } = deps

  async function requireMessage({ account, chat }: Turn, id: string): Promise<StoredMessage> {
    const message = await history.message(account, chat, id)
    if (!message || !isListed(message)) throw new VivimError('not-found', 'There is no such message in this chat.')
    if (chat.state === 'request') throw new VivimError('forbidden', 'Accept the request first.')
    return message
  }

  const send = (account: Did, id: string, change: Change, text = ''): Promise<void> =>
    withChatLock(account, id, (turn) => write(turn, change, text), undefined, change.kind === 'delete')

  async function write(turn: Turn, change: Change, text: string): Promise<void> {
    const { account } = turn
    const { chat } = turn
    const target = await requireMessage(turn, change.target)
    if (!isLive(chat)) throw new VivimError('not-a-member')
    if (change.kind !== 'react' && target.from !== account)
      throw new VivimError('forbidden', 'Only its sender can change a message for everyone.')
    if (target.deleted && change.kind === 'delete') return
    if (target.event || target.deleted) throw new VivimError('bad-request', 'This message cannot be changed.')
    for (const who of isGroup(chat) || change.kind === 'delete' ? [] : othersIn(chat, account))
      if (await people.isBlocked(account, who)) throw new VivimError('forbidden', 'You have blocked this person.')
    const own = target.reactions?.find(({ from }) => from === account)
    if (change.kind === 'react' ? change.emoji === (own?.emoji ?? '') : change.kind === 'edit' && text === target.text) return
    const place = await history.nextPlace(account, chat)
    const key = toBase32(random(16))
    // A deletion goes to every member, because one who was added later may have been a member before.
    const audience = { withheld: target.withheld, targetOrder: change.kind === 'delete' ? undefined : orderOf(target) }
    const fresh: StoredMessage = {
      ...place,
      ...audience,
      id: messageId(chat.id, account, key),
      chat: chat.id,
      from: account,
      key,
      text,
      files: [],
      change,
    }
    const members = othersIn(chat, account).filter((who) => isFor(chat, fresh, who))
    const to = change.kind === 'delete' ? [...members, ...(await formerHolders(deps, account, chat, target))] : []
    turn.send(deleteMessage, { chat: chat.id, message: target.id }, to, (queued) => {
      fresh.withdrawal = queued
    })
    await advance(turn, fresh)
  }

  delivery.on(deleteMessage, async ({ account, from, time, body }) => {
    // A former member gets no second copy of the deletion, so this one must also cover a message that it overtook.
    await history.noteDeletion(account, from, body.message)
    const known = await history.chat(account, body.chat)
    if (!known) return
    const isDeleted = await withChatLock(account, body.chat, async (turn) => {
      const target = await history.message(account, turn.chat, body.message)
      if (target?.from !== from) return false
      const change: StoredMessage = { ...withoutContent(target), time, change: { kind: 'delete', target: target.id } }
      const deleted = applyChange(target, change)
      if (deleted === target) return true
      // A message request stores no separate changes, only the changed messages.
      if (turn.chat.state === 'request') turn.messages.push(change)
      else turn.writes.push((batch) => history.replace(batch, deleted))
      return true
    })
    if (isDeleted) await notifications.retractAll(account, body.chat)
  })

  async function viewOf(call: ScopedCall, chat: string, id: string) {
    const { account } = call
    const message = await history.message(account, await views.find(account, chat), id)
    const [view] = await views.messageViews(call, message ? [message] : [])
    if (!view) throw new VivimError('not-found', 'There is no such message in this chat.')
    return view
  }

  return {
    async 'chats.react'({ chat, message, emoji }, call) {
      await send(call.account, chat, { kind: 'react', target: message, emoji })
      return viewOf(call, chat, message)
    },
    async 'chats.edit'({ chat, message, text }, call) {
      await send(call.account, chat, { kind: 'edit', target: message }, text.toWellFormed())
      return viewOf(call, chat, message)
    },
    async 'chats.delete-message'({ chat, message: id, everyone }, { account }) {
      if (everyone) await send(account, chat, { kind: 'delete', target: id })
      else {
        await withChatLock(account, chat, async (turn) => {
          const message = await requireMessage(turn, id)
          turn.writes.push((batch) => history.replace(batch, withoutContent({ ...message, hidden: true })))
        })
        await notifications.retractAll(account, chat)
      }
      return {}
    },
  }
}
