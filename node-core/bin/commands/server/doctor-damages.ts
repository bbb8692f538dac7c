/** Diagnoses a store that fails to open: the damaged file, the problem and the fix. */
import { join } from 'node:path'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'
import { storeState } from '../../secrets/lost-store.ts'

export interface Damage {
  /** A sentence that names the file. */
  readonly what: string
  readonly remedy: string
}

const restoring =
  'Restore a backup, which keeps the damaged file: vivim restore FILE. ' +
  'Without a backup, import your exports again into another data directory (--data DIR).'
const recovering = '“vivim account recover” recreates the keys from the recovery phrase; no data is lost.'

/** Returns a client, or the damage that prevents opening. Throws `not-found` if there is no store; rethrows unrelated errors. */
export async function openOrDiagnose(context: Context, onlyReads: boolean): Promise<NodeClient | readonly Damage[]> {
  const { dataDirectory } = context
  const running = await runningNode(context.config(), context.account)
  if (running) return running
  if ((await storeState(dataDirectory)) === 'new')
    throw new VivimError('not-found', `There is no store in ${dataDirectory} yet; “vivim serve” creates one.`)
  try {
    return await (onlyReads ? context.read() : context.takeOver())
  } catch (error) {
    const damages = await diagnose(error, dataDirectory)
    if (damages.length === 0) throw error
    return damages
  }
}

async function diagnose(error: unknown, directory: string): Promise<Damage[]> {
  if (isVivimError(error, 'keychain-corrupt'))
    return [
      {
        what: `The keys cannot be read: ${error.detail ?? `${join(directory, 'keychain.json')} is damaged.`}`,
        remedy: recovering,
      },
    ]
  if (isVivimError(error, 'keys-missing')) return [{ what: error.message, remedy: recovering }]
  if (!isVivimError(error, 'storage-corrupt', 'store-foreign', 'seal-broken', 'internal')) return []
  const { examineStore } = await import('../../../adapters/storage-sqlite/examine.ts')
  const { file, damages } = await examineStore(directory)
  if (damages.length > 0) return damages.map((damage) => ({ what: `${file} ${damage}`, remedy: restoring }))
  // The database pages are intact, so the problem is in their content.
  const { code, message } = error
  return code === 'internal' ? [] : [{ what: `${file} does not open: ${message}`, remedy: restoring }]
}

/** Prints the findings and returns exit code 1. */
export function printDamage({ terminal }: Context, damages: readonly Damage[]): ExitCode {
  if (terminal.json) terminal.printJson({ findings: damages.map((damage) => ({ ok: false, ...damage })) })
  else {
    for (const { what } of damages) terminal.print(`${terminal.bold('!!')}  ${what}`)
    for (const remedy of new Set(damages.map((damage) => damage.remedy))) terminal.print(`→ ${remedy}`)
  }
  return 1
}
