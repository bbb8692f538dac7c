/** An account's current live segments, backed by a shared block cache. */
import type { Sealer } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { type LiveSegment, selectLive, selectVersion } from '../tables.ts'
import type { BlockCache } from './cache.ts'
import { DeletionMarks } from './deletions.ts'
import { blockAad, decodeHeader, headerBlock } from './format.ts'
import { blockLoader, type LoadBlock, OpenSegment, openSegment } from './open-segment.ts'

export interface IndexDeps {
  reader: Reader
  sealer: Sealer
  /** The local account id. */
  account: number
  cache: BlockCache
}

interface KeyedRow {
  key: string
  row: LiveSegment
}

/** Header blocks read per query. */
const HEADERS_PER_QUERY = 32
const selectHeaders = `SELECT segment, sealed FROM search_block WHERE account = ? AND n = ${headerBlock}
AND segment IN (${Array.from({ length: HEADERS_PER_QUERY }, () => '?').join(', ')})`

export class SegmentSet {
  readonly #parts: IndexDeps
  readonly #marks: DeletionMarks
  #version = -1
  #rows: KeyedRow[] = []

  constructor(parts: IndexDeps) {
    this.#parts = parts
    this.#marks = new DeletionMarks(parts.reader, parts.account)
  }

  /** The current segments, largest first. Error: `conflict` if a merge intervenes. */
  async current(): Promise<OpenSegment[]> {
    const { cache } = this.#parts
    const rows = await this.#newestRows()
    const opened = rows.map(({ key }) => cache.get(key))
    const missing = rows.filter((_, i) => opened[i] === undefined)
    const fresh = missing.length > 0 ? await this.#open(missing) : new Map<string, OpenSegment>()
    return rows.flatMap(({ key }, i) => {
      const segment = opened[i] ?? fresh.get(key)
      return segment instanceof OpenSegment ? [segment] : []
    })
  }

  /** Reads segments and deletions at one version, retrying if a commit intervenes. */
  async #newestRows(): Promise<KeyedRow[]> {
    const { reader, account } = this.#parts
    let version = await this.#readVersion()
    if (version === this.#version) return this.#rows
    for (;;) {
      const live = await reader.all<LiveSegment>(selectLive, [account])
      const deletions = await this.#marks.readNew()
      const now = await this.#readVersion()
      if (now === version) {
        const rows = live.map((row) => ({ key: this.#key(row), row })).sort((a, b) => b.row.documents - a.row.documents)
        if (version < this.#version) return rows
        this.#marks.add(deletions, new Set(rows.map(({ key }) => key)))
        this.#rows = rows
        this.#version = version
        return rows
      }
      version = now
    }
  }

  async #readVersion(): Promise<number> {
    const { reader, account } = this.#parts
    return (await reader.get<{ version: number }>(selectVersion, [account]))?.version ?? 0
  }

  /** The deletion bitmap of a current segment. */
  deleted(segment: OpenSegment): Promise<Uint8Array | undefined> {
    return this.#marks.of(this.#key(segment.row), segment)
  }

  /** Forces the next search to reload the segment list. */
  forget(): void {
    this.#version = -1
  }

  /** Clears derived state but not the shared cache. */
  clear(): void {
    this.#version = -1
    this.#rows = []
    this.#marks.clear()
  }

  #key(row: LiveSegment): string {
    return `${this.#parts.account}/${row.id.toHex()}`
  }

  async #open(missing: readonly KeyedRow[]): Promise<Map<string, OpenSegment>> {
    const { reader, sealer, account, cache } = this.#parts
    const opened = new Map<string, OpenSegment>()
    const keep = (key: string, segment: OpenSegment) => {
      opened.set(key, segment)
      cache.set(key, segment, { size: segment.bytes })
    }
    const byHex = new Map(missing.map((one) => [one.row.id.toHex(), one]))
    for (let at = 0; at + HEADERS_PER_QUERY <= missing.length; at += HEADERS_PER_QUERY) {
      const ids = missing.slice(at, at + HEADERS_PER_QUERY).map(({ row }) => row.id)
      for (const { segment, sealed } of await reader.all<{ segment: Uint8Array; sealed: Uint8Array }>(selectHeaders, [
        account,
        ...ids,
      ])) {
        const hex = segment.toHex()
        const one = byHex.get(hex)
        if (!one) continue
        const bytes = sealer.open(blockAad(account, hex, headerBlock), sealed)
        keep(one.key, new OpenSegment(one.row, decodeHeader(bytes), bytes.length, this.#loader(one.key, one.row)))
      }
    }
    for (const { key, row } of missing) if (!opened.has(key)) keep(key, await openSegment(row, this.#loader(key, row)))
    return opened
  }

  #loader(key: string, row: LiveSegment): LoadBlock {
    const { reader, sealer, account, cache } = this.#parts
    const load = blockLoader(reader, sealer, account, row.id)
    return (number) => {
      if (number === headerBlock) return load(number)
      const place = `${key}/${number}`
      const kept = cache.get(place)
      if (kept instanceof Uint8Array) return kept
      return Promise.resolve(load(number)).then((bytes) => {
        cache.set(place, bytes, { size: bytes.length + 200 })
        return bytes
      })
    }
  }
}
