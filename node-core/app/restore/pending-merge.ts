/** Runs the merge that a restore or a pairing has asked for. Call it after the node has opened, and before it listens. */
import { join } from 'node:path'
import { storeMember } from '../../account/backup/format.ts'
import { endMerge } from '../../account/backup/staged-restore.ts'
import { fileSize } from '../../adapters/optional-file.ts'
import { isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import type { Keychain } from '../../ports/keychain.ts'
import { createNode, type VivimNode } from '../node.ts'
import { mergeLibraries } from './merge.ts'

/** Returns what to tell the user. After a failure that can pass, it reports a problem, and the next start tries again. */
export async function runPendingMerge(node: VivimNode, folder: string, keychain: Keychain): Promise<string> {
  const { config, logger, problems, failed } = node.context
  const into = node.forMerging()
  const { did } = into.account
  let outcome: string | undefined
  try {
    // Opening would create a store in place of a missing one.
    if (!(await fileSize(join(folder, storeMember)))) throw new VivimError('storage-corrupt')
    await using previous = await createNode({ ...config, dataDirectory: folder }, { keychain, logger })
    const sheet = previous.accounts.includes(did) ? '' : ' Its recovery sheet no longer applies: keep the one of this account.'
    outcome = `Merging ${folder}.${sheet}`
    await mergeLibraries(previous.forMerging(), into)
  } catch (error) {
    if (outcome !== undefined || !isVivimError(error, 'storage-corrupt', 'seal-broken')) {
      failed('merging the previous library')(error)
      await problems.report(did, { kind: 'merge-failed', subject: folder, cause: toProblem(error).code })
      return `The previous library in ${folder} could not be merged.`
    }
    outcome = `The previous library in ${folder} does not open, so nothing was taken from it. Check what you made private, whom you blocked and what you hid in shares since the backup.`
  }
  await problems.clear(did, 'merge-failed')
  await endMerge(config.dataDirectory)
  return outcome
}
