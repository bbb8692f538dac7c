/** Asks for confirmation before closing a window with unsaved changes. */
import { type BrowserWindow, dialog } from 'electron'
import type { Words } from '../messages/index.ts'
import type { Drafts } from './drafts.ts'

export interface UnsavedChangesDeps {
  readonly words: () => Words
  readonly withheld: Drafts['withheld']
  readonly locked: () => boolean
  /** True during OS shutdown, when prompts must be skipped. */
  readonly shuttingDown: () => boolean
  /** Called when the user keeps the window open, which also cancels quitting. */
  readonly stayed: () => void
}

/** Prompts if the renderer blocks unloading, or if a locked window has drafts. */
export function guardUnsavedChanges(
  window: BrowserWindow,
  { words, withheld, locked, shuttingDown, stayed }: UnsavedChangesDeps,
): void {
  const { webContents: contents } = window
  const mayGo = (): boolean => {
    if (shuttingDown()) return true
    const say = words()
    const answer = dialog.showMessageBoxSync(window, {
      type: 'question',
      message: say('unload.title'),
      detail: say('unload.text'),
      buttons: [say('unload.stay'), say('unload.leave')],
      defaultId: 0,
      cancelId: 0,
    })
    if (answer !== 1) stayed()
    return answer === 1
  }
  let agreed = false
  window.on('close', (event) => {
    if (!withheld(contents)) return
    agreed = mayGo()
    if (!agreed) event.preventDefault()
  })
  contents.on('will-prevent-unload', (event) => {
    // Locking never prompts, or the library would stay visible. Here `preventDefault` allows the unload.
    if (agreed || locked() || mayGo()) event.preventDefault()
  })
}
