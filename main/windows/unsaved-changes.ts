/** A window goes with something unfinished in it only where a person says so. */
import { type BrowserWindow, dialog } from 'electron'
import type { Words } from '../messages/index.ts'
import type { Drafts } from './drafts.ts'

export interface UnsavedChangesDeps {
  readonly words: () => Words
  readonly withheld: Drafts['withheld']
  readonly locked: () => boolean
  /** Whether the system ends, which waits for nobody's answer. */
  readonly shuttingDown: () => boolean
  /** Told when a person stays with what is unfinished: who wanted to quit does not. */
  readonly stayed: () => void
}

/** Asks where the page objects to going, and where the app holds text for a page that is locked. */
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
    // A lock asks nobody, or the library would stay on the screen. To prevent the page's prevention is to let it go.
    if (agreed || locked() || mayGo()) event.preventDefault()
  })
}
