/**
 * Re-signs this machine's voided events with its new device key. This is automatic if the old device was unknowingly
 * authorized by an already replaced root. If it was revoked, the user must confirm, since an attacker may have written the
 * events.
 */
import type { KeyObject } from 'node:crypto'
import type { Did } from '../../contract/ids.ts'
import type { Change } from '../../log/append.ts'
import { type Authority, cutoffOf, rootsOf } from '../../log/authority.ts'
import type { StoredEvent } from '../../log/projection.ts'
import { countVoid, readVoid } from '../../log/read.ts'
import { type EventRemap, remapParts } from '../../log/remap.ts'
import { authorityFrom, isAuthority, readAuthorityEvents } from '../../log/stored-authority.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { hexOf } from '../../util/bytes.ts'
import type { AccountDeps } from './accounts.ts'

/** Events per batch. Small, because import events are large. */
const PAGE = 16

interface PreviousDevice {
  id: number
  did: Did
  /** The device being replaced. */
  device: Did
}

/** Counts a revoked device's changes that will be lost unless the user confirms them. Throws storage errors. */
export async function countRevoked(reader: Reader, { id, did, device }: PreviousDevice, sealer: Sealer): Promise<number> {
  const count = await countVoid(reader, id, device)
  return count === 0 || isGrantedByReplacedRoot(authorityFrom(did, await readAuthorityEvents(reader, id, sealer)), device)
    ? 0
    : count
}

/**
 * Re-signs the old device's voided events as `by`. A revoked device requires `vouches`. Safe to repeat after an
 * interruption. Throws storage errors.
 */
export async function reSignVoidEvents(
  { reader, writer }: Pick<AccountDeps, 'reader' | 'writer'>,
  { id: account, did, device }: PreviousDevice,
  sealer: Sealer,
  by: { did: Did; key: KeyObject },
  vouches: boolean,
  lastPosition = Number.POSITIVE_INFINITY,
): Promise<void> {
  if (!vouches && !isGrantedByReplacedRoot(authorityFrom(did, await readAuthorityEvents(reader, account, sealer)), device)) return
  const places: EventRemap = new Map()
  for (let position = 0; ; ) {
    const found = await readVoid(reader, account, sealer, { device, position, limit: PAGE })
    const page = found.filter((event) => event.position <= lastPosition)
    // `imports.vouched` refers to earlier events by ID, so append those first.
    const vouches = page.findIndex(({ type }, n) => n > 0 && type === 'imports.vouched')
    const events = vouches < 0 ? page : page.slice(0, vouches)
    const last = events.at(-1)
    if (!last) return
    position = last.position
    const edits = events.flatMap((event) => changeOf(event, places) ?? [])
    const changes = edits.map(({ change }) => change)
    const appended = await writer.append(account, changes, by)
    for (const [n, { event, parts }] of edits.entries()) {
      const now = appended[n]?.id
      if (now && event.type === 'library.conversations-imported') places.set(hexOf(event.id), { id: now, parts })
    }
  }
}

function isGrantedByReplacedRoot(authority: Authority, device: Did): boolean {
  const grant = authority.grants.get(device)
  const replaced = rootsOf(authority).slice(0, -1)
  if (!grant || !replaced.some((root) => root.did === grant.issuer) || authority.revocations.has(device)) return false
  return cutoffOf(authority, device)?.seq === 0
}

function changeOf(event: StoredEvent, places: EventRemap) {
  if (isAuthority(event.type)) return undefined
  const values: unknown[] = []
  const parts = event.parts.map((part) => {
    const value = part.value()
    return value === undefined ? undefined : values.push(value) - 1
  })
  if (values.length === 0) return undefined
  const change = { type: event.type, parts: values } as Change
  if (change.type === 'imports.vouched')
    change.parts = change.parts.map((vouched) => ({ ...vouched, parts: remapParts(vouched.parts, places) }))
  return { event, parts, change }
}
