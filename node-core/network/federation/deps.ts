import type { Circles } from '../../features/circles/index.ts'
import type { ContextWith } from '../../features/feature.ts'
import type { Feed } from '../../features/feed/index.ts'
import type { People } from '../../features/people/index.ts'
import type { Scheduler } from '../../features/scheduler.ts'
import type { Sharing } from '../../features/sharing/index.ts'
import type { Delivery } from '../delivery/index.ts'
import type { NotShown } from './inbound/not-shown.ts'
import type { Actors } from './remote/actors.ts'
import type { Client } from './remote/client.ts'
import type { BridgeStore } from './store.ts'

export interface FederationDeps {
  readonly delivery: Pick<
    Delivery,
    'accept' | 'allowsHost' | 'card' | 'contact' | 'isHome' | 'prove' | 'publicUrl' | 'resolve' | 'send'
  >
  readonly people: People
  readonly circles: Circles
  readonly sharing: Sharing
  readonly feed: Feed
  readonly notShown: NotShown
  readonly tasks: Scheduler
}

export interface BridgeDeps extends FederationDeps {
  readonly context: ContextWith<
    | 'accounts'
    | 'blobs'
    | 'clock'
    | 'config'
    | 'failed'
    | 'instance'
    | 'metrics'
    | 'onCommit'
    | 'records'
    | 'scheduler'
    | 'storage'
  >
  readonly store: BridgeStore
  readonly client: Client
  readonly actors: Actors
  /** The node's public origin. Error: `not-found`. */
  origin(): string
}
