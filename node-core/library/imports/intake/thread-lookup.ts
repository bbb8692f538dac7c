/** Finds stored threads by message id, for formats that infer threads. */
import { type Source, sources } from '../../../contract/content.ts'
import { uploadOf } from '../../../contract/library/uploads.ts'
import type { ExistingThread, Intake } from '../../../ports/intake.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import type { AccountRef, ConversationState } from '../../conversations/index.ts'
import {
  conversationHash,
  conversationIdFor,
  findRow,
  loadState,
  messageKeyFor,
  rowAt,
  rowColumns,
  type StoredRow,
  states,
  visibleContributions,
} from '../../conversations/index.ts'
import { put } from '../formats/message-builders.ts'
import { openingOf } from '../rules.ts'

interface ThreadLookupDeps {
  account: AccountRef
  reader: Reader
  keys: AccountKeys
}

const selectThreads = `SELECT ${rowColumns} FROM conversation WHERE account = ? AND source = ? AND state = ?`

/**
 * Builds the index once, on first use, with an 8-byte key per message. It needs no updates, because an import never looks up
 * messages that it stored itself.
 */
export function createThreadLookup(parts: ThreadLookupDeps): Intake['holding'] {
  const indexes = new Map<Source, Promise<ReadonlyMap<string, number[]>>>()
  return async (source, messages, uploader) => {
    const index = indexes.getOrInsertComputed(source, () => indexOf(parts, source))
    const known = await index
    const found = new Set(messages.flatMap((id) => known.get(messageKeyFor(id)) ?? []))
    const threads: ExistingThread[] = []
    for (const local of found) {
      const thread = await loadStoredThread(parts, local)
      if (thread && uploadOf(thread.key)?.token === uploader) threads.push(thread)
    }
    return threads
  }
}

export async function findThread(parts: ThreadLookupDeps, source: Source, key: string): Promise<ExistingThread | undefined> {
  const { account, reader, keys } = parts
  const row = await findRow(reader, account.id, conversationHash(keys, conversationIdFor(account.did, source, key)))
  return row && (await loadStoredThread(parts, row.id, new Map()))
}

const selectRunning = `${selectThreads} AND created < ? AND updated >= ? ORDER BY created DESC LIMIT 20`

export async function findPrompted(
  { account, reader, keys }: ThreadLookupDeps,
  source: Source,
  from: number,
  folder: string | undefined,
): Promise<string | undefined> {
  const until = from + 1000
  for (const row of await reader.all<StoredRow>(selectRunning, [
    account.id,
    sources.indexOf(source),
    states.shown,
    until,
    from,
  ])) {
    const state = await loadState(reader, account.id, keys, row)
    if (state && uploadOf(state.key)) continue
    const folders = [state?.registers.project?.[0].id, ...(state?.registers.origins?.[0].folders ?? [])]
    const isPrompted = state?.entries.some(({ role, time = 0 }) => role !== 'assistant' && time >= from && time < until)
    if (isPrompted && folders.includes(folder)) return state?.key
  }
  return undefined
}

/** Maps message keys to the row ids of the threads containing them. */
async function indexOf({ account, reader, keys }: ThreadLookupDeps, source: Source): Promise<ReadonlyMap<string, number[]>> {
  const index = new Map<string, number[]>()
  const rows = await reader.all<StoredRow>(selectThreads, [account.id, sources.indexOf(source), states.shown])
  for (const row of rows) {
    const state = await loadState(reader, account.id, keys, row)
    if (state) index.set(messageKeyFor(state.key), [row.id])
    for (const { id } of state?.entries ?? []) {
      const holding = index.get(id)
      if (holding) holding.push(row.id)
      else index.set(id, [row.id])
    }
  }
  return index
}

/** Reads each message's opening only if given a map for them. */
async function loadStoredThread(
  { account, reader, keys }: ThreadLookupDeps,
  local: number,
  openings?: Map<string, string>,
): Promise<ExistingThread | undefined> {
  const row = await rowAt(reader, account.id, local)
  const state = row?.state === states.shown ? await loadState(reader, account.id, keys, row) : undefined
  if (!state) return undefined
  const names = new Map<string, string>()
  for (const { value } of await visibleContributions(reader, account.id, keys, local))
    for (const message of value()?.messages ?? []) {
      names.set(messageKeyFor(message.id), message.id)
      if ('parts' in message) openings?.set(message.id, openingOf(message))
    }
  const messages = messagesOf(state, names)
  for (const message of messages) put(message, 'opening', openings?.get(message.id))
  return { key: state.key, messages }
}

/** `names` maps message keys to provider ids. */
const messagesOf = ({ entries }: ConversationState, names: ReadonlyMap<string, string>): ExistingThread['messages'] =>
  entries.flatMap(({ id, parent, time }) => {
    const name = names.get(id)
    if (name === undefined) return []
    return { id: name, parent: parent === null ? null : (names.get(parent) ?? null), ...(time === undefined ? {} : { time }) }
  })
