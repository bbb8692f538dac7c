/** The route by which `vivim doctor` learns how a request looks after it has passed the reverse proxy. */
import { z } from 'zod'

export const proxyCheck = {
  path: '/.well-known/vivim/proxy-check',
  /** More than the 1 MB that nginx allows by default. */
  uploadBytes: 3_000_000,
} as const

/** It holds no address of the proxy or of the node, because anyone can ask. */
export const seenRequest = z.object({
  instance: z.string(),
  looksLocal: z.boolean(),
  isProxied: z.boolean(),
  isTrusted: z.boolean(),
  namesClient: z.boolean(),
  hasPublicHost: z.boolean(),
  isSecure: z.boolean(),
})
export type SeenRequest = z.output<typeof seenRequest>
