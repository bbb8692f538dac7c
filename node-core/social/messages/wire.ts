/** The messages that the members' home nodes exchange. */
import { z } from 'zod'
import { count, did, time } from '../../contract/api/fields.ts'
import { chatFile, chatId, chatLimits, reactionEmoji } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import { postContent, symmetricKey } from '../../contract/social/post.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { control, defineMessage, defineRequest, defineStatement } from '../../network/delivery/index.ts'
import { givenName } from '../people/index.ts'
import { messageNumber, numbers, seriesName } from './numbers.ts'

export const PIECE_BYTES = 512 * 1024
/** A welcome holds every member's credential, and must fit one delivery. */
export const MAX_KEY_PACKAGE_BYTES = 9 * 1024
const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)

export const directId = (a: Did, b: Did): string => scopedId('direct-chat', ...[a, b].sort())
export const groupId = (key: string): string => scopedId('group-chat', key)
export const messageId = (chat: string, from: Did, key: string): string => scopedId('chat-message', chat, from, key)

/** An era is one MLS group. The owner starts a new era when it has no ratchet state, for example after a restore. */
export const position = z.object({ era: time, epoch: count })
export type Position = z.output<typeof position>
export const compare = (a: Position, b: Position): number => a.era - b.era || a.epoch - b.epoch

/** Names a former member without telling later members who it was. */
export const departedId = (chat: string, who: Did): string => scopedId('departed-member', chat, who)

/** A sender's highest number in each of their latest series. */
const lastNumbers = z.array(z.tuple([seriesName, messageNumber])).max(4)
export type LastNumbers = z.output<typeof lastNumbers>

const unsignedRoster = z.object({
  /** The group's id is the hash of this key, so a group cannot take the id of a direct chat. */
  key: z.string().max(64),
  name: z.string().max(200),
  owner: did,
  revision: time,
  /** `added` is the revision that added the member. They get the messages whose order is above `after`. */
  members: z
    .array(z.object({ id: did, added: time, after: time.optional() }))
    .max(chatLimits.members)
    .refine((members) => new Set(members.map(({ id }) => id)).size === members.length),
  /** The latest former members, each with the highest numbers that the owner knew of. Messages up to those are still taken. */
  departed: z
    .array(z.object({ id: chatId, last: lastNumbers }))
    .max(chatLimits.members)
    .optional(),
})
/**
 * A chat's member list. Signed by the owner, so that members can return a roster that the owner has lost in a restore.
 * @since 0.1.0
 */
export const rosterStatement = defineStatement('chats.roster', unsignedRoster)
export const roster = unsignedRoster.extend({ signed: bytes.refine(({ length }) => length <= 48 * 1024).optional() })
export type Roster = z.output<typeof roster>

/** Changes an earlier message. The new text of an edit is that of the message that carries the change. */
export const change = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('react'), target: chatId, emoji: reactionEmoji }),
  z.object({ kind: z.enum(['edit', 'delete']), target: chatId }),
])
export type Change = z.output<typeof change>

/** A message's position in its chat. A message that version 0.1.0 stored has none, and is ordered by its `time`. */
const place = z
  .object({
    /** Above the order of everything that the writer had seen, and otherwise the time. Messages are sorted by it. */
    order: time,
    series: seriesName,
    number: messageNumber,
  })
  .partial()
export type Place = z.output<typeof place>
export const placeOf = ({ order, series, number }: Place): Place => ({ order, series, number })

/** The plaintext of an MLS application message, as JSON. */
export const content = place.extend({
  key: z.string().max(64),
  time,
  text: z.string().max(chatLimits.text),
  files: z.array(chatFile.extend({ key: symmetricKey })).max(chatLimits.files),
  shared: postContent.optional(),
  /** If set, this is the real text, and `text` is a fallback for nodes that do not know the fields below. */
  body: z.string().max(chatLimits.text).optional(),
  replyTo: chatId.optional(),
  /** When it was written, if it then waited on a phone. Only for display. */
  written: time.optional(),
  /** A kind of change from a later version is shown as its fallback text. */
  change: change.nullish().catch(null),
  edited: time.optional(),
  deleted: z.literal(true).optional(),
})

