/** The library for a command that waits for the watched folders to be imported. */
import { settingsDigest } from '../../config/settings-digest.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { createLock } from '../../util/lock.ts'
import type { Context, OpenKeychainOptions } from '../cli/context.ts'
import type { NodeClient } from './client.ts'
import { connect } from './connect.ts'
import { repeatIfLost, startNode } from './start.ts'

export interface Library extends AsyncDisposable {
  /**
   * Runs `work`, one at a time. `isRepeatable`: it runs again if the node that served it has stopped meanwhile.
   * Errors: `store-locked` while another command has the store, and those of opening it.
   */
  use<T>(work: (node: NodeClient) => Promise<T>, isRepeatable?: boolean): Promise<T>
  /** Closes the store if this process has it. The next `use` opens it again. */
  release(): Promise<void>
  /** Leaves the store to a node in the background, if one can start. It cannot if its passphrase must be typed. */
  moveToBackground(): Promise<void>
  /** Whether the node ends with this process. */
  isOwn(): boolean
}

/** Uses the running node. Without one, this process imports, and serves the agents meanwhile. */
export function openLibrary(context: Context, wishes: OpenKeychainOptions): Library {
  const config = context.config()
  const exclusive = createLock()
  let held: NodeClient | undefined

  async function reach(): Promise<NodeClient> {
    if (held) return held
    let isOwn = false
    const client = await connect(
      config,
      context.account,
      (digest) => digest === settingsDigest(config),
      async () => {
        await using opening = new AsyncDisposableStack()
        const node = opening.use((await context.open(config, wishes)).node)
        if (config.databaseUrl === undefined) await node.listen({ port: false, network: 'none' })
        opening.move()
        isOwn = true
        return node
      },
    )
    if (isOwn) held = client
    return client
  }
  const release = (): Promise<void> =>
    exclusive(async () => {
      await held?.[Symbol.asyncDispose]()
      held = undefined
    })

  return {
    use(work, isRepeatable = false) {
      const once = async () => await work(await reach())
      return exclusive(() => (isRepeatable ? repeatIfLost(once) : once()))
    },
    release,
    isOwn: () => held !== undefined,
    async moveToBackground() {
      if (!held || config.databaseUrl !== undefined) return
      await release()
      await startNode(context.place, { background: 'agents', signal: context.signal }).catch(ignoreErrors())
    },
    [Symbol.asyncDispose]: release,
  }
}
