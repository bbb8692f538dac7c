/** The tunnel, and anonymous requests through Tor. See docs/tunnel.md and docs/tor.md. */
export type { TorRoute } from './tor-route.ts'
export type { Tunnel } from './tunnel.ts'
