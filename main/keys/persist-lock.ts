/**
 * Windows that were locked are locked at the next start too, where the system has a question of its own: else who quits the app
 * and starts it again is let in unasked. What the system's screen locked is opened by that, and is not kept.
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
