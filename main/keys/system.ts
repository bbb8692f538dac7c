/** Electron bindings for keys and locks. No other file in this folder imports Electron. */
import { writeFile } from 'node:fs/promises'
import { BrowserWindow, dialog, powerMonitor, safeStorage, shell, systemPreferences } from 'electron'
import type { KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import { shellChannels } from '../../node-core/contract/desktop/shell-names.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { isBesideBackups, recoverySheet, SHEET_NAME } from '../../node-core/contract/recovery-sheet.ts'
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
    async showPhrase(phrase, asker, signal, backups) {
      const [say, window] = [words(), windowOf(asker)]
      const shown = await dialog.showMessageBox(window, {
        type: 'none',
        noLink: true,
        cancelId: 0,
        signal,
        ...phraseDialog(say, phrase),
      })
      const path = shown.response > 0 && (await chooseSheetPath(say, window, backups))
      // A lock does not close the save dialog.
      if (!path || signal.aborted) return false
      await writeFile(path, recoverySheet(phrase, backups, say('phrase.sheet.language')), { mode: 0o600, flush: true }).catch(
        (cause: unknown) => {
          throw new VivimError('not-writable', undefined, { cause })
        },
      )
      // The system's text editor prints it, so the phrase never enters a page.
      if (shown.response === 2) void shell.openPath(path)
      return true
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
        buttons: [say('dialog.cancel'), say('restore.aside.agree'), say('restore.aside.merge')],
        defaultId: 0,
        cancelId: 0,
        noLink: true,
      })
      return response > 0 && (response === 1 ? 'replace' : 'merge')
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

async function chooseSheetPath(say: Words, window: BrowserWindow, backups: string | null): Promise<string | undefined> {
  for (;;) {
    const { filePath } = await dialog.showSaveDialog(window, {
      defaultPath: SHEET_NAME,
      properties: ['showOverwriteConfirmation'],
    })
    if (!filePath || !isBesideBackups(filePath, backups)) return filePath
    const { response } = await dialog.showMessageBox(window, {
      type: 'warning',
      message: say('phrase.sheet.beside'),
      buttons: [say('phrase.sheet.other'), say('phrase.sheet.anyway')],
      cancelId: 0,
      noLink: true,
    })
    if (response === 1) return filePath
  }
}
