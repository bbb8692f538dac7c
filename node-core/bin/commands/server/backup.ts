/** `vivim backup` creates or verifies an encrypted backup. `vivim backups` manages scheduled backups. */

import { resolve } from 'node:path'
import { isFolder } from '../../../adapters/optional-file.ts'
import type { backups } from '../../../contract/api/backups.ts'
import { catalogue, ignoreErrors } from '../../../contract/errors.ts'
import type { Output } from '../../../contract/method.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { knownDamage, leftOutWarning } from '../../cli/damage.ts'
import { bytes, duration, formatDateTime, pluralize } from '../../cli/format.ts'
import { refuseExisting } from '../../cli/new-file.ts'
import { phraseOption, readRecoveryPhrase } from '../../cli/phrases.ts'
import { describeUpgradeCopies } from '../../cli/upgrade-copies.ts'
import { validators } from '../../cli/values/validators.ts'
import { upgradeCopyCommands } from './upgrade-copies.ts'

const backup = command({
  name: 'backup',
  summary: 'writes an encrypted snapshot of the whole store',
  words: 'FILE|FOLDER',
  least: 1,
  options: {
    verify: { type: 'boolean', summary: 'verifies a backup and the earlier backups it depends on' },
    ...phraseOption,
  },
  examples: [
    ['backup /media/usb/vivim-2024-03-01.backup', 'works whether or not the node is running'],
    ['backup /media/usb', 'into a folder: incremental after the first backup'],
    ['backup --verify /media/usb', 'verifies the newest backup in the folder'],
  ],
  more: 'Restoring or verifying a backup requires your recovery phrase.',
  async run({ values, words: [file = ''], context }) {
    const { terminal, signal, connect } = context
    const path = resolve(file)
    if (values.verify) return await verify(path, values['phrase-file'], context)
    if (!(await isFolder(path))) await refuseExisting(path)
    await using node = await connect()
    if (!terminal.json) terminal.say('Copying …')
    const written = await node.call('backups.create', { path }, signal)
    const damage = await knownDamage(node, signal)
    if (terminal.json) terminal.printJson({ ...written, damaged: damage?.items })
    else {
      const what = written.kind === 'increment' ? ', incremental' : ''
      terminal.say(
        `Written: ${written.path} (${bytes(written.bytes)}${what}) in ${duration(written.seconds)}. Restoring it requires your recovery phrase.`,
      )
    }
    if (damage) terminal.say(leftOutWarning('backup', damage))
    // The backup is written, so nothing may fail the command now, such as a store whose several accounts need `--account`.
    if ((await node.call('status.get', {}, signal).catch(ignoreErrors()))?.account.incomplete)
      terminal.say('This backup leaves out the part of your library that is still on your other computer. Back up there too.')
    return 0
  },
})

/** Needs no node, because the recovery phrase alone decrypts a backup. */
async function verify(path: string, phraseFile: string | undefined, { terminal, signal }: Context): Promise<ExitCode> {
  const phrase = await readRecoveryPhrase(terminal, phraseFile, signal)
  const { verifyBackup } = await import('../../../account/backup/chain.ts')
  const progress = terminal.progress()
  try {
    const show = (done: number, total: number) => progress.show({ stage: 'Checking', done, total, detail: bytes(done) })
    const { manifest, backups: files, bytes: size } = await verifyBackup(path, phrase, show, signal)
    const { created, accounts } = manifest
    const damaged = manifest.damaged ?? (await countDamage(path, phrase, signal))
    progress.end()
    terminal.report(
      { created, accounts, files, bytes: size, damaged },
      damaged > 0
        ? `The backup of ${formatDateTime(created)} was made from damaged data, and lacks ${pluralize(damaged, 'part')}. The rest can be restored. Keep your earlier backups, and run “vivim doctor --repair”.`
        : `Verified: everything as of ${formatDateTime(created)} can be restored (${files === 1 ? '1 file' : `${files} files`}, ${bytes(size)}).`,
    )
    return damaged > 0 ? 1 : 0
  } finally {
    progress.end()
  }
}

async function countDamage(path: string, phrase: string, signal: AbortSignal): Promise<number> {
  const { countDamagedParts } = await import('../../../app/storage/backup-contents.ts')
  return await countDamagedParts(path, phrase, (await import('../../../app/migrations.ts')).migrations, signal)
}

type Schedule = Output<(typeof backups)['backups.schedule']>

function printSchedule({ terminal }: Context, schedule: Schedule): void {
  const { folder, every, keep, last, next, trouble } = schedule
  if (terminal.json) {
    terminal.printJson(schedule)
    return
  }
  if (folder === null) terminal.print('Automatic backups are off. Turn them on with “vivim backups set FOLDER”.')
  else {
    terminal.print(`Every ${every} h into ${folder}; keeping ${keep} full backups and their increments.`)
    if (next !== null) terminal.print(`Next: ${formatDateTime(next)}, while the node runs.`)
  }
  if (last) terminal.print(`Last: ${formatDateTime(last.created)}, ${last.path} (${bytes(last.bytes)})`)
  if (trouble) terminal.print(`The last attempt failed, ${formatDateTime(trouble.at)}: ${catalogue[trouble.code].title}`)
}

const show = command({
  name: 'backups show',
  summary: 'shows the automatic backup schedule',
  examples: [['backups show', 'includes the last result']],
  async run({ context }) {
    await using node = await context.connect()
    printSchedule(context, await node.call('backups.schedule', {}, context.signal))
    if (!context.terminal.json)
      for (const line of await describeUpgradeCopies(context.dataDirectory)) context.terminal.print(line)
    return 0
  },
})

const set = command({
  name: 'backups set',
  summary: 'schedules automatic backups to a folder',
  words: 'FOLDER',
  least: 1,
  options: {
    every: {
      type: 'string',
      value: 'HOURS',
      takes: validators.amount,
      summary: 'hours between backups (default: 24, maximum: 720)',
    },
    keep: {
      type: 'string',
      value: 'N',
      takes: validators.amount,
      summary: 'full backups to keep, with their increments (default: 3)',
    },
  },
  examples: [['backups set /media/usb/vivim --every 12', 'twice a day, while the node runs']],
  more: 'Choose a folder on another disk. Manual backups in it are never deleted.',
  async run({ values, words: [folder = ''], context }) {
    await using node = await context.connect()
    const { every, keep } = await node.call('backups.schedule', {}, context.signal)
    const plan = {
      folder: resolve(folder),
      every: values.every ?? every,
      keep: values.keep ?? keep,
    }
    printSchedule(context, await node.call('backups.set-schedule', plan, context.signal))
    return 0
  },
})

const now = command({
  name: 'backups now',
  summary: 'makes the next automatic backup now',
  examples: [['backups now', 'after connecting the backup disk']],
  async run({ context }) {
    await using node = await context.connect()
    printSchedule(context, await node.call('backups.run', {}, context.signal))
    return 0
  },
})

const off = command({
  name: 'backups off',
  summary: 'turns off automatic backups and their reminder; existing backups are kept',
  examples: [['backups off', '“vivim backups set” turns them back on']],
  async run({ context }) {
    await using node = await context.connect()
    const { every, keep } = await node.call('backups.schedule', {}, context.signal)
    printSchedule(context, await node.call('backups.set-schedule', { folder: null, every, keep }, context.signal))
    return 0
  },
})

export const backupCommands = [backup, show, set, now, off, ...upgradeCopyCommands]
