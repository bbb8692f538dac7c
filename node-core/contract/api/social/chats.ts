/** Encrypted direct and group messages. They are "chats" here, because "conversations" are the library's. */

import { z } from 'zod'
import { entityPattern } from '../../ids.ts'
import { defineMethods } from '../../method.ts'
import { person, who } from '../../social/person.ts'
import { postContent } from '../../social/post.ts'
import { blobId, bytes, count, cursor, did, knownVersions, label, limitOf, nothing, pageOf, retryKey, time } from '../fields.ts'
import { deliveryState } from './delivery.ts'
import { fileCheck } from './share-preview.ts'
import { shareSource } from './shares.ts'

export const chatLimits = { members: 20, text: 10_000, files: 10, fileBytes: 32 * 1024 * 1024, sharedBytes: 128 * 1024 } as const

export const chatId = z.string().regex(entityPattern).describe('A chat. The id is the same for every member.')
const messageId = z.string().regex(entityPattern).describe('A chat message. The id is the same for every member.')
export const chatState = z.enum(['request', 'active', 'left', 'removed'])
export const chatEvent = z.enum(['created', 'added', 'departed', 'renamed', 'owner', 'call'])
export const chatCall = z.object({
  video: z.boolean(),
  outgoing: z.boolean(),
  outcome: z.enum(['unanswered', 'declined', 'answered']),
  ringsUntil: time.optional().describe('Before this time, an unanswered call is still ringing. Absent once it has ended.'),
  seconds: count.optional().describe('The length of an answered call, once it has ended.'),
})
/** An empty string removes the reaction. */
export const reactionEmoji = z
  .string()
  .max(32)
  .refine((text) => /^\p{RGI_Emoji}?$/v.test(text))
export const chatNotShown = z.enum(['voice', 'group', 'call', 'app', 'large', 'other', 'awaited'])
export const chatFile = z.object({ name: label, mime: z.string().max(200), size: bytes.max(chatLimits.fileBytes) })

const chatMessage = z
  .object({
    id: messageId,
    chat: chatId,
    from: person.describe('The sender, or the person whom an event is about.'),
    own: z.boolean(),
    time,
    text: z.string().describe('Plain text. For a `renamed` event, the new name.'),
    files: z.array(chatFile.extend({ stored: z.boolean().describe('False until the file was fetched from its sender.') })),
    shared: postContent.nullable().describe('Units from the sender’s library.'),
    event: chatEvent.nullable().describe('Set for a change to the group, or a call.'),
    call: chatCall.optional().describe('Set for a `call` event.'),
    notShown: chatNotShown
      .optional()
      .describe(
        'A friend on Delta Chat sent something of this kind, which VIVIM cannot show. awaited: a file that has not arrived.',
      ),
    reply: z
      .object({ id: messageId, from: person.nullable(), text: z.string() })
      .optional()
      .describe('The message that this one answers, shortened. `from` is null if it is deleted or not stored here.'),
    reactions: z.array(z.object({ emoji: z.string(), from: person, own: z.boolean() })).optional(),
    written: time.optional().describe('When it was written, if that was before it was sent.'),
    edited: time.optional(),
    deleted: z.literal(true).optional().describe('Its sender deleted it. It has no content.'),
    waiting: count.describe('For your own messages: the members to whom it has not gone out yet.'),
    delivery: deliveryState.nullable().describe('For your own messages.'),
    pendingChange: deliveryState.optional().describe('Your latest edit or your deletion, until every member has it.'),
    version: z.string().optional().describe('With `known`: changes whenever this message does.'),
  })
  .meta({ id: 'ChatMessage' })
export type ChatMessage = z.output<typeof chatMessage>

const chat = z
  .object({
    id: chatId,
    kind: z.enum(['direct', 'group']),
    name: z.string().describe('The group’s name, or the other person’s.'),
    state: chatState.describe('`request`: from a stranger, and not accepted yet.'),
    members: z.array(person).describe('Everyone but you.'),
    owner: did.nullable().describe('The account that manages a group.'),
    manages: z.boolean().describe('Whether you may rename the group and change its members.'),
    unread: count,
    muted: z.boolean().optional(),
    last: chatMessage
      .omit({ shared: true, waiting: true, delivery: true, pendingChange: true, version: true })
      .nullable()
      .describe('The latest message, shortened.'),
    typing: z.array(did),
    awaitsKeys: z
      .object({
        unopened: count.describe('Received messages that only another of your computers can open, unless they are sent again.'),
        unsent: count.describe('Own messages that wait until another member’s node has answered.'),
      })
      .optional()
      .describe('Present while the chat needs a round trip, as after a switch of computers.'),
    lastHeard: time.nullable().describe('In a direct chat, on the home node: when the other person’s node was last heard from.'),
  })
  .meta({ id: 'Chat' })
export type Chat = z.output<typeof chat>

