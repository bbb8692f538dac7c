/** `vivim share`. */

import { isUpToDate } from '../../../contract/api/social/share-updates.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { type Command, command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { formatDateTime, oneLine, pluralize, truncate } from '../../cli/format.ts'
import { importLastSession } from '../../cli/imports/last-session.ts'
import { hostedLines } from '../../cli/sharing/link.ts'
import { ifAny, type ShareValues, shareOptions, sourceOf } from '../../cli/sharing/options.ts'
import { otherPostLines } from '../../cli/sharing/other-posts.ts'
import { describeNotTold, revokeShares, sayWhoIsNotTold } from '../../cli/sharing/revoke.ts'
import { type Followed, followedLines, send, withFollowing } from '../../cli/sharing/send.ts'
import {
  chooseEarlierShare,
  describeFollowing,
  nothingToSend,
  previewUpdate,
  startFollowing,
  type UpdateValues,
  updateLines,
  updateShare,
} from '../../cli/sharing/update.ts'
import { describeDelivery, namesOf, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'
import { parseTarget } from '../../cli/values/ids.ts'
import { oneOf, textUpTo } from '../../cli/values/validators.ts'
import { warnOfWaitingChanges } from '../../cli/waiting-changes.ts'

const waitReasons = {
  'private': 'its conversation is private',
  'deleted': 'its conversation was deleted',
  'hidden-word': 'it shows one of your hidden words',
  'unchecked': 'its text could not be checked',
}

const onlyConversation = ({ items: [first, other] = [] }: ShareSource): ConversationId | undefined =>
  first && !other && !first.includes('-') ? (first as ConversationId) : undefined

function update(context: Context, share: string, values: UpdateValues & Partial<ShareValues>): Promise<0> {
  if (values.preview)
    return printResult(
      context,
      (node) => previewUpdate(context, node, share, values),
      (preview) => (isUpToDate(preview) ? nothingToSend(values) : updateLines(preview)),
    )
  return printResult(
    context,
    async (node) => withFollowing(context, node, await updateShare(context, node, share, values), values),
    ({ added, addedMessages, removed, corrected, ...updated }) => [
      ...followedLines(updated),
      ...(added > 0 ? [`Added ${addedMessages > 0 ? pluralize(addedMessages, 'message') : 'new steps'}.`] : []),
      ...(corrected > 0 ? [`Sent ${pluralize(corrected, 'correction')}.`] : []),
      ...(removed > 0 ? ['Removed text that was undone or changed.'] : []),
      ...(added + corrected + removed === 0 ? [nothingToSend(values)] : []),
    ],
  )
}

async function lastSession({ connect, config, signal, terminal }: Context, words: readonly string[]): Promise<ConversationId> {
  if (words.length > 0) throw new VivimError('bad-request', 'Give either ids or --last.')
  await using node = await connect()
  const { id, program, title, warnings } = await importLastSession(node, config(), signal)
  if (!terminal.json) terminal.say(`Imported the ${program} session “${truncate(oneLine(title ?? ''), 60)}” as ${id}.`)
  if (!terminal.json) for (const warning of warnings) terminal.say(oneLine(warning))
  return id
}

export const shareCommands: readonly Command[] = [
  command({
    name: 'share',
    summary: 'shares conversations, messages or units',
    words: '[ID…]',
    most: 2000,
    options: { last: { type: 'boolean', summary: 'shares the newest agent session of this folder' }, ...shareOptions },
    examples: [
      ['share --last --to bo@example.org', 'the session that you just had here'],
      ['share ID --circle Family --comment "Worth a read"', 'shows a preview and asks'],
      ['share ID --friends --highlight "Rest it overnight"', 'chooses the passage on the card'],
      ['share ID1 ID2 --circle Study --heading Osmosis --heading Diffusion', 'one post with two numbered parts'],
      ['share --last --circle Team --follow', 'and keeps up with it'],
      ['share ID --link --expires 7d --yes', 'prints a secret link'],
      ['share ID --link --link-host https://bin.example.org', 'a link that opens while this computer is off'],
      ['share ID --invite --file out.html', 'for someone new, who can then reply'],
      ['share ID --file out.html', 'saves one page that opens anywhere'],
    ],
    async run({ words, values, context }) {
      const items = values.last ? [await lastSession(context, words)] : ifAny(words.map(parseTarget))
      const again =
        values.preview ||
        values.invite ||
        values.highlight ||
        values.summary ||
        values.heading.length > 0 ||
        values['suggest-headings'] ||
        (values.file ?? values['link-host']) !== undefined
          ? undefined
          : onlyConversation({ items })
      const earlier = again && (await chooseEarlierShare(context, again, !values.yes && context.terminal.interactive))
      return await (earlier ? update(context, earlier, values) : send(context, values, { items, ...sourceOf(values) }))
    },
  }),
  command({
    name: 'share update',
    summary: 'sends your corrections, new messages or another part to a post',
    words: 'ID',
    least: 1,
    options: {
      redact: shareOptions.redact,
      keep: shareOptions.keep,
      accept: shareOptions.accept,
      'hide-personal': shareOptions['hide-personal'],
      'skip-name-model': shareOptions['skip-name-model'],
      replace: { type: 'boolean', summary: 'with --yes, also sends corrections and removes undone messages' },
      'no-new-messages': { type: 'boolean', summary: 'sends only your corrections' },
      add: {
        type: 'string',
        multiple: true,
        value: 'ID',
        takes: textUpTo(100),
        summary: 'adds a conversation, message or unit as a part',
      },
      heading: { ...shareOptions.heading, summary: 'the heading of each added part' },
      preview: shareOptions.preview,
      yes: shareOptions.yes,
    },
    examples: [
      ['share update ID', 'shows what is new or corrected, and asks'],
      ['share update ID --add ANSWER --heading Osmosis', 'adds a part'],
    ],
    run: async ({ words: [share = ''], values, context }) => update(context, share, values),
  }),
  command({
    name: 'share follow',
    summary: 'watches a shared conversation for new messages, until it is quiet for a day',
    words: 'ID',
    least: 1,
    options: { auto: shareOptions.auto, stop: { type: 'boolean', summary: 'stops following' } },
    examples: [['share follow ID --auto', 'sends each new message, and pauses for secrets and files']],
    run: ({ words: [share = ''], values, context }) =>
      values.stop
        ? printResult(
            context,
            (node, signal) => node.call('shares.unfollow', { share }, signal),
            () => 'Stopped following.',
          )
        : printResult(context, (node) => startFollowing(context, node, share, values.auto), describeFollowing),
  }),
  command({
    name: 'share list',
    summary: 'lists your shares and drafts, and who has received them',
    options: pageOptions,
    examples: [['share list', 'newest first']],
    run: ({ values, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const { items, next } = await readPages(values, (page) => node.call('shares.list', page, signal))
          await warnOfWaitingChanges(context, node)
          const followed = (await node.call('shares.following', {}, signal)).items
          const restored = await node.call('shares.restored-links', {}, signal).catch(ignoreErrors('forbidden'))
          const listed = items.map((share) => ({
            ...share,
            following: followed.find(({ id }) => id === share.id),
            closedByRestore: restored?.items.some(({ id, link }) => link && id === share.id) || undefined,
          }))
          return { items: listed, next }
        },
        pageLines('Nothing shared yet.', (share: Followed & { closedByRestore?: true | undefined }) => [
          ...followedLines(share),
          ...(share.closedByRestore ? ['  Its link on this node is closed since a restore. See “vivim share restored”.'] : []),
          ...(share.state === 'active' && share.policy.expires ? [`  Expires ${formatDateTime(share.policy.expires)}.`] : []),
          ...(share.waitsFor ? [`  Held back: ${waitReasons[share.waitsFor]}.`] : []),
          ...(share.reachable === false ? ['  Others cannot open it on the web.'] : []),
          ...(share.linkLostAt ? [`  Links sent before ${formatDateTime(share.linkLostAt)} no longer open.`] : []),
          ...(share.delivery ? [`  ${describeDelivery(share.delivery)}`] : []),
          ...(share.delivery?.lastingKey ? [`  Sent without forward secrecy to ${namesOf(share.delivery.lastingKey)}.`] : []),
          ...(share.notTold ? [`  ${describeNotTold(share.notTold)}`] : []),
        ]),
      ),
  }),
  command({
    name: 'share edit',
    summary: 'changes or narrows a share, or sends a draft to an audience',
    words: 'ID',
    least: 1,
    options: shareOptions,
    examples: [['share edit ID --deny save --expires 1d', 'tightens its policy']],
    run: async ({ words: [share], values, context }) => send(context, values, sourceOf(values), { share }),
  }),
  command({
    name: 'share again',
    summary: 'takes a post’s content and choices to another audience, as a new post',
    words: 'ID',
    least: 1,
    options: shareOptions,
    examples: [['share again ID --circle Team', 'with replies of its own']],
    run: async ({ words: [from], values, context }) => send(context, values, sourceOf(values), { from }),
  }),
  command({
    name: 'share view-as',
    summary: 'shows what a person may do with a share, and why not',
    words: 'ID [WHO]',
    least: 1,
    most: 2,
    options: {},
    examples: [['share view-as ID bo@example.org', 'without WHO: an anonymous visitor']],
    run: ({ words: [share = '', who], context }) =>
      printResult(
        context,
        (node, signal) => node.call('shares.view-as', { share, who }, signal),
        ({ decisions }) => Object.entries(decisions).map(([action, { reason }]) => `${action}: ${reason ?? 'allowed'}`),
      ),
  }),
  command({
    name: 'share revoke',
    summary: 'stops access to a share and asks recipients’ nodes to delete it',
    words: 'ID',
    least: 1,
    options: {},
    examples: [['share revoke ID', 'readers can keep what they have seen']],
    async run({ words: [share = ''], context }) {
      await using node = await context.connect()
      const others = await otherPostLines(context, node, share)
      const [awaited] = await revokeShares(context, node, [share])
      for (const line of others) context.terminal.say(line)
      if (awaited) {
        context.terminal.report({ hostedLink: awaited.hostedLink }, ['Not revoked yet.', ...hostedLines(awaited)].join('\n'))
        return 3
      }
      if (context.terminal.json) context.terminal.printJson({})
      else context.terminal.print('Revoked.')
      await sayWhoIsNotTold(context, node, [share])
      return 0
    },
  }),
  command({
    name: 'share words',
    summary: 'lists or changes the words that are always redacted',
    options: {
      add: { type: 'string', multiple: true, value: 'TEXT', takes: textUpTo(200), summary: 'adds a word or phrase' },
      remove: { type: 'string', multiple: true, value: 'TEXT', takes: textUpTo(200), summary: 'removes one' },
      me: { type: 'string', multiple: true, value: 'NAME', takes: textUpTo(200), summary: 'says that a name is your own' },
      'not-me': { type: 'string', multiple: true, value: 'NAME', takes: textUpTo(200), summary: 'says that it is not' },
      personal: {
        type: 'string',
        value: 'CHOICE',
        takes: oneOf(['hide', 'list']),
        summary: 'hide or list: the default for personal details',
      },
    },
    examples: [['share words --add Acme', 'redacts it from every new share']],
    run: ({ values: { add, remove, personal, me, 'not-me': others }, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const current = await node.call('shares.get-words', {}, signal)
          const names = [...me, ...others].map((name) => ({ name, isOwn: me.includes(name) }))
          if (add.length + remove.length + names.length === 0 && !personal) return current
          const words = [...current.words, ...add].filter((word) => !remove.includes(word))
          return node.call(
            'shares.set-words',
            { words, hidePersonal: personal ? personal === 'hide' : undefined, ...(names.length > 0 && { names }) },
            signal,
          )
        },
        ({ words, hidePersonal, names = [] }) => [
          ...(words.length > 0 ? words.map(oneLine) : ['No words yet.']),
          ...(hidePersonal ? ['New shares hide all personal details.'] : []),
          ...names.flatMap(({ name, isOwn }) => (isOwn ? `Your own name: ${oneLine(name)}` : [])),
        ],
      ),
  }),
]
