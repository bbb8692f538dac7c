/** The names that a circle's or group's owner gives for its members. Each is shown until that person's own profile arrives. */
import { z } from 'zod'
import { did } from '../../contract/api/fields.ts'
import type { Did } from '../../contract/ids.ts'
import type { People } from './types.ts'

export const givenName = z.object({ id: did, handle: z.string().max(256), name: z.string().max(256) })
type GivenName = z.output<typeof givenName>

/** A handle's host is left out, because only that host can confirm it. */
export async function givenNames(people: Pick<People, 'persons'>, account: Did, ids: readonly Did[]): Promise<GivenName[]> {
  const personOf = await people.persons(account, ids)
  return ids.map((id) => ({ id, handle: personOf(id).handle.replace(/@.*/, ''), name: personOf(id).name }))
}

export async function rememberNames(people: Pick<People, 'remember'>, account: Did, names: readonly GivenName[]): Promise<void> {
  // Every real profile is newer, so it replaces such a name and is never replaced by it.
  for (const { id, handle, name } of names)
    if (id !== account) await people.remember(account, id, { handle, name, bio: '', updated: 0 })
}
