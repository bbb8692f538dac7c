/** What the library's tables know about damaged chunks and files. */
import { attempt } from '../../../contract/attempt.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import { type BlobId, toBase32 } from '../../../contract/ids.ts'
import { type DamageRow, type Held, heldBy, type LostPart, sealHeld, settlements } from '../../../log/damage/rows.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { conversationsUsingBlob } from '../files/blob-uses.ts'
import { findRow, headOf, loadState, rowAt } from './load.ts'
import { contributingImports } from './visibility.ts'

const selectParts = `SELECT c.n, c.chunk, length(k.sealed) AS bytes FROM contribution c JOIN chunk k ON k.account = c.account AND k.id = c.chunk
  WHERE c.account = ? AND c.conversation = ? ORDER BY c.chunk`
const partsOf = (reader: Reader, account: number, local: number) =>
  reader.all<{ n: number; chunk: number; bytes: number | null }>(selectParts, [account, local])

async function describe(reader: Reader, account: number, keys: AccountKeys, local: number, held: Held): Promise<LostPart> {
  const row = await rowAt(reader, account, local)
  const head = row && attempt(() => headOf(account, keys, row))
  const imports = await contributingImports(reader, account, local)
  const named = head && { conversation: toBase32(head.id), title: head.title ?? '' }
  return { conversation: row?.name ?? null, held: sealHeld(account, keys, { ...held, ...named, imports }) }
}

/** Undefined unless the chunk is a part of an imported conversation. */
export async function describeChunk(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  chunk: number,
): Promise<LostPart | undefined> {
  const part = await reader.get<{ conversation: number; n: number }>(
    'SELECT conversation, n FROM contribution WHERE account = ? AND chunk = ?',
    [account, chunk],
  )
  const row = part && (await rowAt(reader, account, part.conversation))
  if (!part || !row) return undefined
  const state = await loadState(reader, account, keys, row).catch(ignoreErrors('seal-broken'))
  const messages = state?.entries.flatMap(({ id, contribution }) => (contribution === part.n ? id : []))
  const newest = (await partsOf(reader, account, row.id)).at(-1)?.chunk ?? chunk
  return await describe(reader, account, keys, row.id, { newest, ...(messages && { messages }) })
}

export async function describeFile(reader: Reader, account: number, keys: AccountKeys, file: BlobId): Promise<LostPart> {
  const [local = 0] = await conversationsUsingBlob(reader, account, keys, file)
  return await describe(reader, account, keys, local, { file })
}

/** Whether a chunk or file of the conversation with this keyed hash is damaged, even if its loss was accepted. */
export const hasDamage = async (reader: Reader, account: number, name: Uint8Array): Promise<boolean> =>
  (await reader.get(`SELECT 1 FROM damage WHERE account = ? AND conversation = ? AND settled <> ${settlements.replaced}`, [
    account,
    name,
  ])) !== undefined

/** Whether the conversation was deleted since, or a later import brought back everything that the damaged chunk held. */
export async function isReplaced(reader: Reader, account: number, keys: AccountKeys, damage: DamageRow): Promise<boolean> {
  const { messages, newest = Infinity } = heldBy(account, keys, damage)
  const row = damage.conversation && (await findRow(reader, account, damage.conversation))
  if (row && !row.head) return true
  const state = row && (await loadState(reader, account, keys, row))
  if (!row || !state || !messages) return false
  const parts = (await partsOf(reader, account, row.id)).filter(({ bytes }) => bytes !== null)
  const intact = new Set(parts.map(({ n }) => n))
  const readable = new Set(state.entries.flatMap(({ id, contribution }) => (intact.has(contribution) ? id : [])))
  return parts.some(({ chunk }) => chunk > newest) && messages.every((id) => readable.has(id))
}

/**
 * The conversations that were rebuilt without one of their parts. It may have named the folder that makes them private. If nothing
 * says whose part it was, both of its neighbours in the log count, until the user accepts the loss.
 */
export async function partlyLost(reader: Reader, account: number): Promise<number[]> {
  const lost = await reader.all<Pick<DamageRow, 'place' | 'conversation'>>(
    `SELECT place, conversation FROM damage WHERE account = ? AND content = 'library.conversations-imported' AND applied = 0
     AND (settled = 0 OR (settled = ${settlements.accepted} AND conversation IS NOT NULL))`,
    [account],
  )
  const neighbour = (side: string, place: number) =>
    reader.get<{ id: number }>(`SELECT conversation AS id FROM contribution WHERE account = ? AND ${side} LIMIT 1`, [
      account,
      place,
    ])
  const rows = await Promise.all(
    lost.flatMap(({ place, conversation }) =>
      conversation
        ? [findRow(reader, account, conversation)]
        : [neighbour('chunk > ? ORDER BY chunk', place), neighbour('chunk < ? ORDER BY chunk DESC', place)],
    ),
  )
  return rows.flatMap((row) => row?.id ?? [])
}
