/** `vivim device send`. */
import type { ConversationId } from '../../../contract/ids.ts'
import { command } from '../../cli/arguments.ts'
import { oneLine } from '../../cli/format.ts'
import { validators } from '../../cli/values/validators.ts'
import { findDevice } from './devices.ts'

export const sendConversation = command({
  name: 'device send',
  summary: 'mails one conversation to your other computer',
  words: 'ID',
  least: 1,
  options: {
    to: { type: 'string', value: 'DEVICE', takes: validators.name, summary: 'one of several computers, by name or DID' },
  },
  examples: [['device send ID', 'it is there when that computer next starts']],
  async run({ values, words: [conversation = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const others = (await node.call('devices.list', {}, signal)).items.filter(
      ({ current, state }) => !current && state !== 'revoked',
    )
    const device = values.to === undefined ? undefined : findDevice(others, values.to).did
    const result = await node.call('computers.send', { conversation: conversation as ConversationId, device }, signal)
    const names = oneLine(result.to.map(({ name }) => name).join(', '))
    terminal.report(
      result,
      node.remote ? `Sending it to ${names}.` : `It is sent to ${names} while the node runs (“vivim serve”).`,
    )
    return 0
  },
})
