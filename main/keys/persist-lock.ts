/**
 * Persists the window lock on systems with OS authentication, so that relaunching the app cannot bypass it. A lock caused by
 * the screen lock is not persisted.
 */
import { existsSync, rmSync } from 'node:fs'
import { writeSmallFile } from '../small-file.ts'
import type { Locks } from './locks.ts'

/** @param asked whether the next start asks for a passphrase anyway */
export function persistLock(locks: Locks, path: string, asked: () => boolean): void {
  if (existsSync(path)) locks.lockWindows()
  locks.on((state) => {
    if (state.is === 'open') rmSync(path, { force: true })
    else if (!asked() && !(state.is === 'windows' && state.by === 'system')) writeSmallFile(path, '')
  })
}
