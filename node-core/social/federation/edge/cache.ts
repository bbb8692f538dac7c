/**
 * The edge's cache, in memory. Invariants: every entry comes from a verified statement, no entry outlives the expiry of a
 * post in it, and a stale entry is served only if the origin cannot confirm or replace it.
 */

import { setTimeout as delay } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Clock } from '../../../ports/clock.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import { MAX_AGE_SECONDS, mediaHeaders } from '../site/responses.ts'
import type { Origin } from './origin.ts'
import { type Content, renderResource } from './render.ts'
import type { VerifiedStatement } from './statement.ts'

interface Entry extends Content, Pick<VerifiedStatement, 'account' | 'issued' | 'versions'> {
  readonly freshUntil: number
  readonly usableUntil: number
}
export interface EdgeCache {
  fresh(path: string): Content | undefined
  /** Asks the origin, and falls back on a stale copy. Undefined if the path is not public. Errors: those of `Origin`. */
  load(path: string): Promise<{ content: Content; stale: boolean } | undefined>
  /** Polls the index of each cached author until `signal` aborts, and drops what was revoked or edited. */
  watch(signal: AbortSignal): Promise<void>
}
interface CacheDeps {
  readonly origin: Origin
  readonly clock: Clock
  readonly maxBytes: number
  readonly staleMs: number
  /** The edge's public origin. */
  base(): string
  /** Called when the origin starts to fail. */
  onFailure(error: unknown): void
}

const MAX_ENTRIES = 20_000
const ENTRY_OVERHEAD_BYTES = 2048
/** How long a browser may keep a response, which adds to the delay of a revocation. */
const BROWSER_SECONDS = 10
const POLL_MS = 2000
/** With `LOADS_PER_WINDOW`, this keeps the edge under the origin's default rate limit, so readers cannot starve the polls. */
const POLL_GAP_MS = 100
const LOADS_PER_WINDOW = 200
/** As long as the `Retry-After` of a refused load. */
const LOAD_WINDOW_MS = 10_000
const MAX_CONCURRENT_LOADS = 32

export function createEdgeCache({ origin, clock, maxBytes, staleMs, base, onFailure }: CacheDeps): EdgeCache {
  const entries = new LRUCache<string, Entry>({
    max: MAX_ENTRIES,
    maxSize: maxBytes,
    sizeCalculation: ({ body }) => body.length + ENTRY_OVERHEAD_BYTES,
  })
  const loading = new Map<string, Promise<Entry | undefined>>()
  /** Accounts whose last poll failed. Their stale entries are served without waiting for a timeout. */
  let offline = new Set<Did>()
  let failing = false
  const mayLoad = createRateLimiter(clock, LOADS_PER_WINDOW, LOAD_WINDOW_MS)

  function failed(error: unknown): void {
    if (!failing) onFailure(error)
    failing = true
  }

  async function contentOf(path: string, { resource, expires }: VerifiedStatement): Promise<Content> {
    const seconds = expires === undefined ? BROWSER_SECONDS : 0
    if (resource.kind === 'index') throw new VivimError('proof-invalid')
    if (resource.kind !== 'file') return renderResource(resource, base(), seconds)
    const headers = mediaHeaders(resource.mediaType, resource.sha256, seconds)
    const known = entries.peek(path)
    const unchanged = known && known.headers['etag'] === headers['etag']
    return { headers, body: unchanged ? known.body : await origin.file(path, resource.sha256) }
  }

  async function fetchEntry(path: string): Promise<Entry | undefined> {
    const statement = await origin.statement(path)
    const now = clock.now()
    if (!statement || (statement.expires ?? Infinity) <= now) return void entries.delete(path)
    const { account, issued, versions, expires = Infinity } = statement
    const entry = {
      ...(await contentOf(path, statement)),
      account,
      issued,
      versions,
      freshUntil: Math.min(expires, now + MAX_AGE_SECONDS * 1000),
      usableUntil: Math.min(expires, now + Math.max(staleMs, MAX_AGE_SECONDS * 1000)),
    }
    entries.set(path, entry)
    // A post's page has two paths. Either may be asked for first while the origin sleeps.
    if (statement.resource.kind === 'post') {
      const page = new URL(statement.resource.post.url).pathname
      const id = path.slice(-26)
      if (/^\/@[^/]+\/\w{26}$/.test(page) && page.endsWith(id)) entries.set(path.startsWith('/acu/') ? page : `/acu/${id}`, entry)
    }
    failing = false
    return entry
  }

  function fetchOnce(path: string): Promise<Entry | undefined> {
    const known = loading.get(path)
    if (known) return known
    if (loading.size >= MAX_CONCURRENT_LOADS || !mayLoad('origin')) throw new VivimError('too-many-requests')
    const attempt = fetchEntry(path).finally(() => loading.delete(path))
    attempt.catch(failed)
    loading.set(path, attempt)
    return attempt
  }

  function usable(path: string): Entry | undefined {
    const entry = entries.get(path)
    return entry && clock.now() < entry.usableUntil ? entry : undefined
  }

  async function poll(account: Did, paths: readonly string[]): Promise<void> {
    const index = await origin.statement(`/actor/${account}`)
    for (const path of paths) {
      const entry = entries.peek(path)
      if (entry?.account !== account || (index && entry.issued > index.issued)) continue
      if (!index || Object.entries(entry.versions).some(([id, version]) => index.versions[id] !== version)) entries.delete(path)
    }
  }

  async function pollAll(signal: AbortSignal): Promise<void> {
    for (const [path, { usableUntil }] of [...entries]) if (usableUntil <= clock.now()) entries.delete(path)
    const unreachable = new Set<Did>()
    for (const [account, cached] of Map.groupBy(entries, ([, entry]) => entry.account)) {
      await poll(
        account,
        cached.map(([path]) => path),
      ).catch((error: unknown) => {
        signal.throwIfAborted()
        unreachable.add(account)
        failed(error)
      })
      await delay(POLL_GAP_MS, undefined, { signal })
    }
    offline = unreachable
    if (offline.size === 0 && entries.size > 0) failing = false
  }

  return {
    fresh(path) {
      const entry = entries.get(path)
      return entry && clock.now() < entry.freshUntil ? entry : undefined
    },
    async load(path) {
      const kept = usable(path)
      if (kept && offline.has(kept.account)) return { content: kept, stale: true }
      try {
        const content = await fetchOnce(path)
        return content && { content, stale: false }
      } catch (error) {
        // Read again, because a poll may have dropped the entry meanwhile.
        const content = usable(path)
        if (!content) throw error
        return { content, stale: true }
      }
    },
    async watch(signal) {
      try {
        for (;;) {
          await delay(POLL_MS, undefined, { signal })
          await pollAll(signal)
        }
      } catch (error) {
        if (!signal.aborted) throw error
      }
    },
  }
}
