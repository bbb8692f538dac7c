import { expect, it } from 'vitest'
import type { FromNode } from '../../node-core/contract/desktop/desktop.ts'
import { type IdleDeps, isIdle, restartPreservesState } from './idle.ts'

/** A node without a session, as behind locked windows. */
function nodeThat({ busy }: { busy: boolean }): IdleDeps['node'] {
  const listeners = new Set<(message: FromNode) => void>()
  return {
    state: { state: 'ready' },
    on: () => () => undefined,
    onMessage(listener) {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
    post() {
      for (const listener of listeners) listener({ type: 'busy', busy })
    },
  }
}

it('treats the app as idle only when no window is open, the user is inactive and no import is running', async () => {
  const alone: IdleDeps = { node: nodeThat({ busy: false }), windowOpen: () => false, untouched: () => 3600 }
  expect(await isIdle(alone)).toBe(true)
  expect(await isIdle({ ...alone, windowOpen: () => true })).toBe(false)
  expect(await isIdle({ ...alone, untouched: () => 10 })).toBe(false)
  expect(await isIdle({ ...alone, node: nodeThat({ busy: true }) })).toBe(false)
  // A new start would undo “Lock everything”.
  expect(await isIdle({ ...alone, node: { ...alone.node, state: { state: 'stopped' } } })).toBe(false)
})

it.each([
  [{}, true],
  [{ lock: { is: 'windows', by: 'system' } }, true],
  [{ lock: { is: 'windows', by: 'idle' } }, true],
  [{ lock: { is: 'windows', by: 'person' } }, false],
  [{ lock: { is: 'closed' } }, false],
  [{ paused: true }, false],
  [{ typed: true }, false],
] as const)(
  'allows an update restart unless the user locked the app, paused sync or typed a passphrase (state %o, allowed: %s)',
  (change, expected) => {
    expect(restartPreservesState({ typed: false, paused: false, lock: { is: 'open' }, ...change })).toBe(expected)
  },
)
