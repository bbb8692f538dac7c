/** Outbound HTTP requests. Adapter: `adapters/web/guarded.ts`. */

/** A fully buffered response. */
export interface WebResponse {
  /** The final URL after redirects. */
  readonly url: string
  readonly body: Uint8Array
}
export interface Web {
  /**
   * GETs an HTTPS URL. Errors: `bad-request` (not a plain HTTPS URL), `forbidden` (non-public address), `not-found` (status
   * other than 200), `too-large` (over `limit` bytes), `unavailable` (no response).
   */
  get(url: string, options: { accept: string; limit: number; signal: AbortSignal }): Promise<WebResponse>
}

/** DNS resolution. */
export interface DnsResolver {
  /** Every address of a host, IPv4 and IPv6; rejects where it has none. */
  addressesOf(host: string): Promise<string[]>
}
