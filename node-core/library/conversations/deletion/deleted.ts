/** Looks up which conversations are deleted. A deleted one keeps a row, which holds only the hash of its id. */
import { fromBase32 } from '../../../contract/ids.ts'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { selectEach } from '../../../util/select-each.ts'
import { conversationHash } from '../store/rows.ts'
import { states } from '../store/tables.ts'

export type Store = { reader: Reader; keysOf: KeysOf }

const columnOf = (name: string): string =>
  `(SELECT c.${name} FROM conversation c WHERE c.account = ? AND c.name = v.name) AS ${name}`

/** The local id and the state of those of `ids` that have a row. */
export async function statesOf(
  { reader, keysOf }: Store,
  account: number,
  ids: Iterable<string>,
): Promise<Map<string, { id: number; state: number }>> {
  const wanted = [...new Set(ids)]
  const names = wanted.map((id) => conversationHash(keysOf(account), fromBase32(id)))
  const rows = await selectEach<{ id: number; state: number }>(reader, account, names, `${columnOf('id')}, ${columnOf('state')}`)
  return new Map(wanted.flatMap((id, at) => (rows[at]?.id ? [[id, rows[at]] as const] : [])))
}

export const deletedAmong = async (store: Store, account: number, ids: Iterable<string>): Promise<Set<string>> =>
  new Set([...(await statesOf(store, account, ids))].flatMap(([id, { state }]) => (state === states.deleted ? id : [])))

const ofDeleted = `FROM conversation WHERE account = ? AND state = ${states.deleted}`

export const hasDeleted = async (reader: Reader, account: number): Promise<boolean> =>
  (await reader.get(`SELECT id ${ofDeleted} LIMIT 1`, [account])) !== undefined

/** The log position of the latest deletion. Undefined if nothing is deleted, and during a rebuild. */
export async function lastDeletion(reader: Reader, account: number): Promise<number | undefined> {
  const rebuilding = 'SELECT name FROM projection WHERE account = ? AND (position IS NOT NULL OR version = 0)'
  if (await reader.get(rebuilding, [account])) return undefined
  return (await reader.get<{ last: number | null }>(`SELECT max(version) AS last ${ofDeleted}`, [account]))?.last ?? undefined
}
