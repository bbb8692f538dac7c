/** Says whether conversations are private or deleted, also on a computer that never had their content. */
import { type Library, states, statesOf } from '../conversations/index.ts'
import type { Groups } from './group.ts'

export interface ClosedSources {
  hasPrivate: boolean
  hasDeleted: boolean
}

export async function closedSources(
  library: Library,
  groups: Groups,
  account: number,
  ids: readonly string[],
): Promise<ClosedSources> {
  const rows = await statesOf(library, account, ids)
  const isDeleted = (id: string): boolean => rows.get(id)?.state === states.deleted
  const isPrivate = (id: string): boolean => groups.private.has(rows.get(id)?.id ?? -1) || groups.input.absentPrivate.has(id)
  return { hasPrivate: ids.some((id) => !isDeleted(id) && isPrivate(id)), hasDeleted: ids.some(isDeleted) }
}
