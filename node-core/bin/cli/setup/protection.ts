/** The last questions of `vivim setup`: a backup folder and a recovery sheet. */
import { mkdir, realpath, stat } from 'node:fs/promises'
import { basename, isAbsolute, join, resolve } from 'node:path'
import { isFolder, pathExists } from '../../../adapters/optional-file.ts'
import { BACKUP_FOLDER } from '../../../contract/api/backups.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { SHEET_NAME } from '../../../contract/recovery-sheet.ts'
import { syncServiceOf } from '../../../contract/synced-folders.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { bytes, oneLine } from '../format.ts'
import { saveSheet } from '../recovery-sheet.ts'
import { workingFolder } from '../working-folder.ts'

const WHY = '\nVIVIM keeps what your agents delete: Claude Code removes sessions after 30 days. So it may hold your only copy.'

/** Asks until `use` accepts a path, or the user skips. Enter, or a number, picks from `offered`. */
async function askForPath(
  { terminal, signal, config }: Context,
  question: string,
  offered: readonly string[],
  use: (path: string) => Promise<boolean>,
): Promise<void> {
  for (;;) {
    // Dragging a folder into a terminal quotes its path, or escapes its spaces.
    const typed = (await terminal.ask(question, signal))
      .trim()
      .replace(/^(['"])(.*)\1$/, '$2')
      .replaceAll('\\ ', ' ')
    if (/^(no?|skip)$/i.test(typed) || (typed === '' && offered.length === 0)) return
    const path =
      offered[/^(y|yes|)$/i.test(typed) ? 0 : Number(typed) - 1] ??
      typed.replace(/^~(?=$|[\\/])/, () => config().agentFolders.home)
    try {
      if (!isAbsolute(path) && !/[./\\]/.test(path)) terminal.say('Enter a whole path, or n to skip.')
      else if (await use(resolve(workingFolder(), path))) return
    } catch (error) {
      if (!isVivimError(error) || error.code === 'cancelled') throw error
      terminal.say(oneLine(error.detail ?? error.message))
    }
  }
}

/** Schedules backups into a folder that exists, and makes the first one. */
export async function startBackups({ terminal, signal }: Context, node: NodeClient, folder: string): Promise<void> {
  const { every, keep } = await node.call('backups.schedule', {}, signal)
  await node.call('backups.set-schedule', { folder, every, keep }, signal)
  terminal.say('Backing up…')
  const { last } = await node.call('backups.run', {}, signal)
  terminal.say(
    `Backed up ${bytes(last?.bytes ?? 0)} into ${oneLine(folder)}. This repeats every ${every} hours while VIVIM runs.`,
  )
}

async function offerBackups(context: Context, node: NodeClient): Promise<void> {
  const { terminal, signal, dataDirectory } = context
  const offered = (await node.call('backups.places', {}, signal)).items.map(({ path }) => path)
  terminal.say('Where should encrypted backups go? Another disk, or a folder that a cloud service syncs, is safest.')
  for (const [at, path] of offered.entries()) terminal.say(`  ${at + 1}  ${oneLine(path)}`)
  const question =
    offered.length > 0 ? 'Backup folder: a number, a path, or n to skip. [1] ' : 'Backup folder, or Enter to skip: '
  await askForPath(context, question, offered, async (path) => {
    const folder = basename(path) !== BACKUP_FOLDER && (await isFolder(path)) ? join(path, BACKUP_FOLDER) : path
    // Not recursive: a missing parent is usually a disk that is not connected.
    if (!(await isFolder(folder)))
      await mkdir(folder, { mode: 0o700 }).catch((cause: unknown) => {
        throw new VivimError('not-writable', `${folder} cannot be created.`, { cause })
      })
    await startBackups(context, node, folder)
    if (!syncServiceOf(await realpath(folder)) && (await stat(folder)).dev === (await stat(dataDirectory)).dev)
      terminal.say('That folder is on the same disk as your library, so copy it elsewhere now and then.')
    return true
  })
}

async function freeSheetPath(folder: string): Promise<string> {
  for (let number = 1; ; number++) {
    const path = join(folder, number === 1 ? SHEET_NAME : SHEET_NAME.replace('.', ` ${number}.`))
    if (!(await pathExists(path))) return path
  }
}

async function offerSheet(context: Context, node: NodeClient): Promise<void> {
  const usual = await freeSheetPath(context.config().agentFolders.home)
  context.terminal.say('A recovery sheet has the 24 words that open your backups, where those are, and the steps to restore.')
  await askForPath(context, `Recovery sheet: a path, or n to skip. [${oneLine(usual)}] `, [usual], async (path) =>
    saveSheet(context, node, (await isFolder(path)) ? await freeSheetPath(path) : path),
  )
}

/** Offers what is missing if `asks`. Returns a line for each precaution that is still missing. */
export async function protectLibrary(context: Context, node: NodeClient, asks: boolean): Promise<string[]> {
  const { terminal, signal } = context
  const missing = async () =>
    (await node.call('problems.list', { all: true }, signal)).items.filter(
      ({ kind }) => kind === 'no-backup' || kind === 'phrase-unconfirmed',
    )
  const before = await missing()
  if (before.length > 0 && !terminal.json) terminal.say(WHY)
  for (const { kind } of asks ? before : []) await (kind === 'no-backup' ? offerBackups : offerSheet)(context, node)
  return (asks ? await missing() : before).map(({ text, action }) => `${text} ${action}`)
}
