/** Keeps the installed copy and the store's schema in step. */

import { rm } from 'node:fs/promises'
import { readIfThere } from '../../adapters/optional-file.ts'
import { storeFiles } from '../../adapters/storage-sqlite/files.ts'
import type { AgentHost } from '../../assistants/host.ts'
import { installCopy, isCopyBehind, SCHEMA } from '../../assistants/setup/installed-copy.ts'
import { VivimError } from '../../contract/errors.ts'
import { agrees, type Prompting } from '../cli/questions.ts'

/** The first schema that a roll-back has undone, until the user upgrades the store again. */
export async function rolledBackSchema(dataDirectory: string): Promise<number | undefined> {
  return Number(await readIfThere(storeFiles(dataDirectory).rolledBack)) || undefined
}

/** In a terminal, asks before a store that was rolled back is upgraded again. Error: `cancelled`. */
export async function confirmUpgrade(context: Prompting & { dataDirectory: string }): Promise<void> {
  if (!context.terminal.interactive || ((await rolledBackSchema(context.dataDirectory)) ?? Infinity) > SCHEMA) return
  if (!(await agrees(context, 'The library was rolled back. Upgrade it again? The previous release then cannot open it.')))
    throw new VivimError('cancelled', 'Nothing was changed. To go back, run the previous release’s “vivim setup”.')
}

/**
 * Call this before the store is opened, and so migrated. `isAutomatic`: an agent or a service asks for it, not the user.
 * `appRoot` holds the desktop app's files, which then replace the copy's.
 * Errors: `conflict` after a roll-back, `command-outdated` in the app, and those of {@link installCopy}.
 */
export async function beforeOpening(config: AgentHost, isAutomatic: boolean, appRoot?: string): Promise<void> {
  const undone = await rolledBackSchema(config.dataDirectory)
  const wouldUpgradeAgain = undone !== undefined && undone <= SCHEMA
  if (wouldUpgradeAgain && isAutomatic)
    throw new VivimError(
      'conflict',
      'The library was rolled back. Run the previous release’s “vivim setup”, or this one’s to upgrade it again.',
    )
  const refuse = (cause: Error): never => {
    throw appRoot ? new VivimError('command-outdated', cause.message, { cause }) : cause
  }
  if ((await isCopyBehind(config)) && (await installCopy(config, false, appRoot).catch(refuse)))
    await (await import('../../assistants/setup/service.ts')).userService(config).restart()
  if (wouldUpgradeAgain) await rm(storeFiles(config.dataDirectory).rolledBack)
}
