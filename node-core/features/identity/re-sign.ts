/**
 * What this machine wrote in vain, said again by the device that comes after: where it was let in by the words, and nobody knew
 * here that the root that grows from them had been replaced, by itself; where it was revoked, if the person vouches for it, as a
 * thief may have written it.
 */
import type { KeyObject } from 'node:crypto'
import type { Did } from '../../contract/ids.ts'
import type { Change } from '../../log/append.ts'
import { type Authority, cutOf, rootsOf } from '../../log/authority.ts'
import { hexOf } from '../../log/chain.ts'
import { type Places, presentParts } from '../../log/places.ts'
import type { StoredEvent } from '../../log/projection.ts'
import { countVoid, readVoid } from '../../log/read.ts'
import { authorityFrom, isAuthority, saidOf } from '../../log/stored-authority.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import type { AccountDeps } from './accounts.ts'

/** So many events are said at once: an import's are large. */
const PAGE = 16

interface Before {
  id: number
  did: Did
  /** The account's device so far. */
  device: Did
}

/** How many changes are lost with a device that was revoked, unless somebody vouches for them. Errors: the store's. */
export async function countRevoked(reader: Reader, { id, did, device }: Before, sealer: Sealer): Promise<number> {
  const count = await countVoid(reader, id, device)
  return count === 0 || isUnknowing(authorityFrom(did, await saidOf(reader, id, sealer)), device) ? 0 : count
}

/**
 * Says, as `by`, what the account's device so far wrote in vain; of one that was revoked only where the person `vouches`.
 * What is cut off and said once more says the same. Errors: the store's.
 */
export async function sayAgain(
  { reader, writer }: Pick<AccountDeps, 'reader' | 'writer'>,
  { id: account, did, device }: Before,
  sealer: Sealer,
  by: { did: Did; key: KeyObject },
  vouches: boolean,
): Promise<void> {
  if (!vouches && !isUnknowing(authorityFrom(did, await saidOf(reader, account, sealer)), device)) return
  const places: Places = new Map()
  for (let position = 0; ; ) {
    const page = await readVoid(reader, account, sealer, { device, position, limit: PAGE })
    // what an import vouches for is said before it
    const vouches = page.findIndex(({ type }, n) => n > 0 && type === 'imports.vouched')
    const events = vouches < 0 ? page : page.slice(0, vouches)
    const last = events.at(-1)
    if (!last) return
    position = last.position
    const said = events.flatMap((event) => changeOf(event, places) ?? [])
    const changes = said.map(({ change }) => change)
    const appended = await writer.append(account, changes, by)
    for (const [n, { event, parts }] of said.entries()) {
      const now = appended[n]?.id
      if (now && event.type === 'library.conversations-imported') places.set(hexOf(event.id), { id: now, parts })
    }
  }
}

function isUnknowing(authority: Authority, device: Did): boolean {
  const grant = authority.grants.get(device)
  const replaced = rootsOf(authority).slice(0, -1)
  if (!grant || !replaced.some((root) => root.did === grant.issuer) || authority.revocations.has(device)) return false
  return cutOf(authority, device)?.seq === 0
}

function changeOf(event: StoredEvent, places: Places) {
  if (isAuthority(event.type)) return undefined
  const values: unknown[] = []
  const parts = event.parts.map((part) => {
    const value = part.value()
    return value === undefined ? undefined : values.push(value) - 1
  })
  if (values.length === 0) return undefined
  const change = { type: event.type, parts: values } as Change
  if (change.type === 'imports.vouched')
    change.parts = change.parts.map((vouched) => ({ ...vouched, parts: presentParts(vouched.parts, places) }))
  return { event, parts, change }
}
