import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { LockSettings } from '../../node-core/contract/desktop/shell-keys.ts'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { watchScreen } from './idle.ts'
import { createLocks } from './locks.ts'
import { persistLock } from './persist-lock.ts'

function stage(mayStop: () => Promise<boolean> | undefined = () => undefined) {
  const done: string[] = []
  let ended: (() => void) | undefined
  const locks = createLocks({
    mayStop,
    tellNode: (lock) => void done.push(lock),
    stopNode: () => {
      done.push('stop')
      return new Promise((resolve) => {
        ended = resolve
      })
    },
    startNode: () => void done.push('start'),
    forgetKeys: () => void done.push('forget'),
    clearWindows: () => void done.push('clear'),
  })
  return { locks, done, end: () => ended?.() }
}

it('notifies listeners only once when the windows are locked twice or unlocked twice', () => {
  const { locks, done } = stage()
  const seen: string[] = []
  const off = locks.on(({ is }) => void seen.push(is))
  locks.lockWindows()
  locks.lockWindows('idle')
  expect(locks.state).toEqual({ is: 'windows', by: 'person' })
  locks.unlock()
  locks.unlock()
  off()
  locks.lockWindows('idle')
  expect(done).toEqual(['lock', 'clear', 'unlock', 'lock', 'clear'])
  expect(seen).toEqual(['windows', 'open'])
})

it('does not lock the app when the user declines to interrupt the node’s running tasks', async () => {
  const { locks, done } = stage(async () => false)
  await locks.lockEverything()
  expect([locks.state.is, done]).toEqual(['open', []])
})

it('waits for a lock in progress (node stopped, keys erased) to finish before restarting the node when the user unlocks', async () => {
  const { locks, done, end } = stage()
  locks.lockWindows()
  const locked = locks.lockEverything()
  locks.lockWindows('system')
  expect(locks.state).toEqual({ is: 'closed' })
  locks.unlock()
  expect(done).toEqual(['lock', 'clear', 'clear', 'stop'])
  end()
  await locked
  await Promise.resolve()
  expect(done.slice(4)).toEqual(['forget', 'start'])
})

it('locks the app’s windows when the system’s screen locks, or when the user has been idle for the configured time', () => {
  const { locks } = stage()
  let settings: LockSettings = { idleMinutes: 5, withSystem: true }
  const received = new Map<string, () => void>()
  const computer = { idle: 0, state: 'active' }
  let look = () => {}
  watchScreen(
    locks,
    {
      on: (event, listener) => received.set(event, listener),
      getSystemIdleTime: () => computer.idle,
      getSystemIdleState: () => computer.state,
    },
    () => settings,
    (_, work) => {
      look = work
    },
  )
  received.get('lock-screen')?.()
  expect(locks.state).toEqual({ is: 'windows', by: 'system' })
  received.get('unlock-screen')?.()
  expect(locks.state.is).toBe('open')

  computer.idle = 299
  look()
  expect(locks.state.is).toBe('open')
  computer.idle = 300
  look()
  expect(locks.state).toEqual({ is: 'windows', by: 'idle' })
  // The system's unlocking answers for its own locking alone.
  received.get('unlock-screen')?.()
  expect(locks.state.is).toBe('windows')
  locks.unlock()

  settings = { idleMinutes: 0, withSystem: false }
  received.get('lock-screen')?.()
  look()
  computer.state = 'locked'
  look()
  expect(locks.state.is).toBe('open')

  // Where the system sends no lock events, the state is polled.
  settings = { idleMinutes: 0, withSystem: true }
  look()
  expect(locks.state).toEqual({ is: 'windows', by: 'system' })
  computer.state = 'active'
  look()
  expect(locks.state.is).toBe('open')
})

it('starts the app locked if the last run ended in a manual or idle lock, unless startup asks for a passphrase anyway', async () => {
  const folder = testFolder()
  const begin = (asked = false) => {
    const { locks } = stage()
    persistLock(locks, join(folder, 'locked'), () => asked)
    return locks
  }
  begin().lockWindows('system')
  begin(true).lockWindows('person')
  expect(begin().state.is).toBe('open')
  begin().lockWindows('idle')
  const next = begin()
  expect(next.state).toEqual({ is: 'windows', by: 'person' })
  next.unlock()
  expect(begin().state.is).toBe('open')
  void begin().lockEverything()
  expect(begin().state.is).toBe('windows')
})
