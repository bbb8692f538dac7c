/** Persists the app settings specific to this computer. */
import { z } from 'zod'
import { computerChoices } from '../../node-core/contract/desktop/computer.ts'
import { readJsonFile, writeSmallFile } from '../small-file.ts'

const { whenClosed, trayTitles, anyNetwork, meteredHere, stayAwake } = computerChoices.shape
/** Each field has its own fallback, so one invalid value does not reset the others. */
const shape = z.object({
  whenClosed: whenClosed.catch('auto'),
  trayTitles: trayTitles.catch(true),
  anyNetwork: anyNetwork.catch(false),
  meteredHere: meteredHere.catch(false),
  stayAwake: stayAwake.catch(false),
  /** Whether the “still running in the tray” notification has been shown. */
  toldOfTray: z.boolean().catch(false),
})
export type StoredSettings = z.output<typeof shape>

export interface ComputerSettingsStore {
  readonly now: StoredSettings
  /** Applies the changes and returns whether they were also saved. */
  change(next: Partial<StoredSettings>): boolean
  /** Calls `listener` after each change. */
  on(listener: () => void): void
}

/** @param path the settings file; defaults apply if it is unreadable */
export function createComputerSettings(path: string): ComputerSettingsStore {
  const listeners: (() => void)[] = []
  let now = readJsonFile(path, shape) ?? shape.parse({})
  return {
    get now() {
      return now
    },
    change(next) {
      now = { ...now, ...next }
      const written = writeSmallFile(path, JSON.stringify(now))
      for (const listener of listeners) listener()
      return written
    },
    on: (listener) => void listeners.push(listener),
  }
}
