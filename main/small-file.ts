/** Writes the app's state files. */
import { renameSync, writeFileSync } from 'node:fs'

/** Writes a file atomically. Returns false on failure instead of throwing, so use it only for non-critical state. */
export function writeSmallFile(path: string, text: string): boolean {
  try {
    writeFileSync(`${path}.new`, text, { mode: 0o600 })
    renameSync(`${path}.new`, path)
    return true
  } catch {
    return false
  }
}
