/** Accepts an unknown device from its first event. Works only for root grants, which depend on no other event. */
import type { SignedEvent } from '../../contract/api/sync.ts'
import { isVivimError } from '../../contract/errors.ts'
import { grantSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { verifyGrant } from '../../crypto/grants.ts'
import type { EventOrigin, Outcome } from '../../log/accept/accept.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'
import { rootsOf } from '../../log/authority.ts'
import { decodeChunk } from '../../log/encoding/chunk.ts'
import { parseEnvelope, verifyEnvelope } from '../../log/encoding/envelope.ts'
import { readAuthorityEvents } from '../../log/stored-authority.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { listDevices } from './listing.ts'

export interface IntroductionDeps {
  reader: Reader
  keysOf: KeysOf
  accountOf(did: Did): { id: number; did: Did }
  accept(account: number, events: readonly IncomingEvent[], origin: EventOrigin): Promise<Outcome[]>
  refresh(account: { id: number; did: Did }): Promise<void>
}

/**
 * The caller has proved only that it holds the device key, so nothing but a grant from the current root reaches the writer.
 * Ignores invalid input; throws storage errors.
 */
export const introduction =
  ({ reader, keysOf, accountOf, accept, refresh }: IntroductionDeps) =>
  async (owner: Did, device: Did, first: SignedEvent): Promise<void> => {
    try {
      const account = accountOf(owner)
      const { authority, devices } = listDevices(owner, await readAuthorityEvents(reader, account.id, keysOf(account.id).sealer))
      if (devices.has(device)) return
      const signed = parseEnvelope(first.envelope)
      const { envelope } = signed
      const [chunk] = first.chunks
      const { data: grant } = grantSchema.safeParse(chunk && decodeChunk(chunk))
      const named = envelope.owner === owner && envelope.device === device && envelope.type === 'device.granted'
      const granted = grant?.account === owner && grant.device === device && grant.issuer === rootsOf(authority).at(-1)?.did
      if (!named || !granted || !verifyGrant(grant) || !verifyEnvelope(signed)) return
      await accept(account.id, [first], device)
      await refresh(account)
    } catch (error) {
      if (!isVivimError(error) || error.code.startsWith('storage-')) throw error
    }
  }
