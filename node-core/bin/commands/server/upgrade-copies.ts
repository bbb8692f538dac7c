/** Commands for the copy of the database that an upgrade keeps. */
import { listUpgradeCopies } from '../../../adapters/storage-sqlite/upgrade-copies.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime, pluralize } from '../../cli/format.ts'

const removeCopy = command({
  name: 'backups remove-copy',
  summary: 'removes the copy of the database that an upgrade kept',
  examples: [['backups remove-copy', 'so that deleted conversations are gone from this machine']],
  more: 'Going back to the previous release then needs a backup.',
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('upgrade-copies.remove', {}, signal)
    if (terminal.json) terminal.printJson(result)
    else terminal.say(result.removed > 0 ? `Removed ${pluralize(result.removed, 'file')}.` : 'There is no such copy.')
    return 0
  },
})

const rollBackCommand = command({
  name: 'backups roll-back',
  summary: 'returns to the database from before the last upgrade',
  options: { yes: { type: 'boolean', summary: 'skips the confirmation prompt' } },
  examples: [['backups roll-back', 'with the node stopped, before you install the previous release']],
  async run({ values, context: { terminal, signal, dataDirectory } }) {
    const copy = (await listUpgradeCopies(dataDirectory)).find(({ kind }) => kind === 'before')
    if (!copy)
      throw new VivimError(
        'not-found',
        'There is no copy from before an upgrade. If the previous release refuses the database, restore a backup that it made.',
      )
    const loss = `Every change since ${formatDateTime(copy.created)} is undone, including sign-ups, deletions, blocks and revocations. Sessions and API tokens end.`
    if (!values.yes) {
      if (!terminal.interactive) throw new VivimError('bad-request', `${loss} Use --yes to confirm.`)
      if (!/^y(es)?$/i.test((await terminal.ask(`${loss} Go back? [y/N] `, signal)).trim()))
        throw new VivimError('cancelled', 'Nothing was changed.')
    }
    const { rollBack } = await import('../../../app/restore/roll-back.ts')
    const { systemRandom } = await import('../../../adapters/clock.ts')
    const { kept, closesLinks, revokedDevices } = await rollBack(dataDirectory, copy, systemRandom)
    if (terminal.json) terminal.printJson({ created: copy.created, kept, revokedDevices })
    else {
      terminal.say(loss)
      terminal.say('Install the previous release now, because this one would upgrade the database again.')
      terminal.say('Agents and the service get no access until you run that release’s “vivim setup”.')
      terminal.say(
        closesLinks
          ? 'Links on this node’s own address stay closed until you check them with “vivim share restored”.'
          : 'That release serves the links that you revoked since. Revoke them again before you start its node.',
      )
      if (revokedDevices > 0)
        terminal.say(
          `That release accepts the ${pluralize(revokedDevices, 'device')} that you revoked since. Run “vivim device revoke” again before you start its node.`,
        )
      terminal.say(`The newer database is kept as ${kept}. Delete that file when you no longer need it.`)
    }
    return 0
  },
})

export const upgradeCopyCommands = [removeCopy, rollBackCommand]
