/** `vivim update`, and the command with which the new release installs itself. */

import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { validators } from '../../cli/values/validators.ts'

const updateCommand = command({
  name: 'update',
  summary: 'installs a newer release',
  words: '[FILE]',
  most: 1,
  options: {
    check: { type: 'boolean', summary: 'only says whether there is one' },
    daily: { type: 'string', value: 'on|off', takes: validators.onOff, summary: 'only sets whether VIVIM checks every day' },
  },
  examples: [
    ['update', 'downloads it, and checks its signature'],
    ['update vivim-1.0.0.tgz', 'from a file, with the release’s stable-command.json beside it'],
  ],
  async run({ words: [file], values: { check, daily }, context }) {
    const { setDailyCheck, update } = await import('../../cli/setup/update.ts')
    if (daily === undefined) await update(context, file, check)
    else {
      if (check || file) throw new VivimError('bad-request', 'Give --daily alone.')
      await setDailyCheck(context.config(), daily)
      context.terminal.report({ daily }, `The daily check for releases is ${daily ? 'on' : 'off'}.`)
    }
    return 0
  },
})

const setupCopyCommand = command({
  name: 'setup copy',
  summary: 'replaces the installed copy with this release',
  examples: [['setup copy', 'restarts the service, and leaves your agents’ settings alone']],
  async run({ context }) {
    const config = context.config()
    const { installedCopy, programRoot } = await import('../../../assistants/setup/installed-copy.ts')
    if (!programRoot(config)) throw new VivimError('bad-request', 'Only the standalone command has a copy.')
    const notes = await (await import('../../cli/setup/installation.ts')).installProgram(config, { keepsCommand: true })
    const version = (await installedCopy(config))?.version
    context.terminal.report({ version, notes }, [`VIVIM ${version} is installed.`, ...notes].join('\n'))
    return 0
  },
})

export const updateCommands = [updateCommand, setupCopyCommand]
