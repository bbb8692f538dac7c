/** Fingerprints and pairing codes, shared by both sides of a pairing. */
import { sha256 } from '@noble/hashes/sha2.js'

const number = 10n ** 12n

/**
 * A twelve-digit fingerprint of a device's DID and X25519 key (base64url), shown on both screens. Forging a match takes
 * about 10^12 keys.
 */
export function fingerprintOf(device: string, encryption: string): string {
  const digest = sha256(new TextEncoder().encode(`vivim/v1/fingerprint\0${device}\0${encryption}`))
  const digits = (new DataView(digest.buffer, digest.byteOffset).getBigUint64(0) % number).toString().padStart(12, '0')
  return digits.replaceAll(/(\d{4})(?!$)/g, '$1 ')
}

/** Only nodes, which pair further devices, can be granted every capability. */
export const canHaveFullAccess = (kind: string): boolean => kind === 'desktop' || kind === 'server'

/** A code: eight characters of base32, 40 bits. */
export const pairingCode = /^[a-z2-7]{8}$/
/** Formats a code as “ABCD-EFGH”. */
export const showCode = (code: string): string => `${code.slice(0, 4)}-${code.slice(4)}`.toUpperCase()
/** Normalizes a typed code, or returns undefined if it is invalid. Reads 0, 1 and 8, which base32 lacks, as o, i and b. */
export function readCode(typed: string): string | undefined {
  const code = typed
    .toLowerCase()
    .replaceAll(/[\s\p{Pd}]/gu, '')
    .replaceAll('0', 'o')
    .replaceAll('1', 'i')
    .replaceAll('8', 'b')
  return pairingCode.test(code) ? code : undefined
}

/** The start of a link that adds a computer by mail. */
export const COMPUTER_LINK = 'vivim://pair/'
export const isComputerLink = (text: string): boolean => text.includes(COMPUTER_LINK)

/** Whether an approved device has shown that pairing worked. A computer writes its first event once it has copied the account. */
export const hasFinishedPairing = ({
  kind,
  state,
  lastSeen,
}: {
  kind: string
  state: string
  lastSeen: number | null
}): boolean => (canHaveFullAccess(kind) ? state === 'active' : lastSeen !== null)
