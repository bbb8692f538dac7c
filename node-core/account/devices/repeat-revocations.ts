/** Handles revocations that peers reject because their timestamps are in the future. */
import type { KeyObject } from 'node:crypto'
import { type Revocation, revocationSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import type { Change } from '../../log/append.ts'
import { rootsOf } from '../../log/authority.ts'
import { authorityFrom, readAuthorityEvents } from '../../log/stored-authority.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'

export interface RepeatDeps {
  reader: Reader
  keysOf: KeysOf
  append(account: number, changes: readonly Change[], root: { did: Did; key: KeyObject }): Promise<unknown>
}

/**
 * Re-signs future-dated revocations with the root key, whose events do not depend on the clock. Otherwise a revoked device
 * would keep access on peers until the clock is fixed. `now` is the peer's time. Throws storage errors.
 */
export async function repeatRevocations(
  { reader, keysOf, append }: RepeatDeps,
  account: { id: number; did: Did },
  root: { did: Did; key: KeyObject },
  now: number,
): Promise<void> {
  const authorityEvents = await readAuthorityEvents(reader, account.id, keysOf(account.id).sealer)
  if (rootsOf(authorityFrom(account.did, authorityEvents)).at(-1)?.did !== root.did) return
  const late = new Map<string, Revocation>()
  const taken = new Set<string>()
  for (const { envelope, value } of authorityEvents) {
    const { data } = envelope.type === 'device.revoked' ? revocationSchema.safeParse(value) : {}
    if (data && envelope.time[0] > now) late.set(data.device, data)
    else if (data) taken.add(data.device)
  }
  const parts = [...late.values()].filter(({ device }) => !taken.has(device))
  await append(
    account.id,
    parts.map((part) => ({ type: 'device.revoked', parts: [part] })),
    root,
  )
}
