/** `vivim status`: shows node activity and storage use. */

import { listUpgradeCopies } from '../../../adapters/storage-sqlite/upgrade-copies.ts'
import { command } from '../../cli/arguments.ts'
import { bytes, duration, formatDateTime, oneLine, pluralize } from '../../cli/format.ts'
import { describeReaders, listReaders } from '../../cli/readers.ts'
import { describeUpgradeCopy } from '../../cli/upgrade-copies.ts'
import { backgroundNames, describeFailures, readNodeState } from './node-state.ts'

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
    if (terminal.json) {
      terminal.printJson({ running: node.remote, ...state, dataDirectory, status, storage, upgradeCopies, problems })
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
    line('Data', dataDirectory)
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
