/** Pure functions that derive the key and lock state shown in the UI. */

import type { KeychainProblem, KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import type { VivimError } from '../../node-core/contract/errors.ts'
import type { NodeState } from '../node/node-state.ts'

/** The cause of the window lock. */
export type LockedBy = Extract<KeysState, { is: 'locked' }>['by']
/** The method needed to unlock the windows. */
export type UnlockMethod = Extract<KeysState, { is: 'locked' }>['how']

export interface KeysFacts {
  readonly lock: { readonly is: 'open' | 'closed' } | { readonly is: 'windows'; readonly by: LockedBy }
  readonly how: UnlockMethod
  readonly node: NodeState
  readonly trouble: KeychainProblem
  /** Whether this start is recovering keys from the phrase. */
  readonly recovering: boolean
  /** The state of the current restore, if any. */
  readonly restore: RestoreState | undefined
}
/** `failed` keeps the current library's error on screen while the recovery phrase is checked. */
export type RestoreState = Extract<KeysState, { is: 'restoring' | 'restored' | 'not-restored' | 'failed' }>

/** Computes the state shown by all windows. */
export function stateOf({ lock, how, node, trouble, recovering, restore }: KeysFacts): KeysState {
  if (lock.is === 'closed') return { is: 'closed' }
  // A restore failure takes priority, since the current library may also fail to open.
  if (lock.is === 'open' && restore?.is === 'not-restored') return restore
  if (node.state === 'failed') return failedState(node.error, trouble, recovering)
  if (lock.is === 'windows') return { is: 'locked', by: lock.by, how }
  if (restore) return restore
  // The UI reports repeated node crashes separately.
  return node.state === 'ready' || node.state === 'given-up' ? { is: 'open' } : { is: 'opening' }
}

function failedState({ code, message }: VivimError, trouble: KeychainProblem, recovering: boolean): KeysState {
  if (recovering && code.startsWith('phrase-')) return { is: 'refused', code }
  switch (code) {
    case 'passphrase-needed':
      return { is: 'passphrase', wrong: false }
    case 'keychain-wrong-passphrase':
      return { is: 'passphrase', wrong: true }
    case 'keychain-absent':
      return { is: 'choose', trouble }
    case 'keychain-unavailable':
      return { is: 'keychain', trouble }
    case 'keys-missing':
      return { is: 'missing' }
    default:
      return { is: 'failed', code, text: message }
  }
}

/**
 * Maps a keychain problem to its UI category.
 * @param found the problem reported by the keychain adapter
 * @param backend Electron's `safeStorage` backend, which reveals KWallet running without a Secret Service
 */
export const classifyKeychainProblem = (found: Exclude<KeychainProblem, 'wallet'>, backend: string): KeychainProblem =>
  found === 'none' && backend.startsWith('kwallet') ? 'wallet' : found
