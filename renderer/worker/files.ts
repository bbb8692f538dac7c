/** Decides which requests the cached UI files serve. */

/** A build output: its URL path and hex SHA-256. */
export interface BuiltFile {
  readonly path: string
  readonly digest: string
}

/** Served for every client-side route. */
export const pageFile = '/index.html'

/** First path segments that belong to the node, not the UI. */
const serverPrefixes = ['api', 'actor', 'healthz', 'readyz', 'metrics', '.well-known', 'oauth', 'ws', 'pds', 'link']

/** The file that serves a request, or undefined to use the network. Matches only same-origin GETs, never API requests. */
export function fileFor(
  { method, url, mode }: { method: string; url: string; mode: string },
  origin: string,
  files: ReadonlySet<string>,
): string | undefined {
  const address = new URL(url)
  if (method !== 'GET' || address.origin !== origin) return undefined
  const { pathname } = address
  if (mode !== 'navigate') return files.has(pathname) ? pathname : undefined
  const [first = ''] = pathname.slice(1).split('/')
  const isScreen = !serverPrefixes.includes(first) && !(pathname.split('/').at(-1) ?? '').includes('.')
  return isScreen && files.has(pageFile) ? pageFile : undefined
}