/** The statement in an MLS credential, by which an account vouches for a leaf's signature key in one chat. @since 0.1.0 */
export const leafStatement = defineStatement('chats.leaf', z.object({ chat: chatId, key: bytes }))

/** MLS needs a chat's commits and messages in order, so nothing overtakes within a chat. */
const inChat = { stream: ({ chat }: { chat: string }) => chat }

/**
 * From a chat's owner: a member list, an MLS commit or a welcome, with the key position after it. It invites a member who has no
 * keys for that era.
 * @since 0.1.0
 */
export const updateMessage = defineMessage(
  'chats.update',
  control.members,
  z.object({
    chat: chatId,
    at: position,
    roster: roster.optional(),
    names: z.array(givenName).max(chatLimits.members).optional(),
    commit: bytes.optional(),
    welcome: bytes.optional(),
    /** The welcome replaces an earlier leaf of the recipient. */
    rejoined: z.boolean().optional(),
    /** The invitation follows a switch of computers, so the roster is current. */
    switched: z.boolean().optional(),
  }),
  { ...inChat, allowance: 'control' },
)
export type Update = z.output<typeof updateMessage.schema>
/** Asks a chat's owner for keys, with a single-use MLS key package. @since 0.1.0 */
export const joinMessage = defineMessage(
  'chats.join',
  control.members,
  z.object({ chat: chatId, keyPackage: bytes.refine(({ length }) => length <= MAX_KEY_PACKAGE_BYTES) }),
  { ...inChat, allowance: 'control' },
)
/** Leaves a chat. `last` keeps the sender's earlier messages valid if this one overtakes them. @since 0.1.0 */
export const leaveMessage = defineMessage(
  'chats.leave',
  control.members,
  z.object({ chat: chatId, last: lastNumbers.optional() }),
  {
    ...inChat,
    allowance: 'protective',
  },
)
/** Repeats fields of the encrypted content, for a recipient who cannot decrypt it. */
const header = place.extend({ chat: chatId, at: position, id: chatId, time })
export type Header = z.output<typeof header>
/** A chat message, edit, reaction or deletion, encrypted with MLS. @since 0.1.0 */
export const dataMessage = defineMessage('chats.data', 'group', header.extend({ mls: bytes }), { ...inChat, tracked: true })
export type Data = z.output<typeof dataMessage.schema>
/** Like `chats.data`, while either side has no leaf: `sealed` is encrypted to the prekey on the recipient's card. @since 0.1.0 */
export const firstMessage = defineMessage('chats.first', 'group', header.extend({ roster: roster.optional(), sealed: bytes }), {
  ...inChat,
  tracked: true,
})
/**
 * Asks for the recipient's own messages that are not in `have`, encrypted at `at` or later. Messages without a number, and all
 * if `have` is absent, are asked for by their time: those later than `after`. Era 0 without `have`: the chat is unknown.
 * @since 0.1.0
 */
export const resendMessage = defineMessage(
  'chats.resend',
  control.noContent,
  z.object({ chat: chatId, after: time, at: position, have: numbers.optional() }),
  inChat,
)
export type Resend = z.output<typeof resendMessage.schema>

/**
 * Deletes one of the sender's chat messages. It needs none of the chat's keys, so a block or a pause does not stop it. The
 * deletion is also sent as `chats.data`, which leaves no gap in the sender's message numbers, and covers a message that arrives
 * later.
 * @since 0.9.0
 */
export const deleteMessage = defineMessage('chats.delete', control.removal, z.object({ chat: chatId, message: chatId }), {
  allowance: 'protective',
  urgent: true,
  tracked: true,
})

/** A typing indicator. @since 0.1.0 */
export const typingRequest = defineRequest(
  'chats.typing',
  { control: 'It is sent only to those whom the send gate lets pass.' },
  z.object({ chat: chatId }),
  z.object({}),
)
/** Asks for one encrypted piece of a chat message's file. @since 0.1.0 */
export const pieceRequest = defineRequest(
  'chats.piece',
  control.ciphertext,
  z.object({ chat: chatId, message: chatId, index: count, piece: count }),
  z.object({ box: bytes }),
  { storable: 'ahead' },
)
