import { hash } from 'node:crypto'
import type { Did } from '../../contract/ids.ts'

/** 30 digits for one account. The DID is the account's public key, so they never change. */
function fingerprint(account: Did): string {
  const digest = hash('sha512', `vivim/v1/safety-number\0${account}`, 'buffer')
  return Array.from({ length: 6 }, (_, n) => String(digest.readUIntBE(n * 5, 5) % 100_000).padStart(5, '0')).join(' ')
}

/** Twelve groups of five digits. Each half depends on one account, so matching it takes a preimage rather than a collision. */
export const safetyNumber = (a: Did, b: Did): string => [fingerprint(a), fingerprint(b)].sort().join(' ')
