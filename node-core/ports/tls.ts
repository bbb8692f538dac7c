/** A TLS key and certificate, which may be replaced while the server runs. */
export interface TlsPair {
  /** PEM. */
  readonly key: string
  readonly cert: string
  /** A certificate without IP addresses, served to clients that send a server name (SNI). */
  readonly byName?: TlsPair
}
export interface Tls {
  readonly pair: TlsPair
  /** The host names and addresses currently covered, in lower case. May include `*.` wildcards. */
  readonly names: readonly string[]
  /** Calls `changed` on each renewal, for the lifetime of the node. */
  onChange(changed: (pair: TlsPair) => void): void
  /** The root certificate for users to install; absent if the certificate was issued externally. */
  readonly root?: TlsRoot
}
export interface TlsRoot {
  /** DER. */
  readonly bytes: Uint8Array
  /** SHA-256, as systems show it: pairs of hexadecimal digits. */
  readonly fingerprint: string
}