const safetyNumber = z.object({ number: z.string().describe('60 digits, the same for both people.'), verified: z.boolean() })
const base = { kind: 'json', callers: 'session' } as const
const read = { ...base, capability: 'read', permission: 'messages' } as const
// Most writes answer with a chat or a message.
const write = { ...read, capability: 'share' } as const
const one = z.strictObject({ chat: chatId })
const oneMessage = one.extend({ message: messageId })
const page = { cursor: cursor.optional(), limit: limitOf(50) }

export const chats = defineMethods({
  'chats.list': {
    ...read,
    http: 'GET /api/v1/chats',
    shows: ['chat', 'named person'],
    summary: 'Lists chats, latest activity first.',
    reads: 'library',
    input: z.strictObject({ requests: z.boolean().optional().describe('True lists strangers’ requests instead.'), ...page }),
    output: pageOf(chat),
    errors: [],
  },
  'chats.unread': {
    ...read,
    http: 'GET /api/v1/chats/unread',
    shows: ['chat'],
    summary: 'Counts the unread messages of chats that are not muted, and open requests.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ messages: count, requests: count }),
    errors: [],
  },
  'chats.mute': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/mute',
    summary: 'Stops or resumes a chat’s notifications, on all your devices. Nobody is told.',
    reads: 'library',
    input: one.extend({ muted: z.boolean().default(true) }),
    output: chat,
    errors: ['not-found'],
  },
  'chats.messages': {
    ...read,
    http: 'GET /api/v1/chats/messages',
    shows: ['named messages', 'delivery', 'named person'],
    summary: 'Lists the messages of one chat or of all, newest first.',
    reads: 'library',
    input: z.strictObject({
      chat: chatId.optional(),
      known: knownVersions
        .optional()
        .describe('The `version` of each message that you have, joined by dots. They are left out of `items`.'),
      ...page,
    }),
    output: pageOf(chatMessage).extend({
      ids: z.array(messageId).optional().describe('With `known`: all of the page’s messages, in order.'),
    }),
    errors: ['not-found'],
  },
  'chats.stream': {
    ...read,
    kind: 'events',
    http: 'GET /api/v1/chats/stream',
    summary: 'Announces new messages and typing, on the home node. The first event is `ready`.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({
      event: z.enum(['ready', 'message', 'typing']),
      data: z.object({ chat: chatId, from: did, message: messageId }).partial(),
    }),
    errors: [],
  },
  'chats.open': {
    ...write,
    http: 'POST /api/v1/chats/direct',
    summary: 'Returns the direct chat with a person. They learn of it with the first message.',
    reads: 'library',
    input: z.strictObject({ who }),
    output: chat,
    errors: ['profile-needed', 'not-found', 'peer-unreachable', 'network-off'],
  },
  'chats.create': {
    ...write,
    http: 'POST /api/v1/chats',
    summary: 'Creates a group and invites its members.',
    reads: 'library',
    input: z.strictObject({ name: label, members: z.array(who).max(chatLimits.members - 1), key: retryKey }),
    output: chat,
    errors: ['already-there', 'profile-needed', 'not-found', 'peer-unreachable', 'network-off'],
  },
  'chats.get': {
    ...read,
    http: 'GET /api/v1/chats/{chat}',
    shows: ['named chat', 'named person'],
    summary: 'Returns a chat.',
    reads: 'library',
    input: one,
    output: chat,
    errors: ['not-found'],
  },
  'chats.rename': {
    ...write,
    http: 'PATCH /api/v1/chats/{chat}',
    summary: 'Renames a group that you own.',
    reads: 'library',
    input: one.extend({ name: label }),
    output: chat,
    errors: ['not-found', 'members-awaited'],
  },
  'chats.add': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/members',
    summary: 'Adds a person to a group that you own. They get no earlier messages.',
    reads: 'library',
    input: one.extend({ who }),
    output: chat,
    errors: ['not-found', 'too-large', 'peer-unreachable', 'network-off', 'members-awaited'],
  },
  'chats.remove': {
    ...write,
    http: 'DELETE /api/v1/chats/{chat}/members',
    protective: true,
    summary: 'Removes a member from a group that you own, and replaces its keys.',
    reads: 'library',
    input: one.extend({ who }),
    output: chat,
    errors: ['not-found', 'members-awaited'],
  },
  'chats.accept': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/accept',
    summary: 'Accepts a stranger’s request.',
    reads: 'library',
    input: one,
    output: chat,
    errors: ['not-found'],
  },
  'chats.leave': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/leave',
    protective: true,
    summary: 'Leaves a group and keeps its history. The longest-standing member succeeds an owner.',
    reads: 'library',
    input: one,
    output: chat,
    errors: ['not-found'],
  },
  'chats.delete': {
    ...write,
    http: 'DELETE /api/v1/chats/{chat}',
    protective: true,
    summary: 'Deletes your copy of a chat, or declines a request. Leaves a group first.',
    reads: 'nothing',
    input: one,
    output: nothing,
    errors: ['not-found'],
  },
  'chats.upload': {
    ...write,
    kind: 'upload',
    http: 'POST /api/v1/chats/files',
    summary:
      'Stores a file of up to 32 MiB for a day, to attach it. Removes the metadata of pictures and videos, and refuses a damaged picture.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ blob: blobId, size: bytes, mime: z.string(), check: fileCheck }),
    errors: ['too-large', 'unsupported-media-type'],
  },
  'chats.send': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/messages',
    summary: 'Sends a message. Replying to a request accepts it.',
    reads: 'library',
    input: one.extend({
      text: z.string().max(chatLimits.text).default(''),
      files: z
        .array(z.strictObject({ blob: blobId, name: label, mime: chatFile.shape.mime.optional() }))
        .max(chatLimits.files)
        .default([]),
      share: z
        .strictObject(
          shareSource.pick({
            items: true,
            omit: true,
            leaf: true,
            include: true,
            keep: true,
            accept: true,
            hidePersonal: true,
            hideSecrets: true,
            nameModel: true,
            redact: true,
            region: true,
          }).shape,
        )
        .optional()
        .describe('Library content to include, redacted as in `shares.preview` and without its files.'),
      digest: z.string().max(64).optional().describe('From `shares.preview`. Different content is a `conflict`.'),
      replyTo: messageId.optional().describe('The message that this one answers.'),
      written: time.optional().describe('When the message was written, if it had to wait. A future time counts as now.'),
      key: retryKey,
    }),
    output: chatMessage,
    errors: ['not-found', 'not-a-member', 'blob-not-found', 'too-large', 'conflict', 'unsupported-media-type'],
  },
  'chats.react': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/messages/{message}/reaction',
    summary: 'Sets your reaction to a message. A person has one reaction to each message.',
    reads: 'library',
    input: oneMessage.extend({ emoji: reactionEmoji.describe('One emoji, or an empty string to remove your reaction.') }),
    output: chatMessage,
    errors: ['not-found', 'not-a-member'],
  },
  'chats.position': {
    ...read,
    http: 'GET /api/v1/chats/{chat}/messages/{message}/position',
    summary: 'Returns your reading position in a message’s library content.',
    reads: 'nothing',
    input: oneMessage,
    output: z.object({ position: z.object({ index: count, above: z.int() }).nullable() }),
    errors: ['not-found'],
  },
  'chats.set-position': {
    ...read,
    capability: 'write',
    http: 'POST /api/v1/chats/{chat}/messages/{message}/position',
    summary: 'Keeps your reading position in a message’s library content on this node, like `feed.set-position`.',
    reads: 'nothing',
    input: oneMessage.extend({ index: count.nullable(), above: z.int().default(0) }),
    output: nothing,
    errors: ['not-found'],
  },
  'chats.edit': {
    ...write,
    http: 'PATCH /api/v1/chats/{chat}/messages/{message}',
    summary: 'Replaces the text of your own message, for every member.',
    reads: 'library',
    input: oneMessage.extend({ text: z.string().trim().min(1).max(chatLimits.text) }),
    output: chatMessage,
    errors: ['not-found', 'not-a-member'],
  },
  'chats.delete-message': {
    ...write,
    http: 'DELETE /api/v1/chats/{chat}/messages/{message}',
    protective: true,
    summary: 'Deletes a message from your devices.',
    reads: 'nothing',
    input: oneMessage.extend({ everyone: z.boolean().optional().describe('Also asks the members to delete your own message.') }),
    output: nothing,
    errors: ['not-found', 'not-a-member'],
  },
  'chats.file': {
    ...read,
    kind: 'download',
    http: 'GET /api/v1/chats/{chat}/messages/{message}/files/{index}',
    summary: 'Downloads an attachment, from its sender if necessary.',
    reads: 'nothing',
    input: one.extend({ message: messageId, index: count }),
    output: z.unknown(),
    errors: ['not-found', 'blob-awaited', 'peer-unreachable', 'package-invalid', 'range-not-satisfiable'],
  },
  'chats.read': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/read',
    summary: 'Marks messages as read. Their senders are not told.',
    reads: 'nothing',
    input: one.extend({ until: time.optional().describe('The time of the newest one seen. Defaults to all.') }),
    output: nothing,
    errors: ['not-found'],
  },
  'chats.typing': {
    ...write,
    http: 'POST /api/v1/chats/{chat}/typing',
    summary: 'Tells the members who are online that you are typing. It lasts a few seconds.',
    reads: 'nothing',
    input: one,
    output: nothing,
    errors: ['not-found'],
  },
  'safety-numbers.get': {
    ...base,
    capability: 'read',
    http: 'GET /api/v1/safety-numbers/{person}',
    summary: 'Returns the number by which you and a person can check each other’s identity.',
    reads: 'nothing',
    shows: ['named person'],
    input: z.strictObject({ person: did }),
    output: safetyNumber,
    errors: [],
  },
  'safety-numbers.verify': {
    ...base,
    capability: 'share',
    http: 'POST /api/v1/safety-numbers/{person}',
    summary: 'Records whether you have compared the safety number.',
    reads: 'nothing',
    input: z.strictObject({ person: did, verified: z.boolean() }),
    output: safetyNumber,
    errors: [],
  },
})
