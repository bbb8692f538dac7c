/** Stores a memory file's text as a document of the library. */
import { hash } from 'node:crypto'
import { Readable } from 'node:stream'
import type { ContextWith } from '../../base/feature.ts'
import type { Conversation } from '../../contract/content.ts'
import { DAY } from '../../contract/durations.ts'
import { toBase32 } from '../../contract/ids.ts'
import {
  type AccountRef,
  conversationHash,
  conversationIdFor,
  documentEvent,
  findRow,
  type Library,
  states,
} from '../conversations/index.ts'
import { closeMemories, type FindRepository, folderName, recordRepository } from '../projects/index.ts'
import { lastStored, textsOfDocument } from './documents.ts'
import { type SkipReason, textOfFile } from './file-text.ts'
import type { MemoryFile } from './places.ts'

export type StoreContext = ContextWith<'blobs' | 'clock' | 'config' | 'instance' | 'records' | 'writer'>
interface StoreDeps {
  library: Library
  account: AccountRef
  findRepository: FindRepository
  /** The user asked, so a change is stored although the last one is not a day old. */
  isAsked: boolean
}
/** With `until`, the file has a change that waits for that time. */
export interface Outcome {
  skipped?: SkipReason
  until?: number
}

export async function storeFile(context: StoreContext, deps: StoreDeps, file: MemoryFile): Promise<Outcome> {
  const { library, account } = deps
  const { source, path } = file
  // Two computers can have different files at one path.
  const key = `${file.kind}:${hash('sha256', JSON.stringify([context.instance.did, path])).slice(0, 32)}`
  const name = conversationIdFor(account.did, source, key)
  const row = await findRow(library.reader, account.id, conversationHash(library.keysOf(account.id), name))
  if (row?.state === states.deleted) return { skipped: 'deleted' }
  const read = await textOfFile(file)
  if ('reason' in read) return { skipped: read.reason }

  const now = context.clock.now()
  const shown = row && library.shownOf(account, row)
  const last = shown && (await lastStored(library, shown))
  if (shown && last) {
    if (((await textsOfDocument(library, shown))[0]?.text ?? '') === read.text) return {}
    if (!deps.isAsked && last.time <= now && now < last.time + DAY) return { until: last.time + DAY }
  } else if (read.text.trim() === '') return {}

  // A folder that cannot be looked up may be part of a private repository, so its memory gets no project and starts private.
  const folder = await file.project?.()
  const found = folder === undefined ? undefined : await deps.findRepository(folder)
  const id = toBase32(name)
  const isPlaced = await context.records(account.did).update(async (batch) => {
    if (folder !== undefined && (await recordRepository(batch, id, folder, found))) return true
    await closeMemories(batch, [id])
    return false
  })
  const document: Conversation = {
    source,
    key,
    title: file.name,
    updated: Math.min(file.modified, now),
    asOf: Math.max(now, (last?.order ?? 0) + 1),
    ...(isPlaced && folder !== undefined && { project: { id: folder, name: folderName(folder) } }),
    messages: [{ id: 'text', parent: null, role: 'system', parts: [{ type: 'text', text: read.text }] }],
    extra: { kind: 'memory', file: { path, computer: context.config.deviceName } },
  }
  const spill = async (bytes: Uint8Array): Promise<string> => (await context.blobs.put(account.did, Readable.from([bytes]))).id
  await context.writer.append(account.id, [await documentEvent(account.did, document, row?.incarnation ?? 0, spill)])
  return {}
}
