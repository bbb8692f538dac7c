/** Signs and verifies device grants and root successions. */
import type { KeyObject } from 'node:crypto'
import { encode } from '@ipld/dag-cbor'
import type { Grant, Succession } from '../contract/events.ts'
import { type Did, didPattern } from '../contract/ids.ts'
import { didOf } from './ed25519.ts'
import { signFor, verifyFor } from './signing.ts'

/**
 * Times for a grant that is valid immediately. `notBefore` is 0, because a clock that is ahead would lock the device out
 * once corrected.
 */
export const validImmediately = (now: number): Pick<Grant, 'notBefore' | 'given'> => ({ notBefore: 0, given: now })

/** Completes a grant with its issuer's signature (purpose `grant`, over the DAG-CBOR of the other fields). */
export const signGrant = (grant: Omit<Grant, 'sig'>, issuer: KeyObject): Grant => ({
  ...grant,
  sig: signFor('grant', encode(grant), issuer),
})

/** Verifies the issuer's signature. The log checks whether the issuer may grant. */
export function verifyGrant({ sig, ...grant }: Grant): boolean {
  return didPattern.test(grant.issuer) && verifyFor('grant', encode(grant), sig, grant.issuer as Did)
}

/** Completes a succession with the signature of the successor (purpose `succession`, over the DAG-CBOR of the other fields). */
export const signSuccession = (succession: Omit<Succession, 'sig'>, successor: KeyObject): Succession => ({
  ...succession,
  sig: signFor('succession', encode(succession), successor),
})

/** Verifies the successor's signature. The log checks whether the root committed to that key. */
export const verifySuccession = ({ sig, ...succession }: Succession): boolean =>
  verifyFor('succession', encode(succession), sig, didOf(succession.successor))
