/** Direct chats with friends who use Delta Chat. They have no MLS keys: delivery's bridge encrypts and verifies each message. */
import { z } from 'zod'
import { blobId } from '../../contract/api/fields.ts'
import { chatFile, chatLimits, chatNotShown } from '../../contract/api/social/chats.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import { textOf } from '../../contract/social/post.ts'
import { defineMessage } from '../../network/delivery/index.ts'
import { othersIn, type StoredMessage } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import type { Advance } from './outgoing.ts'
import { directChat } from './roster.ts'
import type { WithChatLock } from './turn.ts'
import { change, directId, messageId } from './wire.ts'

/**
 * A chat message to or from a friend on Delta Chat. It never travels between nodes. `replyTo` is the id of a chat message.
 * @since 0.4.0
 */
export const phoneChatMessage = defineMessage(
  'chats.phone',
  'person',
  z.object({
    key: z.string().max(64),
    text: z.string(),
    files: z.array(chatFile.extend({ blob: blobId })),
    replyTo: z.string().optional(),
    notShown: chatNotShown.optional(),
    change: change.optional(),
  }),
  { tracked: true },
)

/** The id of the message that `from` wrote under `key`, in the chat with `friend`. */
export const phoneMessageId = (account: Did, friend: Did, from: Did, key: string): string =>
  messageId(directId(account, friend), from, key)

export function phoneBodyOf({
  key,
  text,
  shared,
  files,
  replyTo,
  change,
}: StoredMessage): z.output<typeof phoneChatMessage.schema> {
  return {
    key,
    text: [text, shared && textOf(shared)].filter(Boolean).join('\n\n'),
    files: files.flatMap(({ blob, name, mime, size }) => (blob ? { blob, name, mime, size } : [])),
    replyTo,
    change: change ?? undefined,
  }
}

/** Queues the messages of a chat with a phone, and leaves every other chat to `advance`. */
export const withPhoneChats =
  (advance: Advance): Advance =>
  async (turn, fresh) => {
    const friend = othersIn(turn.chat, turn.account).find(isPhoneFriend)
    if (!friend) return await advance(turn, fresh)
    if (!fresh) return
    turn.messages.push(fresh)
    const queued = (id: string): void => {
      fresh.queued = [id]
    }
    turn.send(phoneChatMessage, phoneBodyOf(fresh), [friend], queued, { lasting: fresh.change?.kind === 'delete' })
  }

export function receivePhoneChats({ context, delivery }: MessagesDeps, history: History, withChatLock: WithChatLock): void {
  delivery.on(phoneChatMessage, async ({ account, from: sender, time, body }) => {
    if (!isPhoneFriend(sender)) throw new VivimError('forbidden')
    const from = sender as Did
    const chat = directId(account, from)
    const id = messageId(chat, from, body.key)
    const text = body.text.slice(0, chatLimits.text).toWellFormed()
    const files = body.files.map((file) => ({ ...file, key: Buffer.from(context.random(32)).toString('base64url') }))
    await withChatLock(
      account,
      chat,
      async (turn) => {
        const before = await history.message(account, turn.chat, id)
        const { order } = await history.next(account, turn.chat)
        const message: StoredMessage = { ...body, id, chat, from, time, order, text, files }
        if (!before) turn.messages.push(message)
        // A large picture and its caption arrive as two mails.
        else if (!before.deleted) {
          const added = files.filter(({ name }) => !before.files.some((one) => one.name === name))
          const notShown = before.notShown === 'awaited' ? body.notShown : before.notShown
          const whole = { ...before, text: before.text || text, files: [...before.files, ...added], notShown }
          turn.writes.push((batch) => history.replace(batch, whole))
        }
      },
      async () => directChat(account, from, 'active'),
    )
  })
}
