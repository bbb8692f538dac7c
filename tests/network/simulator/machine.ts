/**
 * A whole node without threads or sockets: its writer runs in this thread, and its time is simulated. A crash takes an image
 * of the open store, from which the node later starts. What the old node does after that moment has no effect.
 */

import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { systemRandom as random } from '../../../node-core/adapters/clock.ts'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { openSqliteStorage } from '../../../node-core/adapters/storage-sqlite/storage.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import type { OutboundAdapters } from '../../../node-core/app/network/outbound.ts'
import { createNode, type VivimNode } from '../../../node-core/app/node.ts'
import { runPendingMerge } from '../../../node-core/app/restore/pending-merge.ts'
import { recoverStore } from '../../../node-core/app/restore/recover.ts'
import { resetMachineState } from '../../../node-core/app/restore/restore.ts'
import type { NodeClient } from '../../../node-core/bin/client/client.ts'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { readConfig, type Settings } from '../../../node-core/config/config.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Keychain } from '../../../node-core/ports/keychain.ts'
import type { Storage } from '../../../node-core/ports/storage.ts'
import { withoutProxy } from '../../kit/network/without-proxy.ts'
import { inlineWriter } from '../../kit/nodes/inline-writer.ts'

/** A copy of a data directory, and the keys that open it. */
export interface Image {
  readonly directory: string
  readonly keychain: Keychain
  readonly time: number
  readonly did: Did
}
export interface Surroundings {
  /** Holds every data directory. */
  readonly folder: string
  readonly outbound?: OutboundAdapters
  /** The open databases by directory. With it, they outlast a stop, which saves parsing the schema and every statement again. */
  readonly databases?: Map<string, Storage>
  readonly settings?: Partial<Settings>
  now(): number
  after(milliseconds: number, run: () => void): () => void
  /** Runs at every start. `isAlive` turns false at a crash. */
  connect(machine: Machine, node: VivimNode, isAlive: () => boolean): void
}

const refuse = () => Promise.reject(new VivimError('unavailable', 'The simulator has no such thing.'))
const drop = (stream: { destroy(): void }): void => stream.destroy()

/** Changes stay in the copy, so that one schedule leaves nothing behind for the next. */
function copyOf(original: Keychain): Keychain {
  const changed = new Map<string, Uint8Array | undefined>()
  return {
    name: original.name,
    get: async (entry) => (changed.has(entry) ? changed.get(entry)?.slice() : await original.get(entry)),
    set: async (entry, secret) => void changed.set(entry, Uint8Array.from(secret)),
    delete: async (entry) => void changed.set(entry, undefined),
  }
}

export class Machine {
  readonly name: string
  did = '' as Did
  /** Undefined while the machine is off. */
  node: VivimNode | undefined
  /** Machines on different sides reach only each other's mailboxes. */
  side = 0
  skew = 0
  /** Pairing needs the HTTP server, which then listens on the local socket only. */
  answersPairing = false
  /** With this, the HTTP server also listens on loopback, at `url`. */
  servesWeb = false
  url = ''
  readonly mailbox: Uint8Array[] = []
  /** The machine crashes at the last of this many points. There is one just before each commit, and one just after. */
  crashIn = Infinity
  crashes = 0
  /** Set by each commit. */
  hasChanged = false
  /** What the node logged as an error. */
  readonly errors: object[] = []
  readonly #world: Surroundings
  readonly #clock = { now: () => this.#world.now() + this.skew, monotonic: () => this.#world.now() }
  readonly #crashed: VivimNode[] = []
  /** The node that `sleep` has suspended, and its timers that have come due since. */
  #asleep: { node: VivimNode; due: Set<() => void> } | undefined
  #nextCrash = Promise.withResolvers<void>()
  #directory: string
  #keychain: Keychain

  constructor(name: string, world: Surroundings, image?: Image) {
    this.name = name
    if (image) this.did = image.did
    this.#world = world
    this.#directory = this.#copy(image?.directory)
    this.#keychain = image ? copyOf(image.keychain) : new MemoryKeychain()
  }

  get keychain(): Keychain {
    return this.#keychain
  }

  readonly call: NodeClient['call'] = async (name, input) => {
    if (!this.node) throw new VivimError('unavailable')
    return await inProcessClient(this.node, this.did).call(name, input)
  }

