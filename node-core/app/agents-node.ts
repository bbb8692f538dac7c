/**
 * The node that agents start. It begins with the library alone, which answers the brief, the tools and the reading commands. The
 * other features and the HTTP API load with the first request that needs them. It uses no network either way.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Config } from '../config/config.ts'
import { VivimError } from '../contract/errors.ts'
import { closeServers, newLocalServer } from '../http/listeners/listener.ts'
import { publishLocalAddress, withdrawLocalAddress } from '../http/listeners/local.ts'
import type { Http } from '../http/server.ts'
import { sweepStaged } from '../library/imports/staged.ts'
import { openLibraryNode, type Whole } from './library-node.ts'
import type { NodeAdapters } from './node.ts'
import { stagingDirectory } from './storage/files.ts'

export interface AgentsNode extends AsyncDisposable {
  /** Resolves if the other features fail to load, as after a rebuild. They cannot be created twice, so close the node. */
  readonly failed: Promise<void>
}

/** Resolves once it listens on the agents' socket. Errors: those of `createNode`, `cannot-listen`. */
export async function startAgentsNode(config: Config, adapters: NodeAdapters): Promise<AgentsNode> {
  const { endpoint, logger } = adapters
  const stopping = new AbortController()
  const failure = Promise.withResolvers<void>()
  let completing: Promise<Whole & { http: Http }> | undefined
  const library = await openLibraryNode(config, adapters, complete)
  const { store, host, hooks, closing, dispatch } = library

  async function addFeatures(): Promise<Whole & { http: Http }> {
    const earlier = hooks.length
    const whole = await (await import('./node.ts')).completeNode(library, adapters)
    const added = hooks.slice(earlier)
    for (const account of store.keyring.accounts) for (const feature of added) await feature.openAccount?.(account)
    for (const feature of added) feature.startOffline?.()
    library.completed(whole)
    return { ...whole, http: await whole.openHttp() }
  }
  function complete(): Promise<Whole & { http: Http }> {
    if (!completing && stopping.signal.aborted) return Promise.reject(new VivimError('unavailable', 'The node is stopping.'))
    completing ??= addFeatures().catch((error: unknown) => {
      logger.error({ err: error }, 'loading the other features')
      failure.resolve()
      throw error
    })
    return completing
  }

  const served = { dispatch, config, isClosing: () => stopping.signal.aborted }
  function handle(request: IncomingMessage, response: ServerResponse): void {
    if (endpoint?.(request, response, served)) return
    complete().then(
      ({ http }) => (stopping.signal.aborted ? response.destroy() : http.serveLocal(request, response)),
      () => response.destroy(),
    )
  }
  const local = newLocalServer(handle, stopping.signal, logger)

  async function close(): Promise<void> {
    stopping.abort()
    await withdrawLocalAddress(config, 'idle').catch(store.failed('closing'))
    const closed = closeServers([local.server])
    await completing?.then(({ http }) => http.close()).catch(() => {})
    await closed
    await closing.close()
  }

  try {
    await sweepStaged(store.reader, stagingDirectory(config.dataDirectory), store.opened, store.keysOf)
    for (const account of store.opened) await host.start(account)
    for (const feature of hooks) feature.startOffline?.()
    await local.listen(await publishLocalAddress(config, store.random, 'idle'))
  } catch (error) {
    await close()
    throw error
  }
  return { failed: failure.promise, [Symbol.asyncDispose]: close }
}
