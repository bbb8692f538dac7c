/** The route by which `vivim doctor` learns how a request looks after it has passed the reverse proxy. */

export const proxyCheck = {
  path: '/.well-known/vivim/proxy-check',
  /** More than the 1 MB that nginx allows by default. */
  uploadBytes: 3_000_000,
} as const

/** It holds no address of the proxy or of the node, because anyone can ask. */
export interface SeenRequest {
  readonly instance: string
  readonly looksLocal: boolean
  readonly isProxied: boolean
  readonly isTrusted: boolean
  readonly namesClient: boolean
  readonly hasPublicHost: boolean
  readonly isSecure: boolean
}
