/** The identity feature's interface for other features. */

export { signRecord } from './account-record.ts'
export { type AccountDeps, confirmPhrase, createAccount, type DeviceInfo, keepRoot, phraseOf, rootKeyOf } from './accounts.ts'
export { decodeBundle, entryOf } from './bundle.ts'
export { type FreshKeys, freshKeys } from './join-account.ts'
export type { OpenAccount } from './keyring.ts'
export { countRevoked } from './re-sign.ts'
export type { LetIn } from './renew-device.ts'
export { phraseKeys, presentRoot, successionBy } from './roots.ts'