  async start(beforeListening?: (node: VivimNode) => Promise<unknown>): Promise<void> {
    if (this.#asleep) return this.#wake()
    const { crashes } = this
    const isAlive = (): boolean => this.crashes === crashes
    const config = readConfig(
      { data: this.#directory, deviceName: 'simulated', rateLimit: 1_000_000, ...this.#world.settings },
      withoutProxy(),
    )
    const database = await this.#keptDatabase()
    const node = await createNode(config, {
      reader: database,
      keychain: this.#keychain,
      logger: { info() {}, error: (facts: object, message: string) => isAlive() && this.errors.push({ message, ...facts }) },
      clock: this.#clock,
      after: (milliseconds, run) => this.#after(milliseconds, run),
      startWriter: inlineWriter(
        this.#clock,
        () => {
          this.hasChanged = true
          if (isAlive() && this.node && --this.crashIn <= 0) this.#crash(this.node)
        },
        database,
      ),
      outbound: { dial: refuse, names: { addressesOf: async () => [] }, txt: async () => [], ...this.#world.outbound },
    })
    this.did = node.accounts[0] as Did
    this.node = node
    this.hasChanged = true
    this.#world.connect(this, node, isAlive)
    await beforeListening?.(node)
    if (this.answersPairing || this.servesWeb) this.url = (await node.listen({ port: this.servesWeb, network: 'all' })).url
    else await node.start({ acceptPeer: drop, acceptTunnel: drop, acceptBrowser: drop })
  }

  /** Waits until the node has nothing to do. A crashed node is stopped instead, because its work may wait for simulated time. */
  async idle(): Promise<void> {
    const { node } = this
    if (node) await Promise.race([node.idle(), this.#nextCrash.promise])
    if (!this.node && !this.#asleep) await this.stop()
  }

  /** Suspends an idle node, as closing a laptop does. It counts as off until `start`, which then costs much less. */
  sleep(): void {
    if (this.node) this.#asleep = { node: this.node, due: new Set() }
    this.node = undefined
  }

  async stop(): Promise<void> {
    const node = this.node ?? this.#asleep?.node
    this.node = this.#asleep = undefined
    await node?.close()
    for (const crashed of this.#crashed.splice(0)) await crashed.close()
  }

  image(folder?: string): Image {
    return { directory: this.#copy(this.#directory, folder), keychain: this.#keychain, time: this.#clock.now(), did: this.did }
  }

  /** Like `image`, with the copy of the database that a backup holds. The world must keep its databases open. */
  async backUp(): Promise<Image> {
    const image = this.image()
    for (const ending of ['', '-wal']) rmSync(join(image.directory, `store.db${ending}`), { force: true })
    await (await this.#keptDatabase())?.copyTo(join(image.directory, 'store.db'))
    return image
  }

  /** Does what restoring a backup does after unpacking it, on a computer with an empty keychain. `merges` is `--merge`. */
  async restore({ directory, time }: Image, phrase: string, merges = false): Promise<void> {
    await this.stop()
    await this.#world.databases?.get(this.#directory)?.[Symbol.asyncDispose]()
    const previous = [this.#directory, this.#keychain] as const
    this.#world.databases?.delete(this.#directory)
    if (!merges) rmSync(this.#directory, { recursive: true })
    this.#directory = this.#copy(directory)
    this.#keychain = new MemoryKeychain()
    const parts = { keychain: this.#keychain, clock: this.#clock, random, device: { name: 'new', kind: 'server' } } as const
    await recoverStore(this.#directory, phrase, parts, (storage) => resetMachineState(storage, random, time))
    await this.start(merges ? (node) => runPendingMerge(node, ...previous) : undefined)
  }

  /** Puts an earlier copy of the data folder in place, as a snapshot of the disk does. The machine stays off. */
  async rollBack({ directory }: Image): Promise<void> {
    await this.stop()
    this.#directory = this.#copy(directory)
  }

  /** Starts on a new computer with nothing but the recovery phrase. */
  async recover(phrase: string): Promise<void> {
    await this.stop()
    this.#directory = this.#copy(undefined)
    this.#keychain = new MemoryKeychain()
    const parts = { keychain: this.#keychain, clock: this.#clock, random, device: { name: 'new', kind: 'server' } } as const
    await recoverStore(this.#directory, phrase, parts)
    await this.start()
  }

  #after(milliseconds: number, run: () => void): () => void {
    const cancel = this.#world.after(milliseconds, () => (this.#asleep ? this.#asleep.due.add(run) : run()))
    return () => {
      cancel()
      this.#asleep?.due.delete(run)
    }
  }

  #wake(): void {
    const { node, due = [] } = this.#asleep ?? {}
    this.node = node
    this.#asleep = undefined
    for (const run of due) run()
  }

  async #keptDatabase(): Promise<Storage | undefined> {
    const { databases } = this.#world
    const directory = this.#directory
    if (databases && !databases.has(directory)) databases.set(directory, await openSqliteStorage({ directory, migrations }))
    return databases?.get(directory)
  }

  #crash(node: VivimNode): void {
    this.#directory = this.#copy(this.#directory)
    this.#crashed.push(node)
    this.node = undefined
    this.crashIn = Infinity
    this.crashes++
    this.#nextCrash.resolve()
    this.#nextCrash = Promise.withResolvers()
  }

  #copy(directory: string | undefined, folder = this.#world.folder): string {
    const copy = mkdtempSync(join(folder, this.name))
    if (directory) cpSync(directory, copy, { recursive: true, filter: (path) => !/(-shm|\.sock)$/.test(path) })
    return copy
  }
}
