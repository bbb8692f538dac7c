import type { Peer } from '../../ports/p2p.ts'

/** A signal that aborts after `milliseconds`, when the peer stops, or with one of `others`. */
export const within = (peer: Peer, milliseconds: number, ...others: AbortSignal[]): AbortSignal =>
  AbortSignal.any([peer.stopped, AbortSignal.timeout(milliseconds), ...others])
