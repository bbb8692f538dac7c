/**
 * Cache of serialized responses. Compression fits nearly four times as many pages; hot pages are also kept uncompressed.
 * Decompressing a page is about 20 times faster than rebuilding it.
 */
import { promisify } from 'node:util'
import { constants, zstdCompress, zstdDecompressSync } from 'node:zlib'
import { Encoded } from '../../../contract/method.ts'
import { createCache } from './cache.ts'

export interface Page {
  /** Shared by the compressed and uncompressed copies. */
  readonly about: PageMetadata
  readonly body: Encoded
}
export interface PageMetadata {
  /** The latest commit at which the page was known to be valid. */
  generation: number
  /** The conversation version the page was built from. */
  readonly version: number
  readonly etag: string
}
export interface PageCache {
  get(key: string): Page | undefined
  set(key: string, about: PageMetadata, text: string): Page
  /** Resolves when pending compression has finished. */
  settled(): Promise<void>
}

interface Packed {
  readonly about: PageMetadata
  readonly bytes: Uint8Array
  /** The compression dictionary used. */
  readonly dictionary: Buffer | undefined
  readonly size: number
  asked: number
}

const compress = promisify(zstdCompress)
const params = { [constants.ZSTD_c_compressionLevel]: 7 }
/** Maximum concurrent compressions. Further pages are not cached. */
const MAX_COMPRESSIONS = 32
/** Hits after which a page is also cached uncompressed. */
const PROMOTE_AFTER_HITS = 8
/** Fraction of the budget for uncompressed pages. */
const UNCOMPRESSED_SHARE = 1 / 10
/**
 * The first pages form the compression dictionary, since pages share field names and vocabulary. This shrinks a 19 KB page
 * by a sixth; a 100 KB dictionary saved little more and was 50% slower. Level 7 is 5% smaller than level 2 and costs 0.2 ms
 * off the main thread.
 */
const dictionaryBytes = 48 * 1024
/** Estimated per-entry overhead, in bytes. */
const overhead = 400

/** `limit` is the total budget in bytes. */
export function createPageCache(limit: number): PageCache {
  const open = createCache<Page>(limit * UNCOMPRESSED_SHARE)
  const packed = createCache<Packed>(limit * (1 - UNCOMPRESSED_SHARE))
  const packing = new Map<string, PageMetadata>()
  let last: Promise<unknown> = Promise.resolve()
  const sampled = sampler()

  async function pack(key: string, about: PageMetadata, plain: Uint8Array): Promise<void> {
    packing.set(key, about)
    try {
      // The compressor allocates a full `chunkSize` buffer, so copy out only the used bytes.
      const dictionary = sampled(plain)
      const options = { params, dictionary, chunkSize: Math.max(64, plain.length), pledgedSrcSize: plain.length }
      const bytes = unpooledCopy(await compress(plain, options))
      if (packing.get(key) === about)
        packed.set(
          key,
          { about, bytes, dictionary, size: plain.length, asked: 0 },
          { size: bytes.length + key.length + overhead },
        )
    } finally {
      if (packing.get(key) === about) packing.delete(key)
    }
  }

  return {
    get(key) {
      const page = open.get(key)
      if (page) return page
      const small = packed.get(key)
      if (!small) return undefined
      const { about, bytes, dictionary, size } = small
      const plain = zstdDecompressSync(bytes, { dictionary, chunkSize: Math.max(64, size + 1) })
      const opened = { about, body: new Encoded(plain, about.etag) }
      if (++small.asked % PROMOTE_AFTER_HITS === 0) open.set(key, opened, { size: size + key.length + overhead })
      return opened
    },
    set(key, about, text) {
      open.delete(key)
      packed.delete(key)
      packing.delete(key)
      const bytes = Buffer.from(text)
      if (packing.size < MAX_COMPRESSIONS) last = Promise.all([last, pack(key, about, bytes)])
      return { about, body: new Encoded(bytes, about.etag) }
    },
    async settled() {
      await last
    },
  }
}

/** Collects pages into a dictionary. Returns undefined until it has enough. */
function sampler(): (page: Uint8Array) => Buffer | undefined {
  let dictionary: Buffer | undefined
  let pieces: Uint8Array[] = []
  let bytes = 0
  return (page) => {
    if (dictionary) return dictionary
    pieces.push(page)
    bytes += page.length
    if (bytes >= dictionaryBytes) {
      dictionary = Buffer.concat(pieces).subarray(0, dictionaryBytes)
      pieces = []
    }
    return undefined
  }
}

/** Copies into an unpooled buffer. A pooled one would retain its whole 64 KiB slab. */
function unpooledCopy(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafeSlow(bytes.length)
  copy.set(bytes)
  return copy
}
