/** Locks the windows automatically on screen lock or after inactivity. */
import type { LockSettings } from '../../node-core/contract/desktop/shell-keys.ts'
import type { Locks } from './locks.ts'

/** The subset of Electron's `powerMonitor` used here. */
export interface ScreenWatch {
  on(event: 'lock-screen' | 'unlock-screen', listener: () => void): unknown
  /** Seconds since the last keyboard or mouse input. */
  getSystemIdleTime(): number
  /** Returns `locked` if the screen is locked. Linux has no event for this, and some desktops never report it. */
  getSystemIdleState(seconds: number): string
}

/** Poll interval in milliseconds. */
const pollIntervalMs = 15_000

/**
 * Watches until the app exits. Unlocking the screen releases a lock that the screen lock caused.
 * @param repeat calls `work` at the given interval
 */
export function watchScreen(
  locks: Locks,
  screen: ScreenWatch,
  settings: () => LockSettings,
  repeat: (milliseconds: number, work: () => void) => void,
): void {
  screen.on('lock-screen', () => {
    if (settings().withSystem) locks.lockWindows('system')
  })
  screen.on('unlock-screen', () => {
    if (locks.state.is === 'windows' && locks.state.by === 'system') locks.unlock()
  })
  let seenLocked = false
  repeat(pollIntervalMs, () => {
    const { idleMinutes, withSystem } = settings()
    const isLocked = withSystem && screen.getSystemIdleState(60) === 'locked'
    if (isLocked && !seenLocked) locks.lockWindows('system')
    if (!isLocked && seenLocked && locks.state.is === 'windows' && locks.state.by === 'system') locks.unlock()
    seenLocked = isLocked
    if (idleMinutes > 0 && screen.getSystemIdleTime() >= idleMinutes * 60) locks.lockWindows('idle')
  })
}
