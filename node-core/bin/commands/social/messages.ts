/** `vivim message`. */

import { createWriteStream } from 'node:fs'
import { open, stat } from 'node:fs/promises'
import { basename, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { did, targetId } from '../../../contract/api/fields.ts'
import { type Chat, type ChatMessage, chatId, reactionEmoji } from '../../../contract/api/social/chats.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import { type Command, command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { oneLine, pluralize } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { agrees, confirmContent } from '../../cli/sharing/confirm.ts'
import { ifAny, shareOptions } from '../../cli/sharing/options.ts'
import { describeUnread } from '../../cli/sharing/preview.ts'
import { describeDelivery, indented, nameOf, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'
import { textUpTo, validators } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'

const events = {
  created: 'created the group',
  added: 'was added',
  departed: 'is no longer in the group',
  renamed: 'renamed the group',
  owner: 'now owns the group',
  call: 'called',
} as const

const chatLine = ({ id, name, kind, state, unread, members }: Chat): string =>
  [
    `${id}  ${kind === 'direct' && members[0] ? nameOf(members[0]) : oneLine(name)}`,
    ...(kind === 'group' ? [pluralize(members.length, 'other member')] : []),
    ...(state === 'active' ? [] : [state]),
    ...(unread > 0 ? [`${unread} unread`] : []),
  ].join('  ')
const chatLines = (chat: Chat): string[] => [
  chatLine(chat),
  ...(chat.kind === 'group' ? chat.members.map((one) => `  ${nameOf(one)}`) : []),
]
const messageLines = ({
  id,
  from,
  time,
  text,
  files,
  shared,
  event,
  delivery,
  pendingChange,
  call,
  reply,
  reactions,
  edited,
  deleted,
}: ChatMessage): string[] => [
  [
    id,
    new Date(time).toISOString().slice(0, 16).replace('T', ' '),
    nameOf(from),
    event && events[event],
    call && `(${call.seconds === undefined ? call.outcome : pluralize(call.seconds, 'second')})`,
    edited && '(edited)',
    deleted && '(deleted)',
    pendingChange
      ? `(${deleted ? 'deletion' : 'edit'}: ${describeDelivery(pendingChange)})`
      : delivery && delivery.state !== 'delivered' && `(${describeDelivery(delivery)})`,
  ]
    .filter(Boolean)
    .join('  '),
  ...(reply ? [`  > ${reply.from ? `${nameOf(reply.from)}: ${oneLine(reply.text)}` : 'A message that is not available'}`] : []),
  ...[text, shared?.title, ...(shared?.units.map((unit) => unit.text) ?? [])].flatMap((part) => (part ? indented(part) : [])),
  ...files.map(({ name, size }, index) => `  File ${index + 1}: ${oneLine(name)} (${pluralize(size, 'byte')})`),
  ...(reactions?.map((one) => `  ${one.emoji} ${nameOf(one.from)}`) ?? []),
]

async function allChats(node: NodeClient, signal: AbortSignal): Promise<Chat[]> {
  const list = async (requests: boolean) =>
    (await collectPages(Infinity, (page) => node.call('chats.list', { requests, ...page }, signal))).items
  return [...(await list(true)), ...(await list(false))]
}

/** The contact who has this name or handle. A name is never looked up on the network. */
async function contactNamed(node: NodeClient, who: string, signal: AbortSignal): Promise<string | undefined> {
  if (!/^@?[^@:/.]{1,100}$/.test(who)) return undefined
  return (await node.call('people.lookup', { who }, signal).catch(ignoreErrors('not-found', 'profile-needed')))?.id
}

/** Resolves a chat id, a person, or a group's name. No group can pose as a person: an address wins, and a name must be unique. */
async function findChat(node: NodeClient, wanted: string, signal: AbortSignal): Promise<string> {
  if (chatId.safeParse(wanted).success) return wanted
  if (!/^\S+@\S+$|^(did|vivim|https?):/.test(wanted)) {
    const named = (await allChats(node, signal)).filter(
      ({ kind, name }) => kind === 'group' && name.toLowerCase() === wanted.toLowerCase(),
    )
    const contact = await contactNamed(node, wanted, signal)
    if (named.length + (contact ? 1 : 0) > 1)
      throw new VivimError('bad-request', 'Several chats have that name. Use handle@host, or the id from “vivim message chats”.')
    if (named[0]) return named[0].id
    if (!contact && !wanted.includes('.'))
      throw new VivimError('not-found', `There is no group or contact “${wanted}”. For anyone else, use handle@host.`)
  }
  return (await node.call('chats.open', { who: wanted }, signal)).id
}

/** Asks on a terminal before a file goes out unchecked or with a possible secret. A script gets a warning. */
async function upload(context: Context, node: NodeClient, path: string, yes: boolean) {
  const { terminal, signal } = context
  if (!(await stat(path).catch(() => undefined))?.isFile()) throw new VivimError('not-found', `There is no file “${path}”.`)
  const { blob, mime, check } = await node.upload('chats.upload', {}, (await open(path)).createReadStream(), signal)
  const name = basename(path).slice(-200)
  const needsAnswer = check.status === 'unchecked' || check.secrets.length > 0
  const notes =
    check.status === 'scanned'
      ? check.secrets.map((start) => `possible secret “${start}…” will be sent`)
      : [describeUnread(check)]
  for (const note of notes) terminal.say(oneLine(`${needsAnswer ? 'Warning: ' : ''}${name}: ${note}`))
  if (needsAnswer && terminal.interactive && !yes && !(await agrees(context, 'Send this file?')))
    throw new VivimError('cancelled', 'Nothing was sent.')
  return { blob, mime, name }
}

function onChat(
  verb: string,
  summary: string,
  [words, example]: [string, string],
  ask: (node: NodeClient, chat: string, word: string, signal: AbortSignal) => Promise<Chat | object>,
): Command {
  return command({
    name: `message ${verb}`,
    summary,
    words,
    least: words.split(' ').length,
    options: {},
    examples: [[`message ${verb} ${example}`, 'a chat is a person, a group’s name or an id']],
    run: ({ words: [name = '', word = ''], context }) =>
      printResult(
        context,
        async (node, signal) => ask(node, await findChat(node, name, signal), word, signal),
        (result) => ('members' in result ? chatLines(result) : 'Done.'),
      ),
  })
}

export const messageCommands: readonly Command[] = [
  command({
    name: 'message send',
    summary: 'sends an encrypted message to a person or group',
    words: 'WHO [TEXT]',
    least: 1,
    most: 2,
    options: {
      file: { type: 'string', value: 'FILE', takes: validators.file, summary: 'attaches a file of up to 32 MiB' },
      share: { type: 'string', value: 'ID', takes: textUpTo(200), summary: 'includes a conversation, message or unit, redacted' },
      redact: shareOptions.redact,
      keep: shareOptions.keep,
      accept: shareOptions.accept,
      'hide-personal': shareOptions['hide-personal'],
      'skip-name-model': shareOptions['skip-name-model'],
      yes: shareOptions.yes,
      reply: { type: 'string', value: 'MESSAGE', takes: textUpTo(200), summary: 'answers a message from “vivim message list”' },
    },
    examples: [
      ['message send bo@example.org "Lunch at one?"', 'WHO can also be a DID, an invite link or a group'],
      ['message send Family --file plan.pdf', 'sends a file to a group'],
    ],
    run: ({ words: [who = '', text = ''], values, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const item = targetId.optional().safeParse(values.share)
          if (!item.success) throw new VivimError('bad-request', '--share takes the id of a conversation, message or unit.')
          const chat = await findChat(node, who, signal)
          const { yes } = values
          const files = values.file === undefined ? [] : [await upload(context, node, values.file, yes)]
          const share = item.data && {
            items: [item.data],
            redact: ifAny(values.redact),
            keep: ifAny(values.keep),
            accept: ifAny(values.accept),
            nameModel: values['skip-name-model'] ? ('skip' as const) : undefined,
            hidePersonal: values['hide-personal'] || undefined,
          }
          const preview = () => node.call('shares.preview', { ...share, attachments: false }, signal)
          const question = 'Recipients can keep what they read. Send this?'
          const confirmed = share && (await confirmContent(context, preview, { yes, question }))
          return node.call('chats.send', { chat, text, files, replyTo: values.reply, share, digest: confirmed?.digest }, signal)
        },
        ({ id }) => `Queued ${id}.`,
      ),
  }),
  command({
    name: 'message react',
    summary: 'sets or removes your reaction to a message',
    words: 'CHAT MESSAGE [EMOJI]',
    least: 2,
    most: 3,
    options: {},
    examples: [['message react Family MESSAGE 👍', 'without an emoji, removes your reaction']],
    run: ({ words: [name = '', message = '', emoji = ''], context }) =>
      printResult(
        context,
        async (node, signal) => {
          if (!reactionEmoji.safeParse(emoji).success) throw new VivimError('bad-request', 'A reaction is one emoji.')
          return node.call('chats.react', { chat: await findChat(node, name, signal), message, emoji }, signal)
        },
        messageLines,
      ),
  }),
  command({
    name: 'message edit',
    summary: 'replaces the text of your message',
    words: 'CHAT MESSAGE TEXT',
    least: 3,
    options: {},
    examples: [['message edit Family MESSAGE "Lunch at two?"', 'MESSAGE is an id from “vivim message list”']],
    run: ({ words: [name = '', message = '', text = ''], context }) =>
      printResult(
        context,
        async (node, signal) => node.call('chats.edit', { chat: await findChat(node, name, signal), message, text }, signal),
        messageLines,
      ),
  }),
  command({
    name: 'message erase',
    summary: 'deletes one message from your devices',
    words: 'CHAT MESSAGE',
    least: 2,
    options: { everyone: { type: 'boolean', summary: 'also asks the members to delete your own message' } },
    examples: [['message erase Family MESSAGE --everyone', 'people can keep what they have read']],
    run: ({ words: [name = '', message = ''], values: { everyone }, context }) =>
      printResult(
        context,
        async (node, signal) =>
          node.call('chats.delete-message', { chat: await findChat(node, name, signal), message, everyone }, signal),
        () => 'Deleted.',
      ),
  }),
  command({
    name: 'message list',
    summary: 'lists messages, newest first',
    words: '[CHAT]',
    most: 1,
    options: pageOptions,
    examples: [
      ['message list', 'from all chats and requests'],
      ['message list bo@example.org', 'from one person or group'],
    ],
    run: ({ words: [name], values, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const chat = name === undefined ? undefined : await findChat(node, name, signal)
          return readPages(values, (page) => node.call('chats.messages', { chat, ...page }, signal))
        },
        pageLines('No messages yet.', messageLines),
      ),
  }),
  command({
    name: 'message chats',
    summary: 'lists requests and chats, with unread counts',
    options: {},
    examples: [['message chats', 'latest activity first']],
    run: ({ context }) =>
      printResult(
        context,
        async (node, signal) => ({ items: await allChats(node, signal), next: null }),
        pageLines('No chats yet.', chatLine),
      ),
  }),
  command({
    name: 'message group',
    summary: 'creates a group',
    words: 'NAME [WHO...]',
    least: 1,
    most: Infinity,
    options: {},
    examples: [['message group Family bo@example.org cy@example.org', 'you become its owner']],
    run: ({ words: [name = '', ...members], context }) =>
      printResult(context, (node, signal) => node.call('chats.create', { name, members }, signal), chatLines),
  }),
  onChat('add', 'adds a person to your group', ['GROUP WHO', 'Family di@example.org'], (node, chat, who, signal) =>
    node.call('chats.add', { chat, who }, signal),
  ),
  onChat(
    'remove',
    'removes a member and replaces the group’s keys',
    ['GROUP WHO', 'Family di@example.org'],
    (node, chat, who, signal) => node.call('chats.remove', { chat, who }, signal),
  ),
  onChat('rename', 'renames your group', ['GROUP NAME', 'Family Home'], (node, chat, name, signal) =>
    node.call('chats.rename', { chat, name }, signal),
  ),
  ...(
    [
      ['read', 'marks a chat as read', 'Family'],
      ['accept', 'accepts a stranger’s request', 'bo@example.org'],
      ['leave', 'leaves a group', 'Family'],
      ['delete', 'deletes your copy of a chat, or declines a request', 'bo@example.org'],
    ] as const
  ).map(([verb, summary, example]) =>
    onChat(verb, summary, ['CHAT', example], (node, chat, _, signal) => node.call(`chats.${verb}`, { chat }, signal)),
  ),
  command({
    name: 'message save',
    summary: 'saves an attachment to a new file',
    words: 'CHAT MESSAGE FILE',
    least: 3,
    options: { number: { type: 'string', value: 'N', takes: validators.amount, summary: 'which attachment (default: 1)' } },
    examples: [['message save Family MESSAGE plan.pdf', 'MESSAGE is an id from “vivim message list”']],
    run: ({ words: [name = '', message = '', file = ''], values: { number = 1 }, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const path = resolve(file)
          if (await stat(path).catch(() => undefined)) throw new VivimError('already-there', 'Choose a different file name.')
          const input = { chat: await findChat(node, name, signal), message, index: number - 1 }
          const { bytes, size } = await node.download('chats.file', input, signal)
          await pipeline(bytes, createWriteStream(path, { flags: 'wx', mode: 0o600 })).catch((cause: unknown) => {
            throw new VivimError('not-writable', undefined, { cause })
          })
          return { path, size }
        },
        ({ path }) => `Saved ${path}.`,
      ),
  }),
  command({
    name: 'message verify',
    summary: 'shows the safety number to compare with a person',
    words: 'WHO',
    least: 1,
    options: { confirm: { type: 'boolean', summary: 'records that the numbers match' } },
    examples: [['message verify bo@example.org', 'both of you should see the same number']],
    run: ({ words: [who = ''], values, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const person = did.parse((await node.call('chats.open', { who }, signal)).members[0]?.id)
          return values.confirm
            ? node.call('safety-numbers.verify', { person, verified: true }, signal)
            : node.call('safety-numbers.get', { person }, signal)
        },
        ({ number, verified }) => [number, verified ? 'Verified.' : 'Not verified yet.'],
      ),
  }),
]
