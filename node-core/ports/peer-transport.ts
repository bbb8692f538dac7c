import type { Did } from '../contract/ids.ts'

/** An authenticated HTTP client for another node. Error: `unavailable` if it is unreachable. */
export interface PeerTransport {
  /** Sends one request: a CBOR POST with `body`, otherwise a GET. Does not follow redirects. */
  ask(path: string, body: Uint8Array | undefined, signal: AbortSignal): Promise<{ status: number; body: Uint8Array }>
}

/** A live connection with another node; messages are DAG-CBOR. */
export interface PeerLink {
  send(message: Uint8Array): void
  /** The next message, or undefined after close. Do not call concurrently. */
  next(): Promise<Uint8Array | undefined>
  /** Aborted once the connection is gone. */
  readonly gone: AbortSignal
  close(): void
}

/** A transport that also supports persistent connections. */
export interface LivePeerTransport extends PeerTransport {
  /** Opens a live connection. Errors: `unavailable`, `unauthenticated`. */
  connect(signal: AbortSignal): Promise<PeerLink>
}

/** An unauthenticated client for another node. Errors: `unavailable`; `certificate-unknown` for an untrusted certificate. */
export interface PeerAddress {
  /** POSTs JSON to a public method. */
  post(path: string, json: string, signal: AbortSignal): Promise<{ status: number; body: Uint8Array }>
  /** Returns an authenticated transport. `token` supplies the current token, or a new one when passed a rejected token. */
  transport(token: (refused?: string) => Promise<string>): LivePeerTransport
}

/** A certificate authority for the user to verify: its root certificate (DER) and SHA-256 fingerprint. */
export interface PeerAuthority {
  readonly certificate: Uint8Array
  readonly fingerprint: string
}

export interface Peers {
  /**
   * `url` is an origin or a peer URL. If `authority` is given, it is the only trusted root certificate. With `instance`,
   * the node is also looked for over libp2p, and at the HTTPS origins that `others` returns.
   */
  at(url: string, authority?: Uint8Array, instance?: Did, others?: () => readonly string[]): PeerAddress
  /**
   * Fetches a node's untrusted root certificate without sending a request. Returns undefined for trusted certificates and
   * plain HTTP. Errors: `unavailable`; `certificate-unknown` if no root is presented.
   */
  authorityAt(url: string, signal: AbortSignal): Promise<PeerAuthority | undefined>
}
