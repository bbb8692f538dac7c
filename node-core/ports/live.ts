/** WebSocket channels. Each feature registers a channel that any connection can use. */
import type { Did } from '../contract/ids.ts'
import type { Capability, SessionId } from '../contract/method.ts'

/** The authenticated caller of a connection. */
export interface LiveCaller {
  readonly account: Did
  readonly session: SessionId
  /** The authenticated device; absent for sessions created from a sign-in link. */
  readonly device?: Did
  readonly capabilities: readonly Capability[]
}

/** One connection, as one channel sees it. */
export interface LiveLink {
  readonly caller: LiveCaller
  /** Aborted when the caller goes away, its session ends, or the node stops. */
  readonly signal: AbortSignal
  /**
   * Sends JSON values and bytes without blocking. A connection with too large a backlog is closed and catches up on
   * reconnect. Do not mutate `payload`: its encoding is cached across recipients.
   */
  send(payload: object, id?: number): void
  /** Resolves when what was sent has left this process, or the connection is gone. */
  drained(): Promise<void>
}

/** A channel's handler for one connection. */
export interface ChannelHandler {
  /** Called for one message at a time. A thrown error is sent as an `error` message and the connection stays open. */
  receive(payload: unknown, id: number | undefined): void | Promise<void>
  /** Called at each heartbeat while the client responds. */
  beat?(): void
  /** Called when the connection closes. */
  close?(): void
}

/** Handles one message type. */
export interface LiveChannel {
  /** The message `type`: lower-case letters and hyphens. */
  readonly type: string
  /** The capability required to use the channel. */
  readonly capability: Capability
  /** Called at a connection's first message of this kind. */
  open(link: LiveLink): ChannelHandler
}

/** One channel's view of an outgoing replication connection. */
export interface ReplicationLink {
  readonly account: number
  /** The other node's device, as verified at sign-in. */
  readonly device?: Did | undefined
  /** Aborted once the connection is gone. */
  readonly signal: AbortSignal
  /** Returns a message id that is unique within the connection. */
  number(): number
  /** Never blocks. A connection with too large a backlog is closed and reopened. */
  send(payload: object, id?: number): void
}

/** A channel's handler for one outgoing connection. Throwing closes the connection. */
export interface ReplicationHandler {
  receive(payload: unknown): void
  /** Called when the peer rejects a message. The id may belong to another channel. */
  refused(id: number): void
}

/** Handles one message type on outgoing replication connections. */
export interface ReplicationChannel {
  readonly type: string
  open(link: ReplicationLink): ReplicationHandler
}
