/** Classifies OS keychain errors by their message. */

import { VivimError } from '../../contract/errors.ts'

/**
 * `none`: no keychain is installed. `module`, `runtime`: our native module did not load, on Windows for `runtime`. `locked`: it
 * was not unlocked. `silent`: a timeout or unrecognized error.
 */
export type KeychainFailure = 'none' | 'module' | 'runtime' | 'locked' | 'silent'

export const describeLoadFailure = (platform: NodeJS.Platform): string =>
  platform === 'win32'
    ? 'The Windows keychain module could not be loaded. Install the Microsoft Visual C++ Redistributable (x64), or reinstall VIVIM.'
    : 'The native keychain module is missing for this processor. Reinstall VIVIM, or keep the keys in a passphrase file.'

const signs: readonly (readonly [RegExp, KeychainFailure])[] = [
  [/Visual C\+\+ Redistributable/, 'runtime'],
  [/missing for this processor/, 'module'],
  [/no session bus|not provided by any|ServiceUnknown|NameHasNoOwner/, 'none'],
  // GNOME and KDE messages, then macOS messages for a disallowed or cancelled prompt.
  [/dismissed|is locked|interaction is not allowed|user canceled|user name or passphrase/i, 'locked'],
]

/** @param error the keychain error, including its cause chain */
export function classifyKeychainError(error: unknown): KeychainFailure {
  for (let at: unknown = error; at instanceof Error; at = at.cause) {
    // Match only the detail, because the generic title mentions every kind of failure.
    const message = at instanceof VivimError ? (at.detail ?? '') : at.message
    const found = signs.find(([sign]) => sign.test(message))
    if (found) return found[1]
  }
  return 'silent'
}
