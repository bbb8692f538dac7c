/** `vivim status`: shows how friends reach the node, its activity and its storage use. */

import { readPlan } from '../../../account/backup/plan.ts'
import { listUpgradeCopies } from '../../../adapters/storage-sqlite/upgrade-copies.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { bytes, duration, formatDateTime, oneLine, pluralize } from '../../cli/format.ts'
import { describeReaders, listReaders } from '../../cli/readers.ts'
import { describeUpgradeCopy } from '../../cli/upgrade-copies.ts'
import { backgroundNames, describeFailures, readNodeState } from './node-state.ts'
import { describeOverview, describeWaiting } from './overview.ts'

const UNREADABLE = 'could not be read. Run “vivim doctor”.'

export const statusCommand = command({
  name: 'status',
  summary: 'shows node status and storage use',
  examples: [
    ['status', 'a readable summary'],
    ['status --json', 'for scripts'],
  ],
  async run({ context }) {
    const { terminal, signal } = context
    const { dataDirectory } = context.config()
    const state = await readNodeState(dataDirectory)
    await using node = await context.read()
    const status = await node.call('status.get', {}, signal)
    const storage = await node.call('storage.get', {}, signal)
    const upgradeCopies = await listUpgradeCopies(dataDirectory)
    const { items: problems } = await node.call('problems.list', {}, signal)
    // These two calls fail if the account's records are damaged. Continue, so that the status can report the damage.
    const overview = (await node.call('overview.get', {}, signal).catch(ignoreErrors())) ?? null
    const queue = await node.call('delivery.status', {}, signal).catch(ignoreErrors())
    const accounts = (await node.call('accounts.list', {}, signal)).items.length
    const deliveries = queue
      ? { pending: queue.pending, onItsWay: queue.onItsWay, overdue: queue.overdue, failed: queue.failed }
      : null
    const { last, manual } = await readPlan(dataDirectory)
    const lastBackup = Math.max(last?.created ?? 0, manual ?? 0) || null
    if (terminal.json) {
      const summary = { overview, accounts, deliveries, lastBackup }
      terminal.printJson({ running: node.remote, ...state, dataDirectory, status, storage, upgradeCopies, problems, ...summary })
      return 0
    }
    const { account, imports, integrity } = status
    const readers = await listReaders(node, signal)
    const line = (name: string, text: string) => terminal.print(`${name.padEnd(10)} ${text}`)
    line(
      'Node',
      node.remote || state.background
        ? `running for ${duration(status.uptime)}${state.background ? ` ${backgroundNames[state.background]}` : ''}, version ${status.version}`
        : `not running, version ${status.version}`,
    )
    if (overview) for (const [name, text] of describeOverview(overview)) line(name, text)
    else line('Friends', UNREADABLE)
    line('Waiting', deliveries ? describeWaiting(deliveries) : UNREADABLE)
    line('Backup', lastBackup === null ? 'none made on this computer' : `last made ${formatDateTime(lastBackup)}`)
    line('Data', dataDirectory)
    line('Accounts', `${accounts} on this node`)
    line('Account', account.did)
    line('Library', `${pluralize(account.conversations, 'conversation')}, ${pluralize(account.messages, 'message')}`)
    line(
      'Space',
      `${bytes(storage.total)}${storage.quota === null ? '' : ` of ${bytes(storage.quota)}`}, ${bytes(storage.free)} free on the disk`,
    )
    line(
      '',
      `log ${bytes(storage.log)}, library ${bytes(storage.library)}, search ${bytes(storage.search)}, files ${bytes(storage.blobs)}, in progress ${bytes(storage.staging)}`,
    )
    if (imports.running + imports.waiting > 0) line('Imports', `${imports.running} running, ${imports.waiting} waiting`)
    line('Store', `${integrity.state}${integrity.checked === null ? '' : `, checked ${formatDateTime(integrity.checked)}`}`)
    for (const problem of integrity.problems) line('', oneLine(problem))
    for (const { url, state, lastSynced, trouble } of status.nodes)
      line(
        'Sync',
        `${url}: ${trouble ? oneLine(trouble.text) : state}${lastSynced === null ? '' : `, synced at ${formatDateTime(lastSynced)}`}`,
      )
    line('Keys in', status.keychain)
    for (const sentence of describeReaders(readers)) line('Readers', sentence)
    for (const failure of describeFailures(state)) line('Agents', failure)
    for (const copy of upgradeCopies) line('Note', describeUpgradeCopy(copy))
    for (const { text, action } of problems) line('Problem', oneLine(`${text} ${action}`))
    return 0
  },
})
