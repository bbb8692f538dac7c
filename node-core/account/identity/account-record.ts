/** Signs and verifies account records. Pure. */
import type { KeyObject } from 'node:crypto'
import { decode, encode } from '@ipld/dag-cbor'
import { type AccountRecord, accountRecordSchema, RECORD_BYTES } from '../../contract/account-record.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Capability, eventTypes, type Grant } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { verifyGrant, verifySuccession } from '../../crypto/grants.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import { type Authority, cutoffForGrant, newAuthority, recordAuthorityEvent } from '../../log/authority.ts'
import { isWithinGrant } from '../../log/chain.ts'
import { decodeChunk } from '../../log/encoding/chunk.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { limits, parseEnvelope, verifyEnvelope } from '../../log/encoding/envelope.ts'

/** Signs a record and returns the bytes to publish. */
export const signRecord = (record: Omit<AccountRecord, 'sig'>, device: KeyObject): Uint8Array =>
  encode({ ...record, sig: signFor('account-record', encode(record), device) })

/**
 * Parses and verifies an untrusted record for `account` at time `now`.
 * Errors: `record-invalid` (malformed, wrong account or unauthorized signer), `record-expired`.
 */
export function verifyRecord(bytes: Uint8Array, account: Did, now: number): AccountRecord {
  const { sig, ...unsigned } = parse(bytes)
  if (unsigned.account !== account) throw new VivimError('record-invalid', 'The record belongs to another account.')
  if (!verifyFor('account-record', encode(unsigned), sig, unsigned.device as Did))
    throw new VivimError('record-invalid', 'The signature is invalid.')
  if (!chainPermits(unsigned, authorityOf(unsigned), 'publish') || !unsigned.grants.every((grant) => isValidAt(grant, now)))
    throw new VivimError('record-invalid', 'The signer is not authorized to publish.')
  if (unsigned.expires <= now) throw new VivimError('record-expired')
  // A far-future sequence would outrank every later record.
  if (unsigned.sequence > now + limits.clockAheadMs) throw new VivimError('record-invalid', 'The record is dated in the future.')
  return { ...unsigned, sig }
}

/**
 * Picks the winner of two valid records for one account. More root rotations win, since a thief holds only the old root.
 * Ties go to the higher sequence, then the lower hash.
 */
export function newerRecord(a: Uint8Array, b: Uint8Array): Uint8Array {
  const [one, other] = [parse(a), parse(b)]
  const roots = (one.roots?.successions.length ?? 0) - (other.roots?.successions.length ?? 0)
  const order = roots || one.sequence - other.sequence || Buffer.compare(digestOf(b), digestOf(a))
  return order >= 0 ? a : b
}

function parse(bytes: Uint8Array): AccountRecord {
  try {
    if (bytes.length > RECORD_BYTES) throw new RangeError('too large')
    const record = accountRecordSchema.parse(decode(bytes))
    // Require canonical encoding, or anyone could change the record's hash.
    if (Buffer.compare(encode(record), bytes) !== 0) throw new TypeError('not canonical')
    return record
  } catch (cause) {
    throw new VivimError('record-invalid', 'The record is malformed.', { cause })
  }
}

type Chain = Pick<AccountRecord, 'account' | 'device' | 'grants' | 'roots'>

/** The account's roots, as far as the record proves them. Error: `record-invalid`. */
export function authorityOf({ account, roots }: Chain): Authority {
  const authority = newAuthority(account as Did)
  if (!roots) return authority
  try {
    const genesis = parseEnvelope(roots.envelope)
    const { device, owner, type, chunks, seq } = genesis.envelope
    const [digest] = chunks
    const right =
      device === account && owner === account && type === 'account.created' && seq === 1 && verifyEnvelope(genesis) && digest
    if (!right || Buffer.compare(digest, digestOf(roots.chunk)) !== 0) throw new TypeError('no genesis')
    recordAuthorityEvent(authority, genesis, eventTypes['account.created'].parse(decodeChunk(roots.chunk)))
  } catch (cause) {
    throw new VivimError('record-invalid', 'The genesis event is invalid.', { cause })
  }
  for (const succession of roots.successions) {
    if (succession.account !== account || !verifySuccession(succession))
      throw new VivimError('record-invalid', 'A root key rotation is invalid.')
    authority.successions.push(succession)
  }
  return authority
}

/** Whether the grants form a valid chain from the signer to a root, none exceeding its issuer's rights. Ignores the time. */
export function chainPermits({ account, device, grants }: Chain, authority: Authority, capability: Capability): boolean {
  const top = grants.at(-1)
  if (!top || grants[0]?.device !== device || cutoffForGrant(authority, top) !== undefined) return false
  return grants.every((grant, at) => {
    const above = grants[at + 1]
    const led = above
      ? above.device === grant.issuer && above.capabilities.includes('grant') && isWithinGrant(grant, above)
      : true
    return led && grant.account === account && verifyGrant(grant) && (at > 0 || grant.capabilities.includes(capability))
  })
}

export const isValidAt = ({ notBefore, expires }: Grant, now: number): boolean =>
  notBefore <= now && (expires === null || now < expires)
