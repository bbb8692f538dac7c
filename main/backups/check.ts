/** Backup verification: the user picks a file and the node reads all of it. */
import { errorOf, VivimError } from '../../node-core/contract/errors.ts'
import { askNode, type NodeChannel } from '../node/ask.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'

interface IpcCaller {
  readonly sender: Electron.WebContents
}

export interface BackupCheckDeps {
  /** Its `address` rejects while the windows are locked. */
  readonly node: NodeChannel
  /** Shows a backup picker. Resolves to undefined if cancelled. */
  readonly chooseBackup: (kind: 'file', asker: IpcCaller) => Promise<string | undefined>
}

export function createBackupCheck({ node, chooseBackup }: BackupCheckDeps): Pick<ShellHandlers<IpcCaller>, 'backups.check'> {
  let last = 0
  return {
    async 'backups.check'({ phrase }, asker) {
      const path = await chooseBackup('file', asker)
      if (path === undefined) throw new VivimError('cancelled')
      last += 1
      const request = last
      const question = { type: 'check-backup', request, path, phrase: Buffer.from(phrase) } as const
      const answer = await askNode(node, question, (message) =>
        message.type === 'backup-checked' && message.request === request ? message.answer : undefined,
      )
      if ('code' in answer) throw errorOf(answer)
      return answer
    },
  }
}
