/** The global quick-capture shortcut. It is off until the user chooses one. */
import { z } from 'zod'
import { accelerator, type CaptureShortcut } from '../../node-core/contract/desktop/shell-capture.ts'
import { readJsonFile, replaceFileSync } from '../small-file.ts'

const settingsSchema = z.object({ keys: accelerator.nullable() })

export interface ShortcutDeps {
  /** Path of the settings file. */
  readonly file: string
  /** `register` returns false or throws if the shortcut is unavailable. */
  readonly system: Pick<Electron.GlobalShortcut, 'register' | 'unregister'>
  /** True on Wayland, where the compositor controls global shortcuts. */
  readonly wayland: boolean
  readonly pressed: () => void
}
export interface Shortcut {
  state(): CaptureShortcut
  /** Sets or clears the shortcut. An unavailable one is still saved and retried at the next start. */
  choose(keys: string | null): CaptureShortcut
}

export function createShortcut({ file, system, wayland, pressed }: ShortcutDeps): Shortcut {
  let keys = readJsonFile(file, settingsSchema)?.keys ?? null
  let works = false
  const take = () => {
    works = false
    if (keys === null) return
    try {
      works = system.register(keys, pressed)
    } catch {
      // This platform does not support the accelerator.
    }
  }
  take()
  const state = (): CaptureShortcut => ({
    keys,
    // On Wayland, registration always succeeds, but the shortcut works globally only if the compositor allows it.
    is: keys === null ? 'off' : wayland ? 'wayland' : works ? 'on' : 'taken',
  })
  return {
    state,
    choose(next) {
      if (works && keys !== null) system.unregister(keys)
      keys = next
      take()
      replaceFileSync(file, JSON.stringify({ keys }))
      return state()
    },
  }
}
