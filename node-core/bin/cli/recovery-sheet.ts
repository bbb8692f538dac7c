import { realpath, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { syncFolder } from '../../adapters/durable-file.ts'
import { VivimError } from '../../contract/errors.ts'
import { isBesideBackups, recoverySheet } from '../../contract/recovery-sheet.ts'
import type { NodeClient } from '../client/client.ts'
import type { Context } from './context.ts'
import { oneLine } from './format.ts'
import { refuseExisting } from './new-file.ts'
import { readRecoveryPhrase } from './phrases.ts'
import { agrees } from './questions.ts'

const real = (path: string): Promise<string> => realpath(path).catch(() => path)

/**
 * Writes the recovery sheet to a new file, and confirms the phrase with what it reads back. Returns false if the user wants
 * another place. Errors: `bad-request`, `not-writable`, `phrase-confirmed`.
 */
export async function saveSheet(context: Context, node: NodeClient, path: string): Promise<boolean> {
  const { terminal, signal } = context
  await refuseExisting(path)
  const { phrase } = await node.call('account.phrase', {}, signal)
  const { folder } = await node.call('backups.schedule', {}, signal)
  if (context.config().isInContainer) {
    terminal.say('This is a container. Unless that folder is mounted from outside, the only copy of the phrase ends with it.')
    if (terminal.interactive && !(await agrees(context, 'Save it there anyway?'))) return false
  }
  if (isBesideBackups(join(await real(dirname(path)), basename(path)), folder && (await real(folder)))) {
    terminal.say('That is beside your backups. Whoever gets both can read everything, and one accident loses both.')
    if (terminal.interactive && !(await agrees(context, 'Save it there anyway?'))) return false
  }
  await writeFile(path, recoverySheet(phrase, folder), { flag: 'wx', mode: 0o600, flush: true }).catch((cause: unknown) => {
    throw new VivimError('not-writable', undefined, { cause })
  })
  await syncFolder(dirname(path))
  await node.call('account.confirm-phrase', { phrase: await readRecoveryPhrase(terminal, path, signal) }, signal)
  terminal.say(`Saved ${oneLine(path)}. It is now the only copy of the phrase: print it, or move it off this computer.`)
  return true
}
