/** `vivim delete`: permanently deletes a conversation after confirmation. */

import { listUpgradeCopies } from '../../../adapters/storage-sqlite/upgrade-copies.ts'
import type { Remains } from '../../../contract/api/library/deleting.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { nonEmptyLists } from '../../cli/filters.ts'
import { oneLine, pluralize, truncate } from '../../cli/format.ts'
import { chooseConversations, inBatches, isSelection, selectionOptions } from '../../cli/selection.ts'
import { hostedLines } from '../../cli/sharing/link.ts'
import { revokeShares, sayWhoIsNotTold } from '../../cli/sharing/revoke.ts'
import { describeUpgradeCopy } from '../../cli/upgrade-copies.ts'

type Listed = Remains['shares'][number]
const idsOf = (items: readonly { id: string }[]): string[] => items.map(({ id }) => id)
const lineOf = ({ id, title }: Listed, kind: string): string => `  ${id}  ${kind}  ${truncate(oneLine(title ?? 'Untitled'), 60)}`

const remainingLines = ({ conversations, messages }: Remains): string[] => [
  ...(conversations.length > 0 ? ['These copies of it remain, closed to assistants, until you delete them too:'] : []),
  ...conversations.map((one) => lineOf(one, 'copy')),
  ...(messages > 0
    ? [`You sent parts of it in ${pluralize(messages, 'chat message')}. Those remain until you delete them.`]
    : []),
]

export const deleteCommand = command({
  name: 'delete',
  summary: 'permanently deletes a conversation, or all that a search finds',
  words: '[ID]',
  most: 1,
  options: {
    ...selectionOptions,
    revoke: { type: 'boolean', summary: 'also revokes the conversation’s shares, and erases their drafts' },
  },
  examples: [
    ['delete ID', 'asks for confirmation'],
    ['delete ID --yes', 'for scripts'],
    ['delete --questions 1', 'counts the chats with one question, and asks'],
  ],
  more: 'Exit code 3: it is deleted, but a link host has not confirmed a revocation.',
  async run({ values, words, context }) {
    const { terminal, signal, connect, dataDirectory } = context
    const choose = chooseConversations(context, values, words, 'Permanently delete')
    if (!values.yes && !terminal.interactive && !isSelection(values))
      throw new VivimError('bad-request', 'Deletion is permanent; use --yes to confirm without a terminal.')
    await using node = await connect()
    const conversations = await choose(node)
    const [conversation] = isSelection(values) ? [] : conversations
    const one = conversation && (await node.call('conversations.get', { conversation }, signal))
    const { items: live } = await node.call('shares.of-conversations', { conversations }, signal)
    const remains = await node.call('conversations.remains', { conversations }, signal)
    const { shares, drafts } = remains
    const isYes = (answer: string): boolean => /^y(es)?$/i.test(answer.trim())
    const say = (lines: readonly string[]): void => lines.forEach((line) => void terminal.say(line))
    const stateOf = (share: string): string => live.find((one) => one.id === share)?.state ?? 'expired'
    const listed = [...shares.map((one) => lineOf(one, stateOf(one.id))), ...drafts.map((one) => lineOf(one, 'draft'))]
    let { revoke } = values
    if (!values.yes) {
      const question =
        one && `Delete “${oneLine(one.title ?? 'Untitled')}” (${pluralize(one.messages, 'message')}) permanently? [y/N] `
      if (question && !isYes(await terminal.ask(question, signal))) throw new VivimError('cancelled', 'Nothing was deleted.')
      if (listed.length > 0 && !revoke) {
        say(['These shares of it keep its text unless you revoke them:', ...listed])
        revoke = isYes(await terminal.ask('Revoke them? [y/N] ', signal))
      }
    }
    const awaited = revoke ? await revokeShares(context, node, idsOf([...shares, ...drafts])) : []
    const code = awaited.length > 0 ? 3 : 0
    const changed = await inBatches(context, conversations, (some) =>
      node.call('conversations.delete-many', { conversations: some }, signal),
    )
    const upgradeCopies = await listUpgradeCopies(dataDirectory)
    if (terminal.json) {
      terminal.printJson({
        ...(!one && { changed }),
        ...nonEmptyLists({
          liveShares: revoke ? [] : idsOf(live),
          drafts: revoke ? [] : idsOf(drafts),
          unconfirmedShares: idsOf(awaited),
          copies: idsOf(remains.conversations),
        }),
        ...(upgradeCopies.length > 0 && { upgradeCopies }),
        ...(remains.messages > 0 && { sentMessages: remains.messages }),
      })
      return code
    }
    const revoked = shares.length - awaited.length
    if (revoke || listed.length === 0)
      terminal.say(revoked > 0 ? `Deleted, and revoked ${pluralize(revoked, 'share')}.` : 'Deleted.')
    else say(['Deleted. These shares keep its text until you run “vivim share revoke ID”:', ...listed])
    if (revoke && drafts.length > 0) terminal.say(`Erased ${pluralize(drafts.length, 'draft')} of a share.`)
    if (awaited.length > 0) say(['Not revoked yet:', ...awaited.flatMap((one) => [lineOf(one, 'revoking'), ...hostedLines(one)])])
    if (revoke) await sayWhoIsNotTold(context, node, idsOf(shares))
    say(remainingLines(remains))
    if (upgradeCopies.length === 0) return code
    for (const copy of upgradeCopies) terminal.say(describeUpgradeCopy(copy))
    if (
      !values.yes &&
      isYes(await terminal.ask('Remove it now? Going back to the previous release then needs a backup. [y/N] ', signal))
    )
      await node.call('upgrade-copies.remove', {}, signal)
    return code
  },
})
