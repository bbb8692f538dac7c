/** Outbound HTTP requests. Adapter: `adapters/web/guarded.ts`. */
import { VivimError } from '../contract/errors.ts'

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

export interface HttpRequest {
  /** Makes the request a POST, which follows no redirects. */
  readonly body?: Uint8Array | string
  /** A function is called again for each redirect, so that it can sign the new URL. */
  readonly headers?: Record<string, string> | ((url: URL) => Record<string, string> | Promise<Record<string, string>>)
  /** Maximum response size in bytes. */
  readonly limit: number
  /** Total time in milliseconds. Defaults to ten seconds. */
  readonly timeout?: number
  /** Fails the request if nothing is sent or received for this many milliseconds. */
  readonly idleTimeout?: number
  readonly signal?: AbortSignal | undefined
}
export interface HttpResponse extends WebResponse {
  readonly status: number
  /** Names are lower-case. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
}
export interface HttpClient extends Web {
  /** Returns the response whatever its status. Errors: `bad-request`, `forbidden`, `too-large`, `peer-unreachable`. */
  request(url: string, request: HttpRequest): Promise<HttpResponse>
  /** Throws what `request` would throw before it connects. */
  check(url: string): Promise<void>
}

/** A name's TXT records; none if the lookup fails. */
export type TxtLookup = (name: string) => Promise<string[]>

/** Whether a host name without a port stands for this machine, whatever DNS says. */
export const isLoopbackHost = (host: string): boolean => /^(localhost|127(\.\d{1,3}){3}|::1|\[::1\])$/.test(host)

/** Unlike other failures to reach a server, this one does not pass by itself. */
export class TooManyRedirects extends VivimError {}
