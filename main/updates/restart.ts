/** What the app is started again with after an update, left in a small file: no system's installer hands arguments on. */
import { readFileSync, rmSync } from 'node:fs'
import { z } from 'zod'
import { writeSmallFile } from '../small-file.ts'

/** Its name, in the app's own folder. */
export const restartFile = 'restart.json'

const shape = z.strictObject({ at: z.number(), args: z.array(z.string()) })

/** By this argument the installer of Windows says that it starts the app after an update. */
export const afterUpdate = '--updated'

/** So long an installation takes at most, in milliseconds: a later start is a person's own. */
const maxAgeMs = 10 * 60_000

/** Leaves arguments for the next start; `now` in milliseconds since 1970. */
export const saveRestartArguments = (path: string, args: readonly string[], now: number): void =>
  void writeSmallFile(path, JSON.stringify({ at: now, args }))

export interface LaunchInfo {
  readonly platform: NodeJS.Platform
  /** What the app was started with. */
  readonly args: readonly string[]
  /** Milliseconds since 1970. */
  readonly now: number
}

/** What was left for this start, once; nothing where a person started the app. */
export function takeRestartArguments(path: string, { platform, args: own, now }: LaunchInfo): string[] {
  // A Mac starts the app in the same way for both.
  if (platform !== 'darwin' && !own.includes(afterUpdate)) return []
  try {
    const { at, args } = shape.parse(JSON.parse(readFileSync(path, 'utf8')))
    rmSync(path)
    return at <= now && now - at < maxAgeMs ? args : []
  } catch {
    // This start follows no update.
    return []
  }
}
