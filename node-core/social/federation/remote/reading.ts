/** Assembles the signing client, and the look-ups of actors and posts. */

import type { ContextWith } from '../../../base/feature.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Delivery } from '../../../network/delivery/index.ts'
import type { RemoteProfile } from '../../people/index.ts'
import { createPostFetcher, type FetchPost } from '../inbound/notes.ts'
import { type BridgeStore, createBridgeStore } from '../store.ts'
import { actorUrl, keyUrl } from '../urls.ts'
import { type Actors, createActors, RECHECK_MS } from './actors.ts'
import { type Client, createClient, OtherId } from './client.ts'
import { createOutboxReader, type ReadOutbox } from './outbox.ts'

export type ReadingDeps = Pick<Delivery, 'http' | 'profileUrl' | 'isHome'>

export interface Reading {
  readonly store: BridgeStore
  readonly client: Client
  readonly actors: Actors
  readonly post: FetchPost
  readonly outbox: ReadOutbox
  profile(account: Did, actor: string): Promise<RemoteProfile>
  identify(account: Did, url: string): Promise<string>
}

export function createReading(context: ContextWith<'clock' | 'storage'>, delivery: ReadingDeps): Reading {
  const { clock } = context
  const store = createBridgeStore(context)
  const client = createClient({
    http: delivery.http,
    clock,
    async keyOf(account, origin = delivery.profileUrl()) {
      if (!origin || !(await delivery.isHome(account))) return undefined
      return { id: keyUrl(actorUrl(origin, account)), privateKey: (await store.key(account)).privateKey }
    },
  })
  const actors = createActors(client, clock)
  return {
    store,
    client,
    actors,
    identify: (account, url) =>
      actors.get(account, url, RECHECK_MS).then(
        () => url,
        async (error: unknown) => {
          if (!(error instanceof OtherId && error.id)) throw error
          return (await actors.get(account, error.id, RECHECK_MS)).id
        },
      ),
    outbox: createOutboxReader(client, actors, clock),
    post: createPostFetcher(client, actors, clock),
    profile: async (account, actor) => (await actors.get(account, actor, RECHECK_MS)).profile,
  }
}
