/**
 * The 24-word recovery phrase and its derived seeds (docs/reference/protocol.md, Identity and keys): phrase → BIP-39 seed (no passphrase) →
 * HKDF-SHA256 (empty salt). The derivation must never change; `contract/vectors/keys.json` pins it.
 */
import { hkdfSync, pbkdf2Sync } from 'node:crypto'
import { entropyToMnemonic, validateMnemonic } from '@scure/bip39'
import { wordlist } from '@scure/bip39/wordlists/english.js'
import { VivimError } from '../contract/errors.ts'
import type { RandomBytes } from '../ports/clock.ts'

/** `root` is the DID, `successor` the key that may succeed it, `recovery` the X25519 key that data keys are wrapped for. */
export type SeedPurpose = 'root' | 'successor' | 'recovery'

/** A new phrase: 24 lower-case English words (256 bits), separated by single spaces. */
export const newPhrase = (random: RandomBytes): string => entropyToMnemonic(random(32), wordlist)

/**
 * Normalizes a typed or pasted phrase, ignoring case, whitespace and numbering. Error: `phrase-invalid`, which may give a
 * word's position but never the words.
 */
export function parsePhrase(text: string): string {
  const words =
    text
      .normalize('NFKD')
      .toLowerCase()
      .match(/[a-z]+/g) ?? []
  if (words.length !== 24) throw new VivimError('phrase-invalid', `It has ${words.length} words instead of 24.`)
  const unknown = words.findIndex((word) => !wordlist.includes(word))
  if (unknown >= 0) throw new VivimError('phrase-invalid', `Word ${unknown + 1} is not in the list of words.`)
  const phrase = words.join(' ')
  if (!validateMnemonic(phrase, wordlist)) {
    throw new VivimError('phrase-invalid', 'The checksum does not match: a word is wrong or out of order.')
  }
  return phrase
}

/** The 64-byte BIP-39 seed of a phrase that {@link parsePhrase} or {@link newPhrase} gave. Native PBKDF2 is much faster than the library’s. */
export const seedOf = (phrase: string): Uint8Array => new Uint8Array(pbkdf2Sync(phrase, 'mnemonic', 2048, 64, 'sha512'))

/** The `n`-th 32-byte seed of a purpose: HKDF-SHA256 with `info = "vivim/v1/<purpose>/<n>"`. */
export const deriveSeed = (seed: Uint8Array, purpose: SeedPurpose, n = 0): Uint8Array =>
  new Uint8Array(hkdfSync('sha256', seed, new Uint8Array(0), `vivim/v1/${purpose}/${n}`, 32))
