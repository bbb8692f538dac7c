/** `vivim delivery reconcile` and `delivery resume`, and the warnings that `delivery` and `doctor` share. */
import { errorOf } from '../../../contract/errors.ts'
import { approximateDuration } from '../../../text/duration.ts'
import { command } from '../../cli/arguments.ts'
import { number, oneLine } from '../../cli/format.ts'
import type { NodeClient } from '../../client/client.ts'

const revokedWarning = {
  what: 'This computer was revoked. Your friends and your other computers refuse what you write here.',
  remedy: 'To use it again, pair it with another of your computers: vivim device add-node LINK',
}

interface Warning {
  what: string
  remedy: string
}

/** Held circles and groups, and contacts who sent something invalid. */
export async function groupWarnings(node: NodeClient, signal: AbortSignal): Promise<Warning[]> {
  const { held, problems } = await node.call('reconcile.status', {}, signal)
  return [
    ...held.map(({ id, name, reason, silent }) => ({
      what: `${reason === 'away' ? 'After more than 20 days away' : 'Since the restore'}, nothing is sent to “${oneLine(name)}”. Its members are not confirmed by: ${oneLine(silent.map((one) => one.name).join(', '))}.`,
      remedy: `Wait until they have opened VIVIM, or check the members and run: vivim delivery resume ${id}`,
    })),
    ...problems.map(({ person, error }) => ({
      what: `Comparing with ${oneLine(person.name)} failed: ${errorOf({ code: error, text: '' }).message}`,
      remedy: 'Nothing invalid was stored. To try again: vivim delivery reconcile',
    })),
  ]
}

/** Also a revocation and a wrong clock. */
export async function deliveryWarnings(node: NodeClient, signal: AbortSignal): Promise<Warning[]> {
  const { clock, revoked } = await node.call('delivery.status', {}, signal)
  if (revoked) return [revokedWarning]
  const warnings = await groupWarnings(node, signal)
  if (!clock) return warnings
  const what = `This computer’s clock is ${approximateDuration(clock.aheadMs)} ${clock.aheadMs > 0 ? 'ahead of' : 'behind'} those of its contacts and relays.`
  return [
    { what, remedy: 'Check the date, time and time zone. Messages wait until the clocks agree within an hour.' },
    ...warnings,
  ]
}

const reconcile = command({
  name: 'delivery reconcile',
  summary: 'compares with your contacts now, and fetches what is missing',
  examples: [['delivery reconcile', 'a running node also does this automatically']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('reconcile.run', {}, signal)
    if (terminal.json) terminal.printJson(result)
    else
      terminal.print(
        `${number(result.answered)} of ${number(result.asked)} contacts answered.${result.answered < result.asked ? ' Answers by mail arrive after the others have opened VIVIM.' : ''}`,
      )
    return 0
  },
})

const resume = command({
  name: 'delivery resume',
  summary: 'after a restore or a long absence, sends to a circle or group whose members have not answered',
  words: 'ID',
  least: 1,
  examples: [['delivery resume ID', '“vivim delivery” lists the ids']],
  more: 'Check the members first: anyone who was removed meanwhile is still listed, and would get new content.',
  async run({ words: [group = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('reconcile.resume', { group }, signal)
    terminal.report(result, 'Sending resumes with the members that this node lists.')
    return 0
  },
})

export const reconcileCommands = [reconcile, resume]
