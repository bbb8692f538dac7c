/** `vivim delete`: permanently deletes a conversation after confirmation. */

import { listUpgradeCopies } from '../../../adapters/storage-sqlite/upgrade-copies.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { oneLine, pluralize, truncate } from '../../cli/format.ts'
import { describeUpgradeCopy } from '../../cli/upgrade-copies.ts'
import { parseConversation } from '../../cli/values/ids.ts'

export const deleteCommand = command({
  name: 'delete',
  summary: 'permanently deletes a conversation',
  words: 'ID',
  least: 1,
  options: {
    yes: { type: 'boolean', summary: 'skips the confirmation prompt' },
    revoke: { type: 'boolean', summary: 'also revokes the conversation’s shares' },
  },
  examples: [
    ['delete ID', 'asks for confirmation'],
    ['delete ID --yes', 'for scripts'],
  ],
  async run({ values, words: [id = ''], context: { terminal, signal, connect, dataDirectory } }) {
    const conversation = parseConversation(id)
    if (!values.yes && !terminal.interactive)
      throw new VivimError('bad-request', 'Deletion is permanent; use --yes to confirm without a terminal.')
    await using node = await connect()
    const { title, messages } = await node.call('conversations.get', { conversation }, signal)
    const { items: live } = await node.call('shares.of-conversations', { conversations: [conversation] }, signal)
    const isYes = (answer: string): boolean => /^y(es)?$/i.test(answer.trim())
    const listed = live.map(({ id, state, title, summary }) => `  ${id}  ${state}  ${truncate(oneLine(title || summary), 60)}`)
    let { revoke } = values
    if (!values.yes) {
      const answer = await terminal.ask(
        `Delete “${oneLine(title ?? 'Untitled')}” (${pluralize(messages, 'message')}) permanently? [y/N] `,
        signal,
      )
      if (!isYes(answer)) throw new VivimError('cancelled', 'Nothing was deleted.')
      if (live.length > 0 && !revoke) {
        for (const line of ['These shares of it stay live unless you revoke them:', ...listed]) terminal.say(line)
        revoke = isYes(await terminal.ask('Revoke them? [y/N] ', signal))
      }
    }
    if (revoke) for (const { id: share } of live) await node.call('shares.revoke', { share }, signal)
    await node.call('conversations.delete', { conversation }, signal)
    const remaining = revoke ? [] : live.map(({ id }) => id)
    const upgradeCopies = await listUpgradeCopies(dataDirectory)
    if (terminal.json)
      terminal.printJson({
        ...(remaining.length > 0 && { liveShares: remaining }),
        ...(upgradeCopies.length > 0 && { upgradeCopies }),
      })
    else if (remaining.length === 0)
      terminal.say(live.length > 0 ? `Deleted, and revoked ${pluralize(live.length, 'share')}.` : 'Deleted.')
    else
      for (const line of ['Deleted. These shares stay live until you run “vivim share revoke ID”:', ...listed]) terminal.say(line)
    if (terminal.json || upgradeCopies.length === 0) return 0
    for (const copy of upgradeCopies) terminal.say(describeUpgradeCopy(copy))
    if (
      !values.yes &&
      isYes(await terminal.ask('Remove it now? Going back to the previous release then needs a backup. [y/N] ', signal))
    )
      await node.call('upgrade-copies.remove', {}, signal)
    return 0
  },
})
