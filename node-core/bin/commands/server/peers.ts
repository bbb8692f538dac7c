/** `vivim peers`: the state of the peer-to-peer network. */
import { command } from '../../cli/arguments.ts'
import { oneLine } from '../../cli/format.ts'
import { reachTexts } from '../social/connect.ts'

export const peersCommand = command({
  name: 'peers',
  summary: 'shows this node’s addresses, relays and connected peers',
  examples: [
    ['peers', 'with advice if something is wrong'],
    ['peers --json', '“items” lists the peers'],
  ],
  async run({ context }) {
    const { terminal, signal } = context
    await using node = await context.connect()
    const status = await node.call('network.status', {}, signal)
    const page = await node.call('network.peers', {}, signal)
    if (terminal.json) {
      terminal.printJson({ ...status, ...page })
      return 0
    }
    const row = (label: string, text: string): void => terminal.print(`${terminal.bold(label.padEnd(8))} ${oneLine(text)}`)
    row('Mode', status.mode)
    row('Reach', reachTexts[status.reach])
    row('Peer id', status.peerId)
    for (const address of status.addresses) row('Address', address)
    for (const { address, state, mailbox } of status.relays) row('Relay', `${address} (${state}${mailbox ? ', mailbox' : ''})`)
    for (const { id, path, transport } of page.items) row('Peer', `${id} (${path}, ${transport})`)
    for (const { text, remedy } of status.diagnosis) terminal.say(`${text} ${remedy}`)
    if (status.torOnly) return 0
    if (status.mode === 'off') terminal.say('For example: “vivim connect”, or “vivim serve --network lan”.')
    else if (status.state === 'off') terminal.say('The node is not running. “vivim serve” starts it.')
    return 0
  },
})
