/** Tunnel providers, and the local endpoint that they forward to. Implementations: `adapters/tunnel`, `network/tunnel`. */
import type { Duplex } from 'node:stream'
import type { TunnelSettings, TunnelStep } from '../contract/tunnel.ts'

/** A failure whose message tells the user what to do. */
export class TunnelError extends Error {
  readonly code: 'program-missing' | 'connection' | 'certificate'
  readonly step: TunnelStep | undefined
  /** The page where the user takes `step`. */
  readonly link: string | undefined
  constructor(code: TunnelError['code'], message: string, options?: ErrorOptions & Partial<Pick<TunnelError, 'step' | 'link'>>) {
    super(message, options)
    this.code = code
    this.step = options?.step
    this.link = options?.link
  }
}

/** A loopback port of its own for tunnelled connections. They get none of loopback's privileges. */
export interface TunnelEndpoint {
  readonly port: number
  /** Passes on a visitor's connection. `client` is the visitor's IP address, for rate limits. */
  forward(stream: Duplex, client: string): void
  /** Obtains or renews the certificate, if TLS ends here. `usable` is false while there is no valid one. */
  certify(hostname: string): Promise<{ usable: boolean; error?: TunnelError | undefined }>
  /** Also ends every connection. */
  close(): void
}

export interface TunnelAttempt {
  readonly settings: TunnelSettings
  readonly endpoint: Pick<TunnelEndpoint, 'port' | 'forward'>
  readonly signal: AbortSignal
  /** Reports that connections to the origin `url` now lead to the endpoint. */
  connected(url: string): void
  /** Reports a problem that does not end the attempt. */
  warn(error: TunnelError): void
}

/** Holds one connection open. Resolves after `signal` aborts and everything has stopped; rejects if the connection ends. */
export type TunnelProvider = (attempt: TunnelAttempt) => Promise<void>

/** Where a tunnelled connection comes from. */
export interface TunnelSource {
  /** The visitor's IP address, if the provider reported it. */
  client(): string | undefined
  /** Whether an HTTP proxy in the tunnel sets `X-Forwarded-For`. */
  readonly proxied: boolean
}
