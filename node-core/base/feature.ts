/** The interface between a feature and the node. `app/features.ts` lists the features. */

import type { KeyObject } from 'node:crypto'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Registry } from '@prometheus-io/client'
import type { FastifyPluginAsync } from 'fastify'
import type { Config } from '../config/config.ts'
import type { Did } from '../contract/ids.ts'
import type { Handlers, Method } from '../contract/method.ts'
import type { Logger } from '../http/problems.ts'
import type { ChangedRecord } from '../log/append.ts'
import type { Blobs } from '../ports/blobs.ts'
import type { Clock, RandomBytes } from '../ports/clock.ts'
import type { LiveChannel } from '../ports/live.ts'
import type { PresenceStore } from '../ports/presence.ts'
import type { PubSub } from '../ports/pubsub.ts'
import type { KeysOf } from '../ports/sealer.ts'
import type { Reader } from '../ports/storage.ts'
import type { Tls } from '../ports/tls.ts'
import type { TunnelSource } from '../ports/tunnel.ts'
import type { AccountHost, OpenAccount } from './accounts.ts'
import type { Cache } from './cache/types.ts'
import type { Exporter } from './exporter.ts'
import type { Changes } from './live/changes.ts'
import type { Problems } from './problems/index.ts'
import type { Records } from './records/index.ts'
import type { Scheduler } from './scheduler.ts'
import type { SharedRows } from './shared-rows.ts'
import type { Writer } from './writer.ts'

/**
 * `contentOnly`: the commit only added library content, so records and devices are unchanged, and nothing was deleted.
 * `records`: apart from adding library content, this node only changed these records. Undefined if anything may have changed.
 * `midImport`: it only holds batches of an import that is running, or that follows a growing session.
 * `libraryOnly`: it only holds events of the library and of imports. They may delete conversations, but change no record.
 */
export type CommitListener = (
  account: number,
  contentOnly: boolean,
  records?: readonly ChangedRecord[],
  midImport?: boolean,
  libraryOnly?: boolean,
) => void

export interface FeatureContext {
  readonly config: Config
  readonly logger: Logger
  readonly metrics: Registry
  readonly clock: Clock
  readonly random: RandomBytes
  /** Runs `run` later, without keeping the process alive. Returns a function that cancels it. */
  after(milliseconds: number, run: () => void): () => void
  /** Runs background work. Take a `scope` of it. */
  readonly scheduler: Scheduler
  /** Returns a handler that logs an error of background work. */
  failed(task: string): (error: unknown) => void
  /** The node's own key. */
  readonly instance: { readonly did: Did; readonly privateKey: KeyObject }
  /** The accounts that are open on this node. */
  accounts(): readonly OpenAccount[]
  /** Error: `unavailable` if the account is not open. */
  accountOf(did: Did): OpenAccount
  /** Usable once all features are created. */
  readonly host: AccountHost
  readonly keysOf: KeysOf
  records(account: Did): Records
  /** By name. Each cache adds itself, so that the sweep finds it. */
  readonly caches: Map<string, Cache<unknown>>
  readonly sharedRows: SharedRows
  readonly changes: Changes
  readonly problems: Problems
  readonly reader: Reader
  readonly writer: Pick<Writer, 'append' | 'execute' | 'shrink'>
  /** A blob that no record or conversation refers to is swept a day after it was stored. */
  readonly blobs: Blobs
  readonly pubsub: PubSub
  readonly presence: PresenceStore
  /** Calls `listener` with the account's local number after each commit to its log, local or synced. */
  onCommit(listener: CommitListener): void
}

type Expanded<Part> = Part extends 'storage' ? 'accountOf' | 'caches' | 'changes' | 'keysOf' | 'reader' | 'writer' : Part
/** The parts of the context that a feature uses. `storage` stands for those that read and write encrypted rows. */
export type ContextWith<Part extends keyof FeatureContext | 'storage'> = Pick<FeatureContext, Expanded<Part>>

/** Hands connections that did not arrive at the node's own port to its HTTP server. */
export interface Listeners {
  acceptPeer(socket: Duplex): void
  acceptTunnel(socket: Socket, source: TunnelSource): void
  acceptBrowser(stream: Duplex, peer: string): void
  /** Moves the node's port to another address. Absent if it has no port. Error: `cannot-listen`. */
  rebind?: ((host: string, tls: Tls | undefined) => Promise<void>) | undefined
}

export interface Unsent {
  /** Messages that have not left this computer. */
  messages: number
  /** Whether something is being sent, so that waiting can help. */
  isSending: boolean
  /** Messages are leaving steadily, and only a relay's rate holds back the rest. */
  needsTime?: boolean | undefined
}

export interface FeatureHooks {
  /** Routes outside the contract, in their own Fastify scope. They are rate limited, and get no authentication. */
  readonly routes?: FastifyPluginAsync
  /** WebSocket message types. */
  readonly channels?: readonly LiveChannel[]
  /** Adds files to an account's export. */
  readonly exporter?: Exporter
  /** Background tasks. The node calls their hooks as it does the feature's. */
  readonly tasks?: readonly FeatureHooks[]
  /** Loads the state of an account that opens while the node runs, before any feature's `openAccount`. */
  prepareAccount?(account: OpenAccount): void | Promise<void>
  /** Called for each account at startup, and for each account that is opened later. */
  openAccount?(account: OpenAccount): void | Promise<void>
  /** Writes pending edits to the log, before an account closes or the computer sleeps. */
  flush?(): Promise<void>
  /** Waits for work that runs outside the scheduler, apart from retries. */
  idle?(): Promise<void>
  /** Ends an account's sessions and streams, before any feature's `closeAccount`. */
  disconnectAccount?(account: OpenAccount): void | Promise<void>
  /**
   * Called when an account closes while the node runs, with its keys still available. Drop everything that is kept in memory
   * for it: another process may change the account before it opens here again. Writes may fail.
   */
  closeAccount?(account: OpenAccount): void | Promise<void>
  /** Called once the node is listening. Not called when a CLI command opens the store without serving it. */
  start?(listeners: Listeners): void | Promise<void>
  /** Called instead of `start` if the node runs without the network, as when an agent has started it. */
  startOffline?(): void
  /** Called after `startOffline` if the node may still dial the account's other computers, to sync. */
  startSync?(): void
  /** Called once, before the first `sendWaiting`. */
  prepareStop?(): void
  /**
   * Called repeatedly for a few seconds before a stop. Starts to send what waits, without waiting for the network.
   * `isEarlierSending`: a feature before this one is still at it.
   */
  sendWaiting?(isEarlierSending: boolean): Unsent | Promise<Unsent>
  /** Called at shutdown in reverse order, whether or not `start` was. */
  stop?(): void | Promise<void>
}

export interface Feature<Methods extends Record<string, Method>> extends FeatureHooks {
  readonly handlers: Handlers<Methods>
}
