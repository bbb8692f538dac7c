/** The run loop of every node: in a terminal, in the background and in the desktop app. */
import type { Patience } from '../../app/finish-sending.ts'
import type { Reach, VivimNode } from '../../app/node.ts'
import type { Config } from '../../config/config.ts'
import { isVivimError } from '../../contract/errors.ts'
import { removeAddress, writeAddress } from '../client/address.ts'
import { collectWhileIdle } from '../idle-gc.ts'
import type { Context, OpenedNode, OpenKeychainOptions, SettingOverrides } from './context.ts'

export interface Running extends OpenedNode {
  readonly config: Config
  /** Empty without a port. */
  readonly url: string
  /** Pairing or a restore has replaced the account with which the node started. */
  readonly isPaired: boolean
}

/** `stop` first sends what waits, `yield` closes the store at once, and `paired` opens the account that has replaced this one. */
export type End = 'stop' | 'yield' | 'paired'

interface RunOptions extends Pick<Reach, 'network'> {
  /** `preferred` takes any free port if another program has the configured one. */
  readonly port: 'none' | 'exact' | 'preferred'
  readonly overrides: SettingOverrides
  readonly wishes: OpenKeychainOptions
  readonly patience?: Patience | undefined
  /** Runs before the node listens or contacts anyone. */
  prepare?(node: VivimNode, isPaired: boolean): void | Promise<void>
  /** Called once the node listens. The node runs until it resolves. */
  until(running: Running): Promise<End>
}

/** Returns how the node ended, and how many messages it could not send. Errors: `cannot-listen`, and those of opening the store. */
export async function runNode(
  context: Pick<Context, 'config' | 'open'>,
  options: RunOptions,
): Promise<{ end: End; unsent: number }> {
  const { port, network } = options
  let { overrides, wishes } = options
  let link: Awaited<VivimNode['replaced']> | undefined
  for (; ; wishes = { ...wishes, again: true }) {
    const config = context.config(overrides)
    const opened = await context.open(config, wishes)
    await using node = opened.node
    const isPaired = link !== undefined
    if (link) node.acceptLink(link)
    await options.prepare?.(node, isPaired)
    let url: string
    try {
      url = (await node.listen({ port: port !== 'none', network })).url
    } catch (error) {
      if (!isVivimError(error, 'cannot-listen') || port !== 'preferred' || overrides.port !== undefined) throw error
      overrides = { ...overrides, port: 0 }
      continue
    }
    try {
      if (url) await writeAddress(config.dataDirectory, url)
      using _collecting = collectWhileIdle()
      const end = await options.until({ ...opened, config, url, isPaired })
      if (end !== 'paired')
        return { end, unsent: end === 'stop' && network === 'all' ? await node.finishSending(options.patience) : 0 }
    } finally {
      await removeAddress(config.dataDirectory)
    }
    // The browser that paired or restored waits at the same address, with the secret of its next sign-in link.
    link = await node.replaced
    if (url) overrides = { ...overrides, port: new URL(url).port || config.port }
  }
}
