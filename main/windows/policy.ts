/** Navigation, permission and routing rules for the renderer. Deny by default. */
import { isFramePage, PROBE_HEADER, pageHeadersOf } from '../../node-core/contract/http/page-policy.ts'

export const scheme = 'app'
export const pageOrigin = `${scheme}://vivim`

const isOwn = (url: string): boolean => {
  const target = parse(url)
  return target?.protocol === `${scheme}:` && target.host === 'vivim'
}

/** Allows navigation to UI routes only, never to API responses or files. */
export const mayNavigate = (url: string): boolean => {
  const route = routeOf(url)
  return route.to === 'page' && route.path === 'index.html'
}

/**
 * A model-written page can navigate its own frame, so only the pages for frames are allowed. Otherwise it could open `/api/`, and
 * the app would pass that request to the node with the user's session.
 */
export const mayNavigateFrame = (url: string): boolean => {
  const route = routeOf(url)
  return route.to === 'page' && isFramePage(`/${route.path}`)
}

/** Whether a URL may be opened in the default browser or mail app. */
export const mayOpenOutside = (url: string): boolean => {
  const target = parse(url)
  if (!target || target.username || target.password) return false
  return target.protocol === 'https:' || target.protocol === 'http:' || target.protocol === 'mailto:'
}

/** Allowed permissions: writing to the clipboard, full-screen video, and the camera and microphone for calls. */
const allowedPermissions: readonly string[] = ['clipboard-sanitized-write', 'fullscreen', 'media']

/** Grants allowed permissions only to the app's own UI in a top-level frame. */
export const isPermissionAllowed = (permission: string, url: string, isMainFrame: boolean, details: object = {}): boolean =>
  allowedPermissions.includes(permission) && isMainFrame && mayNavigate(url) && !isScreenCapture(details)

/** Before version 45, Electron reports screen capture as a `media` request without media types. */
const isScreenCapture = (details: object): boolean =>
  'mediaTypes' in details && Array.isArray(details.mediaTypes) && details.mediaTypes.length === 0

/** The destination of an `app://` request. */
export type Route = { to: 'node'; target: string } | { to: 'page'; path: string } | { to: 'nowhere' }

/** Routes `app://vivim/api/…` to the node and other paths to UI files. */
export function routeOf(url: string): Route {
  const target = isOwn(url) ? parse(url) : undefined
  if (!target) return { to: 'nowhere' }
  if (target.pathname.startsWith('/api/')) return { to: 'node', target: target.pathname + target.search }
  const path = fileOf(target.pathname)
  return path === undefined ? { to: 'nowhere' } : { to: 'page', path }
}

/**
 * Maps a URL path to a file in the UI folder. Returns undefined if it could escape the folder. Paths without an extension
 * are client-side routes and map to index.html.
 */
function fileOf(pathname: string): string | undefined {
  if (pathname === '/') return 'index.html'
  const parts = pathname.slice(1).split('/')
  if (!parts.every((part) => /^[A-Za-z0-9_-][A-Za-z0-9._-]*$/.test(part))) return undefined
  return pathname.includes('.') ? parts.join('/') : 'index.html'
}

/** Response headers for a UI file. `path` is relative to the UI folder. */
export const headersOf = (path: string): Readonly<Record<string, string>> => ({
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  ...pageHeadersOf(`/${path}`),
})

/** Lets the UI and its check frame reach `probe` (see `network-probe.ts`), and tells the UI that address. */
export function headersWithProbe(path: string, probe: string | undefined): Readonly<Record<string, string>> {
  const headers = headersOf(path)
  if (!probe || (path !== 'index.html' && path !== 'artifact-check.html')) return headers
  const policy = (headers['content-security-policy'] ?? '').replace("connect-src 'self'", `connect-src 'self' ${probe}`)
  return { ...headers, 'content-security-policy': policy, [PROBE_HEADER]: probe }
}

const mediaTypes: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
  png: 'image/png',
  woff2: 'font/woff2',
  txt: 'text/plain; charset=utf-8',
  json: 'application/json',
  zip: 'application/zip',
  webmanifest: 'application/manifest+json',
}
/** Returns a UI file's media type, or undefined for an unsupported extension. */
export const mediaTypeOf = (path: string): string | undefined => mediaTypes[path.slice(path.lastIndexOf('.') + 1)]

const parse = (url: string): URL | undefined => (URL.canParse(url) ? new URL(url) : undefined)
