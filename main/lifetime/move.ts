/** Offers to move a Mac app that runs from its disk image, or from a download, into Applications. */
import { app, dialog } from 'electron'
import type { Words } from '../messages/index.ts'

/** Returns true if the app was moved. Electron then quits it, and starts the moved one. */
export async function offerMove(say: Words): Promise<boolean> {
  const { response } = await dialog.showMessageBox({
    type: 'question',
    message: say('move.title'),
    detail: say('move.text'),
    buttons: [say('move.yes'), say('move.no')],
    defaultId: 0,
    cancelId: 1,
  })
  try {
    return response === 0 && app.moveToApplicationsFolder()
  } catch (error) {
    dialog.showErrorBox(say('move.failed'), error instanceof Error ? error.message : String(error))
    return false
  }
}
