/** Reads and writes the app's state files. */
import { readFileSync, renameSync as renameOnce, writeFileSync } from 'node:fs'
import { attempt } from '../node-core/contract/attempt.ts'

/** Returns undefined if the file is missing, as on the first run, or if it is damaged. */
export const readJsonFile = <T>(path: string, schema: { parse(value: unknown): T }): T | undefined =>
  attempt(() => schema.parse(JSON.parse(readFileSync(path, 'utf8'))))

/** Replaces a file atomically, with mode 0600. */
export function replaceFileSync(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600 })
  renameSync(`${path}.new`, path)
}

/** Like `replaceFileSync`, but returns false on failure, so use it only for non-critical state. */
export function writeSmallFile(path: string, text: string): boolean {
  try {
    replaceFileSync(path, text)
    return true
  } catch {
    return false
  }
}

/** Short, because waiting blocks the main process. */
const RETRY_DELAYS_MS = [10, 30, 100, 300]

/** Renames with retries. Windows refuses to rename a file while a virus scanner or indexer has it open. */
export function renameSync(from: string, to: string, { platform = process.platform, attempt = renameOnce } = {}): void {
  for (const delay of platform === 'win32' ? RETRY_DELAYS_MS : []) {
    try {
      attempt(from, to)
      return
    } catch (error) {
      if (!['EPERM', 'EACCES', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delay)
    }
  }
  attempt(from, to)
}
