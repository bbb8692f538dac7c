/** The tunnel, and anonymous requests through Tor. See docs/operating/tunnel.md and docs/operating/tor.md. */
export type { TorRoute } from './tor-route.ts'
export type { Tunnel } from './tunnel.ts'
