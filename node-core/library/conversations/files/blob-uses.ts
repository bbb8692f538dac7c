/**
 * Tracks which conversations reference which blobs. Unreferenced blobs become orphans, which a log consumer deletes.
 * References are encrypted to hide which conversations share a file.
 */

import { awaitBlob, blobName, blobPlace, orphanIfUnused } from '../../../base/files/index.ts'
import { type BlobId, isBlobId } from '../../../contract/ids.ts'
import { openCell, sealCell } from '../../../log/cells.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader, Transaction } from '../../../ports/storage.ts'
import type { ContributionValue } from '../store/content.ts'

interface BlobReferences {
  id: string
  conversations: number[]
}
interface WriteContext {
  tx: Transaction
  event: { account: number }
  keys: AccountKeys
}

const blobUseAad = (account: number, conversation: number): string => `blob_use/${account}/${conversation}/sealed`

/** Blob ids that a contribution references: attachments and values too large for a chunk. Ignores malformed ids. */
export function blobsIn(contribution: Pick<ContributionValue, 'blobs' | 'extra'> & { messages: readonly object[] }): Set<string> {
  const ids = new Set(Object.values(contribution.blobs))
  for (const message of contribution.messages)
    if ('spilled' in message && typeof message.spilled === 'string') ids.add(message.spilled)
  if (typeof contribution.extra?.spilled === 'string') ids.add(contribution.extra.spilled)
  return new Set([...ids].filter(isBlobId))
}

/** Adds blob references to a conversation. New blobs are marked pending unless `stored` is set. */
export async function addBlobUses(
  { tx, event: { account }, keys }: WriteContext,
  conversation: number,
  ids: Iterable<string>,
  { stored = false } = {},
): Promise<void> {
  const before = await blobsOfConversation(tx, account, keys, conversation)
  const all = new Set(before)
  for (const id of ids) {
    if (all.has(id)) continue
    all.add(id)
    const name = blobName(keys, id)
    const used = await usesOf(tx, account, keys, name)
    await putBlob(tx, account, keys, name, { id, conversations: [...(used?.conversations ?? []), conversation] })
    await tx.run('DELETE FROM blob_orphan WHERE account = ? AND name = ?', [account, name])
    if (!used && !stored) await awaitBlob({ tx, event: { account }, keys }, id)
  }
  if (all.size === before.length) return
  await tx.run(upsertUse, [account, conversation, sealCell(keys, blobUseAad(account, conversation), [...all])])
}

/** Removes a conversation's blob references except `keep`. Unreferenced blobs become orphans. */
export async function releaseBlobs(
  { tx, event: { account }, keys }: WriteContext,
  conversation: number,
  keep: ReadonlySet<string> = new Set(),
): Promise<void> {
  const before = await blobsOfConversation(tx, account, keys, conversation)
  for (const id of before) {
    if (keep.has(id)) continue
    const name = blobName(keys, id)
    const used = await usesOf(tx, account, keys, name)
    const conversations = used?.conversations.filter((other) => other !== conversation) ?? []
    if (conversations.length > 0) {
      await putBlob(tx, account, keys, name, { id, conversations })
      continue
    }
    await tx.run('DELETE FROM blob WHERE account = ? AND name = ?', [account, name])
    await orphanIfUnused(tx, account, name, sealCell(keys, blobPlace(account, name), { id, conversations }))
  }
  const kept = before.filter((id) => keep.has(id))
  if (kept.length > 0) await tx.run(upsertUse, [account, conversation, sealCell(keys, blobUseAad(account, conversation), kept)])
  else await tx.run('DELETE FROM blob_use WHERE account = ? AND conversation = ?', [account, conversation])
}
const upsertUse = `INSERT INTO blob_use (account, conversation, sealed) VALUES (?, ?, ?)
  ON CONFLICT (account, conversation) DO UPDATE SET sealed = excluded.sealed`

/** Local ids of the conversations, visible or not, that reference a blob. */
export const conversationsUsingBlob = async (
  reader: Reader,
  account: number,
  keys: AccountKeys,
  id: BlobId,
): Promise<readonly number[]> => (await usesOf(reader, account, keys, blobName(keys, id)))?.conversations ?? []

/** The blobs that a conversation uses. */
export async function blobsOfConversation(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  conversation: number,
): Promise<string[]> {
  const row = await reader.get<{ sealed: Uint8Array }>('SELECT sealed FROM blob_use WHERE account = ? AND conversation = ?', [
    account,
    conversation,
  ])
  return row ? openCell<string[]>(keys, blobUseAad(account, conversation), row.sealed) : []
}

async function usesOf(reader: Reader, account: number, keys: AccountKeys, name: Uint8Array): Promise<BlobReferences | undefined> {
  const row = await reader.get<{ sealed: Uint8Array }>('SELECT sealed FROM blob WHERE account = ? AND name = ?', [account, name])
  return row && openCell<BlobReferences>(keys, blobPlace(account, name), row.sealed)
}

const putBlob = (tx: Transaction, account: number, keys: AccountKeys, name: Uint8Array, used: BlobReferences) =>
  tx.run(
    'INSERT INTO blob (account, name, sealed) VALUES (?, ?, ?) ON CONFLICT (account, name) DO UPDATE SET sealed = excluded.sealed',
    [account, name, sealCell(keys, blobPlace(account, name), used)],
  )
