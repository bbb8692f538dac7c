/** A store behind an HTTP server on a real socket, with its live channel. */

import { syncChannel } from '../../../node-core/account/sync/live.ts'
import { streamHandlers } from '../../../node-core/account/sync/stream.ts'
import type { Capability } from '../../../node-core/contract/method.ts'
import { createWakeups } from '../../../node-core/log/tail.ts'
import type { LiveChannel } from '../../../node-core/ports/live.ts'
import { startHttpServer } from '../nodes/http-server.ts'
import { openLive } from '../nodes/live.ts'
import type { TestStore } from '../store/store.ts'
import { backfillerOf, handlersOf, scopesOf } from './synced-stores.ts'

/** `tell` announces new events, as the writer does after each commit. */
export async function liveServer(store: TestStore, scopes = scopesOf(store), channels: readonly LiveChannel[] = []) {
  const handlers = handlersOf(store, undefined, scopes)
  const wakeups = createWakeups()
  const faults: unknown[] = []
  const { did, id } = store.account
  let pages = 0
  const news = {
    reader: store.reader,
    keysOf: store.keyring.keysOf,
    accountOf: store.accountOf,
    changed: wakeups.next,
    scopes,
    lacking(account: number) {
      pages++
      return backfillerOf(store).count(account)
    },
  }
  const channel = syncChannel({
    ...news,
    exchange: (request, { caller, signal }) => handlers['sync.exchange'](request, { caller: 'session', ...caller, signal }),
    onError: (error) => faults.push(error),
  })
  const transport = await startHttpServer({
    handlers: { ...handlers, ...streamHandlers(news) },
    accounts: [did],
    live: [channel, ...channels],
  })
  const token = async (granted: Capability[] = ['read', 'write']) => (await transport.signIn(did, granted)).accessToken
  return {
    ...transport,
    origin: `http://127.0.0.1:${transport.port}`,
    faults,
    /** The number of new-event messages that were built. */
    pages: () => pages,
    tell: () => wakeups.wake(id),
    token,
    connect: async (granted?: Capability[]) => openLive(transport.port, { token: await token(granted) }),
  }
}
