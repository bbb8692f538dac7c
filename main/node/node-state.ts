/** State types for the node process. */
import type { VivimError } from '../../node-core/contract/errors.ts'

/** The node's origin and a session token for it. */
export interface NodeAddress {
  /** `http://127.0.0.1:<port>` */
  origin: string
  token: string
}

export type NodeState =
  /** Starting or restarting. */
  | { readonly state: 'starting' }
  | { readonly state: 'ready' }
  /** Startup failed. `again` is true if it will be retried automatically. */
  | { readonly state: 'failed'; readonly error: VivimError; readonly again: boolean }
  /** Crashed too often. Restarts only at the user's request. */
  | { readonly state: 'given-up'; readonly ends: number }
  /** Stopped on request. */
  | { readonly state: 'stopped' }

/** An unexpected exit of the node. `at` is in epoch milliseconds. */
export interface Crash {
  readonly at: number
  /** The process's exit code: negative or above 128 where a signal or the system ended it. */
  readonly code: number
  /** Whether it had been ready. */
  readonly ready: boolean
  /** How long it ran, in milliseconds. */
  readonly ran: number
  /** The tail of its stderr. */
  readonly words: string
}
