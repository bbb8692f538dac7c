/** Keeps a line for each call in the direct chat. Both accounts write their own, so nothing is sent. */
import type { ChatMessage } from '../../contract/api/social/chats.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import { directChat } from './roster.ts'
import type { Turn, WithChatLock } from './turn.ts'
import { directId, messageId } from './wire.ts'

/** `time` is for a call that the node learns of later. */
export type LogCall = (
  account: Did,
  call: { id: string; peer: Did; time?: number },
  state: NonNullable<ChatMessage['call']>,
) => void

/** The returned function does not wait for the write. Writes for one chat keep their order. */
export function createCallLog({ context, people }: MessagesDeps, history: History, withChatLock: WithChatLock): LogCall {
  const tasks = context.scheduler.scope('recording a call')
  let count = 0
  return (account, { id: callId, peer, time: called = Infinity }, call) => {
    const chat = directId(account, peer)
    const from = call.outgoing ? account : peer
    // No message has this id, because a message's key is shorter.
    const id = messageId(chat, from, `call ${callId}`.padEnd(65))
    async function write(turn: Turn): Promise<void> {
      if (turn.chat.state !== 'active') return
      const before = await history.message(account, turn.chat, id)
      if (before?.deleted) return
      if (before) turn.writes.push((batch) => history.replace(batch, { ...before, call }))
      else {
        const place = await history.next(account, turn.chat)
        const time = Math.min(place.time, called)
        turn.messages.push({ ...place, time, id, chat, from, key: '', text: '', files: [], event: 'call', call })
      }
    }
    async function create() {
      // A call with a stranger must not open a chat, which would let them write and call without a request.
      if (!(await people.isTrusted(account, peer))) throw new VivimError('not-found')
      return directChat(account, peer, 'active')
    }
    tasks.run(String(count++), () =>
      withChatLock(account, chat, write, create).catch((error: unknown) => {
        if (!isVivimError(error, 'not-found')) context.failed('recording a call')(error)
      }),
    )
  }
}
