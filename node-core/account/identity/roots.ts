/** Derives the original and successor root keys from a recovery phrase (docs/reference/protocol.md, Identity and keys). */
import type { KeyObject } from 'node:crypto'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Succession } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf, privateKeyOf, publicBytesOf } from '../../crypto/ed25519.ts'
import { signSuccession } from '../../crypto/grants.ts'
import { deriveSeed, parsePhrase, seedOf } from '../../crypto/phrase.ts'
import { digestOf } from '../../log/encoding/cid.ts'

export interface RootKey {
  did: Did
  key: KeyObject
  /** The value stored in the keychain. */
  seed: Uint8Array
}
/** A root as the log knows it: its DID, and the hash of the key that may replace it. */
export interface KnownRoot {
  readonly did: Did
  readonly commits: Uint8Array
}
/** The keys of one account's phrase. */
export interface PhraseKeys {
  /** The `n`-th root: 0 is the account's DID. */
  root(n: number): RootKey
  /** The key that may replace the `n`-th root. */
  successor(n: number): KeyObject
}

/** Errors: `phrase-invalid`, or `phrase-mismatch` if the phrase belongs to another account. */
export function phraseKeys(text: string, account: Did): PhraseKeys {
  const seed = seedOf(parsePhrase(text))
  const keys: PhraseKeys = {
    root(n) {
      const own = deriveSeed(seed, 'root', n)
      const key = privateKeyOf(own)
      return { did: didOf(key), key, seed: own }
    },
    successor: (n) => privateKeyOf(deriveSeed(seed, 'successor', n)),
  }
  if (keys.root(0).did !== account) throw new VivimError('phrase-mismatch')
  return keys
}

/** Whether the recovery phrase belongs to the account. Error: `phrase-invalid`. */
export function phraseMatchesAccount(text: string, account: Did): boolean {
  try {
    phraseKeys(text, account)
    return true
  } catch (error) {
    if (isVivimError(error, 'phrase-mismatch')) return false
    throw error
  }
}

/** The hash by which a root commits to its successor key. */
export const commitmentTo = (successor: KeyObject): Uint8Array => digestOf(publicBytesOf(successor))

/** The current root key. Throws `phrase-mismatch` if it was not derived from this phrase. */
export function currentRootKey(keys: PhraseKeys, known: readonly KnownRoot[]): RootKey {
  const root = keys.root(known.length - 1)
  if (root.did !== known.at(-1)?.did)
    throw new VivimError('phrase-mismatch', 'The account’s current root key was not derived from this recovery phrase.')
  return root
}

/**
 * Signs a rotation from the current root to the phrase's next one. The old root's chain ends at `last`, and `devices` stay
 * authorized. Throws `phrase-mismatch` if the old root committed to a different successor.
 */
export function createSuccession(
  keys: PhraseKeys,
  known: readonly KnownRoot[],
  { account, last, devices }: { account: Did; last: { seq: number; id: Uint8Array }; devices: readonly Did[] },
): { statement: Succession; root: RootKey } {
  const ends = known.at(-1)
  const successor = keys.successor(known.length - 1)
  if (!ends || Buffer.compare(ends.commits, commitmentTo(successor)) !== 0)
    throw new VivimError('phrase-mismatch', 'The account’s successor key was not derived from this recovery phrase.')
  const root = keys.root(known.length)
  const statement = signSuccession(
    {
      account,
      replaces: ends.did,
      seq: last.seq,
      id: last.id,
      root: root.did,
      successor: publicBytesOf(successor),
      next: commitmentTo(keys.successor(known.length)),
      devices: [...devices],
    },
    successor,
  )
  return { statement, root }
}
