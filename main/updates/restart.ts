/** Passes arguments across an update restart in a file, because installers do not forward them. */
import { readFileSync, rmSync } from 'node:fs'
import { z } from 'zod'
import { writeSmallFile } from '../small-file.ts'

/** File name in the user data folder. */
export const restartFile = 'restart.json'

const shape = z.strictObject({ at: z.number(), args: z.array(z.string()) })

/** The flag that the Windows installer passes when it relaunches the app. */
export const afterUpdate = '--updated'

/** Saved arguments expire after this many milliseconds. A later launch is treated as manual. */
const maxAgeMs = 10 * 60_000

/** Saves arguments for the next launch. `now` is in epoch milliseconds. */
export const saveRestartArguments = (path: string, args: readonly string[], now: number): void =>
  void writeSmallFile(path, JSON.stringify({ at: now, args }))

export interface LaunchInfo {
  readonly platform: NodeJS.Platform
  /** This launch's arguments. */
  readonly args: readonly string[]
  /** Milliseconds since 1970. */
  readonly now: number
}

/** Reads and deletes the saved arguments. Returns none for a manual launch. */
export function takeRestartArguments(path: string, { platform, args: own, now }: LaunchInfo): string[] {
  // On macOS, an update restart looks the same as a manual launch.
  if (platform !== 'darwin' && !own.includes(afterUpdate)) return []
  try {
    const { at, args } = shape.parse(JSON.parse(readFileSync(path, 'utf8')))
    rmSync(path)
    return at <= now && now - at < maxAgeMs ? args : []
  } catch {
    // No arguments were saved.
    return []
  }
}
