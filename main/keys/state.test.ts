import { expect, it } from 'vitest'
import { classifyKeychainError } from '../../node-core/adapters/keychain-os/classify-error.ts'
import { type ErrorCode, VivimError } from '../../node-core/contract/errors.ts'
import { classifyKeychainProblem, type KeysFacts, stateOf } from './state.ts'

const facts: KeysFacts = {
  lock: { is: 'open' },
  how: 'click',
  node: { state: 'ready' },
  trouble: 'none',
  recovering: false,
  restore: undefined,
}
const failed = (code: ErrorCode): KeysFacts['node'] => ({ state: 'failed', error: new VivimError(code), again: false })

it('returns the app state “open” when the node process is ready, and “opening” while it starts', () => {
  expect(stateOf(facts)).toEqual({ is: 'open' })
  expect(stateOf({ ...facts, node: { state: 'starting' } })).toEqual({ is: 'opening' })
})

it('returns the app state “locked” when only the windows are locked, and “closed” when locking also stopped the node', () => {
  expect(stateOf({ ...facts, lock: { is: 'windows', by: 'idle' }, how: 'touch' })).toEqual({
    is: 'locked',
    by: 'idle',
    how: 'touch',
  })
  expect(stateOf({ ...facts, lock: { is: 'closed' }, node: { state: 'stopped' } })).toEqual({ is: 'closed' })
})

it('returns the app state “restoring” during a backup restore, unless the app is locked or the node has failed', () => {
  const restore = { is: 'restoring', done: 1, total: 2 } as const
  expect(stateOf({ ...facts, restore })).toEqual(restore)
  expect(stateOf({ ...facts, restore, node: { state: 'starting' } })).toEqual(restore)
  expect(stateOf({ ...facts, restore, lock: { is: 'windows', by: 'idle' } })).toMatchObject({ is: 'locked' })
  expect(stateOf({ ...facts, restore, node: failed('store-too-new') })).toMatchObject({ is: 'failed' })
})

it('maps each node start error (no keychain, locked keychain, lost keys, wrong passphrase) to its own app state', () => {
  expect(stateOf({ ...facts, node: failed('keychain-absent') })).toEqual({ is: 'choose', trouble: 'none' })
  expect(stateOf({ ...facts, trouble: 'locked', node: failed('keychain-unavailable') })).toEqual({
    is: 'keychain',
    trouble: 'locked',
  })
  expect(stateOf({ ...facts, node: failed('keys-missing') })).toEqual({ is: 'missing' })
  expect(stateOf({ ...facts, node: failed('passphrase-needed') })).toEqual({ is: 'passphrase', wrong: false })
  expect(stateOf({ ...facts, node: failed('keychain-wrong-passphrase') })).toEqual({ is: 'passphrase', wrong: true })
  expect(stateOf({ ...facts, node: failed('phrase-mismatch'), recovering: true })).toMatchObject({ is: 'refused' })
  expect(stateOf({ ...facts, node: failed('store-too-new') })).toMatchObject({ is: 'failed', code: 'store-too-new' })
})

it('classifies a keychain error as “none” (no keychain), “locked” or “silent” (no response) from the error’s message', () => {
  const because = (message: string) =>
    classifyKeychainError(new VivimError('keychain-unavailable', undefined, { cause: new Error(message) }))
  expect(because('Platform failure: DBus error: The name org.freedesktop.secrets was not provided by any .service files')).toBe(
    'none',
  )
  expect(because('Couldn’t access platform storage: Secret Service: unlock prompt was dismissed')).toBe('locked')
  expect(because('something else')).toBe('silent')
  expect(classifyKeychainError(new VivimError('keychain-unavailable', 'There is no session bus to reach it by.'))).toBe('none')
  expect(classifyKeychainProblem('none', 'kwallet6')).toBe('wallet')
  expect(classifyKeychainProblem('locked', 'kwallet6')).toBe('locked')
  expect(classifyKeychainProblem('none', 'basic_text')).toBe('none')
})
