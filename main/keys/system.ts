/** Electron bindings for keys and locks. No other file in this folder imports Electron. */
import { BrowserWindow, dialog, powerMonitor, safeStorage, systemPreferences } from 'electron'
import type { KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import { shellChannels } from '../../node-core/contract/desktop/shell-names.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { Words } from '../messages/index.ts'
import type { IpcCaller } from './handlers.ts'
import type { KeyringDeps } from './index.ts'
import { phraseDialog } from './phrase.ts'

export function electronKeyringDeps(
  words: () => Words,
): Pick<
  KeyringDeps,
  | 'sealedBy'
  | 'screen'
  | 'touch'
  | 'showPhrase'
  | 'chooseBackup'
  | 'mayPutAside'
  | 'mayGiveUp'
  | 'clearWindows'
  | 'tell'
  | 'repeat'
> {
  const touch = process.platform === 'darwin' && systemPreferences.canPromptTouchID()
  return {
    sealedBy: () => (process.platform === 'linux' ? safeStorage.getSelectedStorageBackend() : process.platform),
    screen: powerMonitor,
    touch: touch ? (why) => systemPreferences.promptTouchID(words()(why)) : undefined,
    async showPhrase(phrase, asker, signal) {
      await dialog.showMessageBox(windowOf(asker), { type: 'none', noLink: true, signal, ...phraseDialog(words(), phrase) })
    },
    async chooseBackup(kind, asker) {
      const say = words()
      const { filePaths } = await dialog.showOpenDialog(
        windowOf(asker),
        kind === 'folder'
          ? { title: say('restore.folder'), properties: ['openDirectory'] }
          : {
              title: say('restore.file'),
              properties: ['openFile'],
              filters: [
                { name: say('restore.backups'), extensions: ['backup'] },
                { name: say('restore.any'), extensions: ['*'] },
              ],
            },
      )
      return filePaths[0]
    },
    async mayPutAside(asker) {
      const say = words()
      const { response } = await dialog.showMessageBox(windowOf(asker), {
        type: 'question',
        message: say('restore.aside'),
        detail: say('restore.aside.text'),
        buttons: [say('dialog.cancel'), say('restore.aside.agree')],
        defaultId: 0,
        cancelId: 0,
        noLink: true,
      })
      return response === 1
    },
    async mayGiveUp() {
      const say = words()
      const { response } = await dialog.showMessageBox({
        type: 'question',
        message: say('restore.running'),
        detail: say('restore.running.text'),
        buttons: [say('restore.running.stay'), say('restore.running.stop')],
        defaultId: 0,
        cancelId: 0,
        noLink: true,
      })
      return response === 1
    },
    clearWindows() {
      for (const { webContents } of BrowserWindow.getAllWindows()) webContents.reload()
    },
    tell(state: KeysState) {
      for (const { webContents } of BrowserWindow.getAllWindows()) webContents.send(shellChannels.event, { type: 'keys', state })
    },
    // Electron keeps the process alive, so this timer need not.
    repeat: (milliseconds, work) => void setInterval(work, milliseconds).unref(),
  }
}

function windowOf({ sender }: IpcCaller): BrowserWindow {
  const window = BrowserWindow.fromWebContents(sender)
  if (!window) throw new VivimError('forbidden')
  return window
}
