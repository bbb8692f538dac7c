/** Keeps or discards a revoked device's changes beyond the cut, where the user has already said which. */
import type { KeyObject } from 'node:crypto'
import type { Did } from '../../contract/ids.ts'
import { type Authority, laterChangesOf, mayReview, wasDropped } from '../../log/authority.ts'
import { reviewEvents, type Segment, segmentsIn, waitingDevices } from '../../log/beyond-cut.ts'
import { countVoid } from '../../log/read.ts'
import { authorityFrom, readAuthorityEvents } from '../../log/stored-authority.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import type { AccountDeps } from './accounts.ts'

interface AccountOnDevice {
  id: number
  did: Did
  device: Did
}
type Store = Pick<AccountDeps, 'reader' | 'writer'>

const authorityOf = async (reader: Reader, { id, did }: AccountOnDevice, sealer: Sealer): Promise<Authority> =>
  authorityFrom(did, await readAuthorityEvents(reader, id, sealer))

/** The last event that needs no question, because it had effect here when the root key was replaced. */
const lastHeld = (authority: Authority, { did, held }: Segment): number =>
  wasDropped(authority, did) || laterChangesOf(authority, did) === 'discard' ? 0 : (held ?? 0)

/** Counts this device's changes that await review after its revocation. Throws storage errors. */
export async function countRevoked(reader: Reader, account: AccountOnDevice, sealer: Sealer): Promise<number> {
  const authority = await authorityOf(reader, account, sealer)
  if (laterChangesOf(authority, account.device) === 'keep') return 0
  let count = 0
  for (const segment of await segmentsIn(reader, account.id))
    if (segment.did === account.device) count += await countVoid(reader, account.id, segment.id, lastHeld(authority, segment))
  return count
}

/** Records the user's answer about the changes of the device that `by` replaces. Safe to repeat. Throws storage errors. */
export async function decideOwnChanges(
  { reader, writer }: Store,
  account: AccountOnDevice,
  sealer: Sealer,
  by: { did: Did; key: KeyObject },
  keeps: boolean,
): Promise<void> {
  if ((await countRevoked(reader, account, sealer)) === 0) return
  const events = await reviewEvents(reader, account.id, account.device, keeps ? 'ask' : 'discard', keeps ? {} : undefined)
  await writer.append(account.id, events, by)
}

/**
 * Keeps the waiting changes that need no question: those of a device that was retired and not lost, and those that had effect here
 * when the root key was replaced. Safe to repeat. Errors: those of an append.
 */
export async function keepAgreedChanges({ reader, writer }: Store, account: AccountOnDevice, sealer: Sealer): Promise<void> {
  const waiting = await waitingDevices(reader, account.id)
  if (waiting.size === 0) return
  const authority = await authorityOf(reader, account, sealer)
  const events = []
  for (const device of waiting.keys()) {
    if (!mayReview(authority, account.device, device)) continue
    const until = laterChangesOf(authority, device) === 'keep' ? {} : { seq: (segment: Segment) => lastHeld(authority, segment) }
    events.push(...(await reviewEvents(reader, account.id, device, 'ask', until)).filter(({ parts: [{ last }] }) => last))
  }
  await writer.append(account.id, events)
}
