/** Excerpts of the log that prove a device's authority to someone who knows only the account's DID. */
import type { AccountRecord } from '../../contract/account-record.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Grant } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { rootsOf } from '../../log/authority.ts'
import { chunkKeyOf } from '../../log/chunk-place.ts'
import { openChunk } from '../../log/encoding/chunk.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import type { DeviceListing } from './listing.ts'

interface ProofDeps {
  readonly reader: Reader
  readonly keysOf: KeysOf
}

/** A signed event with its first chunk. */
export async function eventProof(
  { reader, keysOf }: ProofDeps,
  account: number,
  position: number,
): Promise<{ envelope: Uint8Array; chunk: Uint8Array }> {
  const row = await reader.get<{ envelope: Uint8Array; digest: Uint8Array; sealed: Uint8Array }>(
    'SELECT e.envelope, k.digest, k.sealed FROM event e, chunk k WHERE e.account = ? AND e.position = ? AND k.account = e.account AND k.id = ?',
    [account, position, chunkKeyOf(account, position, 0)],
  )
  if (!row) throw new VivimError('storage-corrupt', 'An authorization event is missing.')
  return { envelope: row.envelope, chunk: openChunk(account, row.digest, row.sealed, keysOf(account).sealer) }
}

/** Proof of root key rotations, or null if there were none. */
export async function rootsProof(
  deps: ProofDeps,
  { id, did }: { id: number; did: Did },
  { authority }: DeviceListing,
): Promise<AccountRecord['roots']> {
  const later = rootsOf(authority).slice(1)
  if (later.length === 0) return null
  const genesis = await deps.reader.get<{ position: number }>(
    `SELECT e.position FROM event e JOIN device d ON d.account = e.account AND d.id = e.device
      WHERE e.account = ? AND d.did = ? AND e.seq = 1`,
    [id, did],
  )
  if (!genesis) throw new VivimError('storage-corrupt', 'The account’s genesis event is missing.')
  const successions = later.flatMap((root) => authority.successions.find((one) => one.root === root.did) ?? [])
  return { ...(await eventProof(deps, id, genesis.position)), successions }
}

/** The grants from a device up to a root key. `revoked` tells whether any device among them was revoked. */
export function grantChain({ authority, devices }: DeviceListing, device: Did): { grants: Grant[]; revoked: boolean } {
  const roots = new Set(rootsOf(authority).map(({ did }) => did))
  const grants: Grant[] = []
  for (let at = devices.get(device); at; at = devices.get(at.grant.issuer as Did)) {
    if (at.revoked) return { grants, revoked: true }
    grants.push(at.grant)
    if (roots.has(at.grant.issuer as Did)) return { grants, revoked: false }
  }
  throw new VivimError('storage-corrupt', 'This device’s grant does not chain to a root key.')
}
