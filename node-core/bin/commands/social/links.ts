/** The commands for a share's link: uploading it to a link host, its guests' replies, and checking it after a restore. */

import { VivimError } from '../../../contract/errors.ts'
import { guestLimits } from '../../../contract/social/links/guest-reply.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { pluralize } from '../../cli/format.ts'
import { guestReplyLines, hostedLines, restoredLinkLines, unreadableLines, uploadShare } from '../../cli/sharing/link.ts'
import { shareOptions } from '../../cli/sharing/options.ts'
import { pageLines, printResult } from '../../cli/social.ts'
import { textUpTo } from '../../cli/values/validators.ts'

export const linkCommands: readonly Command[] = [
  command({
    name: 'share upload',
    summary: 'uploads a link share to a link host, and prints its new link',
    words: 'ID',
    least: 1,
    options: { 'link-host': shareOptions['link-host'], 'no-attachments': shareOptions['no-attachments'] },
    examples: [['share upload ID --link-host https://bin.example.org', 'after consent, a change or a failure']],
    run({ words: [id = ''], values, context }) {
      const host = values['link-host']
      if (host === undefined) throw new VivimError('bad-request', 'Name the host with --link-host.')
      return printResult(
        context,
        (node) => uploadShare(context, node, id, { host, files: !values['no-attachments'] }),
        (share) => (share.link ? [share.link, ...hostedLines(share)] : []),
      )
    },
  }),
  command({
    name: 'share restored',
    summary: 'lists the shares and links that a restore brought back',
    options: { keep: { type: 'boolean', summary: 'confirms that those which are left may get new readers' } },
    examples: [['share restored', 'then “share revoke ID” for each that you had revoked']],
    run: ({ values: { keep }, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const links = await node.call('shares.restored-links', {}, signal)
          if (keep) await node.call('shares.keep-links', {}, signal)
          return { ...links, closed: links.closed && !keep }
        },
        (links) => (keep ? [`Kept ${pluralize(links.items.length, 'share')}.`] : restoredLinkLines(links)),
      ),
  }),
  command({
    name: 'share guests',
    summary: 'lists the replies that came through a share’s link',
    words: 'ID',
    least: 1,
    options: {
      check: { type: 'boolean', summary: 'asks the link host for new ones first' },
      answer: {
        type: 'string',
        value: 'TEXT',
        takes: textUpTo(guestLimits.text),
        summary: 'answers, for everyone with the link',
      },
    },
    examples: [['share guests ID --check', 'guests choose their own names']],
    run: ({ words: [share = ''], values: { check, answer }, context }) =>
      printResult(
        context,
        async (node, signal) => {
          if (check) await node.call('web-links.check', { share }, signal)
          if (answer !== undefined) await node.call('web-links.answer', { share, text: answer }, signal)
          return await node.call('web-links.replies', { share }, signal)
        },
        (thread) => [
          ...pageLines(thread.unreadable ? 'No readable replies.' : 'No replies.', guestReplyLines)(thread),
          ...unreadableLines(thread),
        ],
      ),
  }),
]
