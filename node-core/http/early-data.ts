/** TLS 1.3 and QUIC let a client send a request before the handshake ends, and an eavesdropper can replay that request. */
import type { IncomingMessage } from 'node:http'

/**
 * Whether a proxy marked the request as early data (RFC 8470) although a replay would have an effect. Reading a share link
 * counts as a write, because it uses up a view.
 */
export const isEarlyWrite = ({ method, url = '', headers }: IncomingMessage): boolean =>
  headers['early-data'] !== undefined && ((method !== 'GET' && method !== 'HEAD') || url.startsWith('/s/'))
