/** Builds API responses for notes, and caches lists of them. */
import { LRUCache } from 'lru-cache'
import { type Cursor, type NoteId, toBase32 } from '../../contract/ids.ts'
import { Encoded } from '../../contract/method.ts'
import { tagOf } from '../../crypto/seal.ts'
import type { AccountKeys, KeysOf } from '../../ports/sealer.ts'
import { openNote, textAndRevision } from '../conversations/index.ts'
import { idOf } from './targets.ts'

export interface NoteRow {
  name: Uint8Array
  created: number
  updated: number
  sealed: Uint8Array
}

export function noteView(account: number, keys: AccountKeys, { name, created, updated, sealed }: NoteRow) {
  const { id, target, update, edits } = openNote(account, keys, name, sealed)
  const { text, revision } = textAndRevision(update)
  return {
    id: toBase32(id) as NoteId,
    target: target && idOf(target),
    text,
    revision: revision.toString('base64url'),
    created,
    updated,
    ...(edits && { edits }),
  }
}

const CACHE = { maxSize: 2 * 1024 * 1024, maxEntrySize: 512 * 1024 }
/** Estimated bytes per cache entry, besides its JSON. */
const OVERHEAD = 300
const comma = Buffer.from(',')

/** Caches pages until the next commit, and each note's JSON until that note changes. */
export function createNoteLists(keysOf: KeysOf, generation: () => number) {
  const pages = new LRUCache<string, { generation: number; body: Encoded }>(CACHE)
  const notes = new LRUCache<string, Uint8Array>(CACHE)
  const encoder = new TextEncoder()

  function jsonOf(account: number, row: NoteRow): Uint8Array {
    const key = `${account}/${tagOf(row.sealed)}`
    let json = notes.get(key)
    if (!json) {
      json = encoder.encode(JSON.stringify(noteView(account, keysOf(account), row)))
      notes.set(key, json, { size: json.length + OVERHEAD })
    }
    return json
  }

  return {
    /** `name` identifies the query that `load` runs. Without it, the page is not cached. */
    async page(
      account: number,
      name: string | undefined,
      load: () => Promise<{ rows: NoteRow[]; next: Cursor | null }>,
    ): Promise<Encoded> {
      const [key, now] = [`${account}/${name}`, generation()]
      const known = pages.get(key)
      if (known?.generation === now) return known.body
      const { rows, next } = await load()
      const items = rows.flatMap((row) => [comma, jsonOf(account, row)]).slice(1)
      const json = Buffer.concat([Buffer.from('{"items":['), ...items, Buffer.from(`],"next":${JSON.stringify(next)}}`)])
      const body = new Encoded(json)
      if (name) pages.set(key, { generation: now, body }, { size: json.length + OVERHEAD })
      return body
    },
  }
}
