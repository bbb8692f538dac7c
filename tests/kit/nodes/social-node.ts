/** Whole nodes in the test's own process, which reach each other over loopback and nothing else. */

import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { type Dialer, directDialer } from '../../../node-core/adapters/web/connections.ts'
import type { OutboundAdapters } from '../../../node-core/app/network/outbound.ts'
import { createNode, type NodeAdapters, type VivimNode } from '../../../node-core/app/node.ts'
import type { NodeClient } from '../../../node-core/bin/client/client.ts'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { readConfig, type Settings } from '../../../node-core/config/config.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Clock } from '../../../node-core/ports/clock.ts'
import type { Keychain } from '../../../node-core/ports/keychain.ts'
import { isLoopbackHost } from '../../../node-core/ports/web.ts'
import { withoutProxy } from '../network/without-proxy.ts'
import { NO_LINK_DIRECTORY } from '../social/no-link-directory.ts'

export interface SocialOptions {
  /** Creates a profile with this handle. */
  handle?: string
  /** `allowLoopbackPeers` is on by default. */
  settings?: Partial<Settings>
  outbound?: OutboundAdapters
  clock?: Clock
  after?: NodeAdapters['after']
  /** A temporary home folder, in which the node looks for agents' sessions. */
  home?: string
  /** An existing data directory to open instead of a temporary one. It is not deleted. */
  store?: string
  /** The built UI's folder, for a browser. */
  page?: string
  startWriter?: NodeAdapters['startWriter']
  searchModel?: NodeAdapters['searchModel']
  /** Fills the data directory before the first start. */
  prepare?(data: string, keychain: Keychain): Promise<unknown>
  /** Opens a keychain in the prepared data directory, to use instead of the one in memory. */
  keychain?(data: string): Promise<Keychain>
}
export type SocialNode = Awaited<ReturnType<typeof socialNode>>

export const loopbackOnly: Dialer = (target, signal) =>
  target.addresses.every(isLoopbackHost) ? directDialer(target, signal) : Promise.reject(new Error('tests dial only loopback'))
const offline: OutboundAdapters = { dial: loopbackOnly, names: { addressesOf: async () => [] }, txt: async () => [] }

export async function socialNode({
  handle,
  settings,
  outbound,
  clock,
  after,
  home,
  store,
  page,
  startWriter,
  searchModel,
  prepare,
  keychain: openKeychain,
}: SocialOptions = {}) {
  const data = store ?? (await mkdtemp(join(tmpdir(), 'vivim-social-')))
  let keychain: Keychain = new MemoryKeychain()
  /** Everything that the node logged as an error. */
  const errors: object[] = []
  const logger = { info() {}, error: (facts: object, message: string) => void errors.push({ message, ...facts }) }
  let url = 'http://127.0.0.1:0'
  let running = false
  const setUps: ((node: VivimNode) => void)[] = []

  async function open(): Promise<VivimNode> {
    const config = readConfig(
      {
        data,
        port: new URL(url).port,
        allowLoopbackPeers: true,
        deviceName: 'test node',
        defaultMailRelays: [],
        linkDirectory: NO_LINK_DIRECTORY,
        ...settings,
      },
      home ? { HOME: home, USERPROFILE: home } : withoutProxy(),
    )
    const opened = await createNode(config, {
      keychain,
      logger,
      searchModel,
      ...(page && { page }),
      ...(clock && { clock }),
      ...(after && { after }),
      ...(startWriter && { startWriter }),
      outbound: { ...offline, ...outbound },
    })
    for (const setUp of setUps) setUp(opened)
    url = (await opened.listen()).url
    running = true
    return opened
  }
  async function stop(): Promise<void> {
    if (!running) return
    running = false
    await node.close()
  }
  async function close(): Promise<void> {
    await stop()
    if (!store) await rm(data, { recursive: true, force: true })
  }

  await prepare?.(data, keychain)
  if (openKeychain) keychain = await openKeychain(data)
  let node = await open()
  const did = node.accounts[0] as Did
  const { host } = new URL(url)
  const client = (account: Did = did): NodeClient => inProcessClient(node, account)
  const call: NodeClient['call'] = (name, input, signal) => client().call(name, input, signal)
  if (handle) await call('profile.set', { handle })

  return {
    did,
    url,
    host,
    data,
    errors,
    client,
    call,
    stop,
    close,
    address: `${handle}@${host}`,
    get node() {
      return node
    },
    get keychain() {
      return keychain
    },
    get delivery() {
      return node.delivery
    },
    get context() {
      return node.context
    },
    invite: async (): Promise<string> => (await call('delivery.invite', {})).link,
    /** Runs `setUp` now, and at every later start before the node listens. */
    onStart(setUp: (node: VivimNode) => void): void {
      setUps.push(setUp)
      setUp(node)
    },
    /** Starts the stopped node again, on the same port. */
    async start(): Promise<void> {
      node = await open()
    },
    /** Starts on the same port with a new data directory and keychain, which `fill` prepares. */
    async replaceStore(fill: NonNullable<SocialOptions['prepare']>): Promise<void> {
      await close()
      await mkdir(data)
      keychain = new MemoryKeychain()
      await fill(data, keychain)
      node = await open()
    },
    [Symbol.asyncDispose]: close,
  }
}

/** Waits until the nodes are idle and have nothing left to deliver, including the messages that their handlers sent. */
export async function settled(...nodes: SocialNode[]): Promise<void> {
  const deadline = performance.now() + 25_000
  // One node's work can wake another that was idle, so two rounds must find nothing.
  for (let quiet = 0; quiet < 2;) {
    await Promise.all(nodes.map(({ node }) => node.idle()))
    const all = await Promise.all(
      nodes.flatMap((one) => one.node.accounts.map((did) => one.client(did).call('delivery.status', {}))),
    )
    quiet = all.every(({ pending }) => pending === 0) ? quiet + 1 : 0
    // The remaining messages are waiting for a retry.
    if (quiet === 0) await setTimeout(20)
    if (performance.now() > deadline)
      throw new Error(`Still undelivered: ${JSON.stringify(all.flatMap(({ items }) => items))}`, {
        cause: nodes.flatMap(({ errors }) => errors),
      })
  }
}
