/** Saves a window's content as a PDF. The renderer prepares the print layout first. */
import { rm, writeFile } from 'node:fs/promises'
import { BrowserWindow, dialog } from 'electron'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { Words } from '../messages/index.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { renameSync } from '../small-file.ts'
import { fileNameOf } from './file-name.ts'

export function createPrinting({
  words,
}: {
  words: () => Words
}): Pick<ShellHandlers<{ sender: Electron.WebContents }>, 'page.pdf'> {
  return {
    'page.pdf': async ({ name }, { sender }) => {
      const window = BrowserWindow.fromWebContents(sender)
      if (!window) throw new VivimError('forbidden')
      // Locking reloads the window and discards the print layout.
      let gone = false
      const left = () => {
        gone = true
      }
      sender.once('did-navigate', left)
      const { canceled, filePath } = await dialog.showSaveDialog(window, {
        title: words()('pdf.title'),
        defaultPath: `${fileNameOf(name)}.pdf`,
        filters: [{ name: 'PDF', extensions: ['pdf'] }],
      })
      sender.off('did-navigate', left)
      if (gone || canceled || filePath === '') return { saved: false }
      await put(filePath, await sender.printToPDF({ printBackground: true, preferCSSPageSize: true }))
      return { saved: true }
    },
  }
}

/** Writes the file atomically. */
async function put(path: string, bytes: Uint8Array): Promise<void> {
  const beside = `${path}.part`
  try {
    await writeFile(beside, bytes)
    renameSync(beside, path)
  } catch (cause) {
    await rm(beside, { force: true }).catch(() => undefined)
    const full = cause instanceof Error && 'code' in cause && cause.code === 'ENOSPC'
    throw new VivimError(full ? 'storage-full' : 'not-writable', undefined, { cause })
  }
}
