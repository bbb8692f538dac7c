/** Public responses. Each URL has one cacheable form and redirects to the other, because many CDNs ignore `Vary`. */
import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { isImage } from '../../../render/job.ts'
import { ACTIVITY_JSON } from '../vocabulary.ts'
import type { SiteResponse } from './routes.ts'

export const HTML = 'text/html; charset=utf-8'
/** Also the longest time for which a cache may show a revoked post. */
export const MAX_AGE_SECONDS = 60
const MAX_CACHED_CHARACTERS = 8_000_000

/** The cache lifetime in seconds, ending no later than the first of `posts` expires. */
export const lifetime = (now: number, posts: readonly { expires?: number | undefined }[]): number =>
  Math.max(0, Math.min(MAX_AGE_SECONDS, ...posts.flatMap(({ expires }) => (expires ? Math.floor((expires - now) / 1000) : []))))

export const publicHeaders = (type: string, version: string, seconds = MAX_AGE_SECONDS): Record<string, string> => ({
  'content-type': type,
  'cache-control': `public, max-age=${seconds}, must-revalidate`,
  'cross-origin-resource-policy': 'cross-origin',
  'etag': `"${hash('sha256', version, 'base64url')}"`,
  'vary': 'Accept',
})

/** Anything but an image, audio or video is a download, and nothing can run on the server's origin. */
export function mediaHeaders(type: string, version: string, seconds: number): Record<string, string> {
  const inline = isImage(type) || /^(?:audio|video)\/[a-z\d-]+$/.test(type)
  return {
    ...publicHeaders(inline ? type : 'application/octet-stream', version, seconds),
    'content-disposition': inline ? 'inline' : 'attachment',
    'content-security-policy': "default-src 'none'; sandbox",
  }
}

export const cacheable = (type: string, body: string, seconds?: number): SiteResponse => ({
  headers: publicHeaders(type, body, seconds),
  body,
})
export const json = (document: object, type = ACTIVITY_JSON): SiteResponse => cacheable(type, JSON.stringify(document))
export const redirect = (location: string, status = 302): SiteResponse => ({ status, headers: { location } })

/** Reuses the text rendered for equal `inputs`. Callers load and authorize the inputs on every request, so nothing goes stale. */
export type RenderCache = (inputs: readonly unknown[], render: () => Promise<string>) => Promise<string>

export function createRenderCache(): RenderCache {
  const cache = new LRUCache<string, string, () => Promise<string>>({
    max: 1000,
    maxSize: MAX_CACHED_CHARACTERS,
    sizeCalculation: (text) => text.length,
    ignoreFetchAbort: true,
    fetchMethod: (_key, _stale, { context: render }) => render(),
  })
  return (inputs, render) => cache.forceFetch(hash('sha256', JSON.stringify(inputs)), { context: render })
}
