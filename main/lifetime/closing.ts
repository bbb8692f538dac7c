/** What becomes of the app when its last window was closed, and what is asked before it quits. */
import type { ComputerChoices } from '../../node-core/contract/computer.ts'

export interface LastWindowContext {
  readonly platform: NodeJS.Platform
  /** Whether there is a tray that shows the app's picture. */
  readonly tray: boolean
  /** Whether the app was in sight by more than the small window for quick capture, which comes and goes over one that is not. */
  readonly ordinary: boolean
  readonly whenClosed: ComputerChoices['whenClosed']
}

/** `ask`: the app would be out of sight, and nobody said yet whether that is wanted. */
export function afterLastWindow({ platform, tray, ordinary, whenClosed }: LastWindowContext): 'stay' | 'quit' | 'ask' {
  if (!ordinary) return 'stay'
  if (whenClosed !== 'auto') return whenClosed
  // On a Mac an app without windows is what people know; it stands in the dock.
  return tray || platform === 'darwin' ? 'stay' : 'ask'
}

/** As much of Electron's app as is needed here. */
export interface QuittableApp {
  on(event: 'before-quit', listener: (event: { preventDefault(): void }) => void): unknown
  quit(): void
}

/**
 * Has the person decide before the app quits where that would lose something.
 * @param mayStop their answer, or undefined where there is nothing to ask
 * @param stayed told where they would rather not quit
 */
export function askBeforeQuit(
  app: QuittableApp,
  { mayStop, stayed }: { mayStop: () => Promise<boolean> | undefined; stayed: () => void },
): void {
  let agreed = false
  app.on('before-quit', (event) => {
    const answer = agreed ? undefined : mayStop()
    agreed = false
    if (!answer) return
    event.preventDefault()
    void answer.then((yes) => {
      agreed = yes
      if (yes) app.quit()
      else stayed()
    })
  })
}
