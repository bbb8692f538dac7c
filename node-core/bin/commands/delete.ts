/** `vivim delete`: permanently deletes a conversation after confirmation. */
import { VivimError } from '../../contract/errors.ts'
import { command } from '../cli/arguments.ts'
import { oneLine, pluralize } from '../cli/format.ts'
import { parseConversation } from '../cli/ids.ts'

export const deleteCommand = command({
  name: 'delete',
  summary: 'permanently deletes a conversation',
  words: 'ID',
  least: 1,
  options: { yes: { type: 'boolean', summary: 'skips the confirmation prompt' } },
  examples: [
    ['delete ID', 'asks for confirmation'],
    ['delete ID --yes', 'for scripts'],
  ],
  async run({ values, words: [id = ''], context: { terminal, signal, connect } }) {
    const conversation = parseConversation(id)
    if (!values.yes && !terminal.interactive)
      throw new VivimError('bad-request', 'Deletion is permanent; use --yes to confirm without a terminal.')
    await using node = await connect()
    const { title, messages } = await node.call('conversations.get', { conversation }, signal)
    if (!values.yes) {
      const answer = await terminal.ask(
        `Delete “${oneLine(title ?? 'Untitled')}” (${pluralize(messages, 'message')}) permanently? [y/N] `,
        signal,
      )
      if (!/^y(es)?$/i.test(answer.trim())) throw new VivimError('cancelled', 'Nothing was deleted.')
    }
    await node.call('conversations.delete', { conversation }, signal)
    if (terminal.json) terminal.printJson({})
    else terminal.say('Deleted.')
    return 0
  },
})
