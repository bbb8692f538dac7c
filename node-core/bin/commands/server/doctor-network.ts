/** `vivim doctor network`: tests each route to other people. */
import { isUnchecked } from '../../../contract/api/network-check.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime, oneLine, pluralize } from '../../cli/format.ts'

export const doctorNetworkCommand = command({
  name: 'doctor network',
  summary: 'tests each route to your friends, and mails yourself',
  examples: [['doctor network', 'while “vivim serve” is running']],
  more: 'Contacts only the servers that you have chosen. Exit code 1: no route works.',
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    if (!node.remote) {
      terminal.say('The node is not running. Start it with “vivim serve”, then try again.')
      return 1
    }
    const result = await node.call('network.check', {}, signal)
    const marks = { ok: 'ok', off: '--', failed: terminal.bold('!!') }
    const { skipped } = await node.call('mail.status', {}, signal)
    if (terminal.json) terminal.printJson({ ...result, skippedMail: skipped })
    else {
      for (const { status, text, remedy } of result.checks)
        terminal.print(`${marks[status]}  ${oneLine(text)}${remedy ? ` → ${remedy}` : ''}`)
      if (skipped)
        terminal.print(
          `${marks.off}  ${pluralize(skipped.count, 'mail')} could not be read, the last at ${formatDateTime(skipped.time)}. That can be spam, or mail from a newer VIVIM.`,
        )
      if (result.localNetworkDenied)
        terminal.print(
          `${marks.failed}  macOS seems to keep VIVIM from the local network. → Allow “node” or VIVIM in System Settings → Privacy & Security → Local Network.`,
        )
      if (result.ok || !result.checks.some(isUnchecked))
        terminal.print(
          result.ok ? 'At least one route to your friends works.' : 'No route works, so only your local network can reach you.',
        )
    }
    return result.ok ? 0 : 1
  },
})
