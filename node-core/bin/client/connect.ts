/** Connects to a data directory's running node, or opens one in this process. The store lock resolves races. */
import { setTimeout as wait } from 'node:timers/promises'
import { readHolder } from '../../adapters/storage-sqlite/holder.ts'
import { ignoreErrors, isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { checkLocal, localAddress, OFFLINE_HEADER } from '../../http/listeners/local.ts'
import type { NodeClient } from './client.ts'
import { type InProcessNode, inProcessClient } from './in-process.ts'
import { probe, socketClient } from './socket.ts'

/** The configuration fields that determine the socket path. */
export type SocketConfig = Parameters<typeof localAddress>[0]

/** Timeout and poll interval, in milliseconds, for a starting node that holds the lock but has no socket yet. */
const startupWaitMs = { whole: 10_000, step: 200 }

/** Decides by the digest of its settings whether a node that runs without the network will do. */
export type AcceptsOffline = (digest: string) => boolean

/**
 * Returns a client, or undefined if no node responds. By default, only a node that uses the network counts.
 * Error: `forbidden` if the socket may belong to another user.
 */
export async function runningNode(place: SocketConfig, account?: Did, accepts?: AcceptsOffline): Promise<NodeClient | undefined> {
  const address = localAddress(place)
  const headers = await checkLocal(address).then(() => probe(address), ignoreErrors('unavailable'))
  const digest = headers?.[OFFLINE_HEADER]
  return headers && (!digest || accepts?.(String(digest))) ? { ...socketClient(address, account), remote: !digest } : undefined
}

/** Like `runningNode`, for a command that needs the store itself. A background node does not count, because it yields. */
export async function foregroundNode(place: SocketConfig, account?: Did): Promise<NodeClient | undefined> {
  return (await readHolder(place.dataDirectory))?.background ? undefined : await runningNode(place, account)
}

/** Connects to the running node, falling back to `open`. Errors: `store-locked`, and any from `open`. */
export async function connect(
  place: SocketConfig,
  account: Did | undefined,
  accepts: AcceptsOffline,
  open: () => Promise<InProcessNode>,
): Promise<NodeClient> {
  const running = await runningNode(place, account, accepts)
  if (running) return running
  try {
    return inProcessClient(await open(), account)
  } catch (error) {
    if (!isVivimError(error, 'store-locked')) throw error
    for (let waited = 0; waited < startupWaitMs.whole; waited += startupWaitMs.step) {
      await wait(startupWaitMs.step)
      const started = await runningNode(place, account, accepts)
      if (started) return started
    }
    throw error
  }
}
