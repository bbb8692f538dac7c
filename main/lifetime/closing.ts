/** Behaviour after the last window closes, and confirmation before quitting. */
import type { ComputerChoices } from '../../node-core/contract/desktop/computer.ts'

export interface LastWindowContext {
  readonly platform: NodeJS.Platform
  /** Whether a system tray is available. */
  readonly tray: boolean
  /** False if the only window shown was quick capture, over an app running in the background. */
  readonly ordinary: boolean
  readonly whenClosed: ComputerChoices['whenClosed']
}

/** Returns `ask` if the app would keep running invisibly and the user has set no preference. */
export function afterLastWindow({ platform, tray, ordinary, whenClosed }: LastWindowContext): 'stay' | 'quit' | 'ask' {
  if (!ordinary) return 'stay'
  if (whenClosed !== 'auto') return whenClosed
  // On macOS, apps normally stay in the Dock without windows.
  return tray || platform === 'darwin' ? 'stay' : 'ask'
}

/** The subset of Electron's `app` used here. */
export interface QuittableApp {
  on(event: 'before-quit', listener: (event: { preventDefault(): void }) => void): unknown
  quit(): void
}

/**
 * Asks for confirmation if quitting would lose work.
 * @param mayStop returns the user's decision, or undefined if none is needed
 * @param stayed called if the user cancels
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
