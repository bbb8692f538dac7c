/** Indexes live record versions, and applies every tombstone that is not the library's, including unknown ones. */
import { erasedChunks, eventTypes, isKnownType } from '../../contract/events.ts'
import { isBlobId } from '../../contract/ids.ts'
import { chunkKeyRange } from '../../log/chunk-place.ts'
import { chunksByDigest } from '../../log/digest-index.ts'
import { awaitMissingChunks, dropChunks } from '../../log/erase.ts'
import type { Projection, StoredEvent, StoredPart } from '../../log/projection.ts'
import type { AccountKeys, KeysOf } from '../../ports/sealer.ts'
import type { Transaction } from '../../ports/storage.ts'
import { addBlobRef, releaseBlobRefs } from '../files/index.ts'
import { groupName, recordName } from './collection.ts'

/** Losing a record of these gives nobody access. Any other may be a rule, a block or a removal. */
const contentCollections: readonly string[] = [
  'bookmarks.star',
  'chats.activity',
  'chats.message',
  'chats.unread',
  'feed.post',
  'feed.removed-copy',
  'feed.response',
  'models.declined',
]

const selectCollection = 'SELECT collection FROM record WHERE account = ? AND chunk = ?'
/**
 * Roles and period keys. When the user keeps a revoked computer's changes, those changes neither write nor erase these
 * collections.
 */
const roleCollections: readonly string[] = ['computers.preferred', 'delivery.home', 'delivery.periods']

export function recordsProjection(keysOf: KeysOf): Projection {
  return {
    name: 'records',
    version: 1,
    async apply(tx, event) {
      if (event.type === 'social.recorded') for (const part of event.parts) await insert(tx, keysOf(event.account), event, part)
      else if (event.type === 'social.erased' || !isKnownType(event.type)) await erase(tx, event)
    },
    async describe(tx, account, chunk) {
      const row = await tx.get<{ collection: string }>(selectCollection, [account, chunk])
      return row && { content: row.collection, pauses: Number(!contentCollections.includes(row.collection)) }
    },
    async clear(tx, account) {
      for (const table of ['record', 'blob_ref']) await tx.run(`DELETE FROM ${table} WHERE account = ?`, [account])
      await awaitMissingChunks(tx, account, 'other')
    },
  }
}

async function insert(tx: Transaction, keys: AccountKeys, { account, time, kept }: StoredEvent, part: StoredPart): Promise<void> {
  const value = part.value()
  if (value === undefined) return
  const { collection, key, group, sort = time[0], blobs = [] } = eventTypes['social.recorded'].parse(value)
  if (kept && roleCollections.includes(collection)) return
  const version = Buffer.concat([Buffer.alloc(16), part.digest])
  version.writeBigUInt64BE(BigInt(time[0]), 0)
  version.writeBigUInt64BE(BigInt(time[1]), 8)
  const grouped = group === undefined ? null : groupName(keys, collection, group)
  await tx.run(
    'INSERT INTO record (account, chunk, collection, name, grouped, sort, version) VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING',
    [account, part.chunk, collection, recordName(keys, collection, key), grouped, sort, version],
  )
  for (const blob of blobs.filter(isBlobId)) await addBlobRef(tx, account, keys, part.chunk, blob)
}

/**
 * Whether the update that a tombstone ends has lost one of its new versions. A change that was not kept erased that version, so the
 * earlier ones are all that is left.
 */
async function hasLostVersion(tx: Transaction, { account, position }: StoredEvent): Promise<boolean> {
  const sql = `SELECT 1 FROM chunk k JOIN event e ON e.account = k.account AND e.position = k.position
    WHERE k.account = ? AND k.id BETWEEN ? AND ? AND k.sealed IS NULL AND e.type = 'social.recorded'`
  return (await tx.get(sql, [account, ...chunkKeyRange(account, position - 1, position - 1)])) !== undefined
}

async function erasableByKept(tx: Transaction, event: StoredEvent, chunks: readonly number[]): Promise<number[]> {
  const spares = event.kept === 'partly' && (await hasLostVersion(tx, event))
  const erasable: number[] = []
  for (const chunk of chunks) {
    const row = await tx.get<{ collection: string }>(selectCollection, [event.account, chunk])
    if (!row || !(spares || roleCollections.includes(row.collection))) erasable.push(chunk)
  }
  return erasable
}

async function erase(tx: Transaction, event: StoredEvent): Promise<void> {
  const { account, type, parts } = event
  const digests = parts.flatMap((part) => erasedChunks(type, part.value()))
  const named = await chunksByDigest(tx, account, digests)
  for (const chunk of await dropChunks(tx, account, event.kept ? await erasableByKept(tx, event, named) : named, type)) {
    await tx.run('DELETE FROM record WHERE account = ? AND chunk = ?', [account, chunk])
    await releaseBlobRefs(tx, account, chunk)
  }
}
