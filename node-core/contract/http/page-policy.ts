/**
 * Security headers for the UI, shared by the HTTP server and the desktop window.
 * Artifacts are untrusted HTML, shown in an opaque-origin frame without network access:
 * - still: scripts are disabled, because no cross-browser policy blocks their WebRTC and DNS lookups.
 * - live: scripts run. Used only if `/artifact-check.html` confirms that the browser enforces `Connection-Allowlist`.
 * Invariant: nested frames (srcdoc, about:blank, javascript:) inherit the policy.
 */

/** The header that gives the isolation check an address to probe, when the UI itself is not served over the network. */
export const PROBE_HEADER = 'vivim-network-probe'

/** The CSP for the UI and its workers. Only the node's own files can be framed. */
export const pagePolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "font-src 'self'",
  "connect-src 'self'",
  "img-src 'self' blob: data:",
  "media-src 'self' blob:",
  "manifest-src 'self'",
  "worker-src 'self'",
  "frame-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ')

/** sha256 of the one script in `renderer/public/artifact-still.html`, which the build copies to `artifact-live.html`; a test compares. */
export const artifactScript = 'sha256-HIZkpgjXQE6BPcMZe3fYFWmO7h9SGvX/vpcCeKJlaRc='
/** sha256 of the one script in `renderer/public/artifact-check.html`; a test compares. */
export const checkScript = 'sha256-V1mWumOZ1kRHkql++IJGKNpHBgweqw6cTWa8uutN+p4='

const artifactPolicy = (scripts: string): string =>
  [
    'sandbox allow-scripts',
    "default-src 'none'",
    `script-src ${scripts}`,
    "style-src 'unsafe-inline'",
    'img-src data: blob:',
    'font-src data:',
    'media-src data: blob:',
    "connect-src 'none'",
    "frame-src 'none'",
    "worker-src 'none'",
    "object-src 'none'",
    "manifest-src 'none'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'self'",
  ].join('; ')

/** An empty allowlist blocks requests, DNS lookups and WebRTC. */
const noConnections = '()'

const frames: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '/artifact-still.html': {
    'content-security-policy': artifactPolicy(`'${artifactScript}'`),
    'connection-allowlist': noConnections,
  },
  '/artifact-live.html': {
    'content-security-policy': artifactPolicy("'unsafe-inline'"),
    'connection-allowlist': noConnections,
  },
  '/artifact-check.html': {
    'content-security-policy': `default-src 'none'; script-src '${checkScript}'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'self'`,
    'connection-allowlist': noConnections,
  },
}

/** These workers dial the node's relay or its other addresses, which can be any host. They render nothing and load no other code. */
const dialingWorker = /^\/assets\/(?:webtransport|address)-worker-[\w-]+\.js$/
const dialingPolicy = "default-src 'none'; connect-src https:"
/** It stores the app's files, and sends queued changes to any of the node's addresses. */
const serviceWorkerPolicy = "default-src 'none'; connect-src 'self' https:"

/** Mermaid reads other people's text in this worker, which has no document and can load only the UI's own scripts. */
const diagramWorker = /^\/assets\/diagram-worker-[\w-]+\.js$/
const diagramPolicy = "default-src 'none'; script-src 'self'"

function policyOf(path: string): string {
  if (path === '/service-worker.js') return serviceWorkerPolicy
  return dialingWorker.test(path) ? dialingPolicy : diagramWorker.test(path) ? diagramPolicy : pagePolicy
}

export const isFramePage = (path: string): boolean => Object.hasOwn(frames, path)

/** Security headers for a UI file. `path` starts with a slash. */
export const pageHeadersOf = (path: string): Readonly<Record<string, string>> => ({
  'content-security-policy': policyOf(path),
  // Otherwise, displaying a link would leak its host name through DNS.
  'x-dns-prefetch-control': 'off',
  // The UI also serves link shares, which must stay out of search engines.
  'x-robots-tag': 'noindex, nofollow',
  ...(isFramePage(path) ? frames[path] : {}),
})
