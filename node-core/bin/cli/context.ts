/** The context passed to every command. */

import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { assertNotRedirected } from '../../adapters/confinement.ts'
import type { Background } from '../../adapters/storage-sqlite/holder.ts'
import type { LocalEndpoint } from '../../app/local-endpoint.ts'
import type { VivimNode } from '../../app/node.ts'
import type { WaitingWriter } from '../../app/workers/spawn.ts'
import { type Config, type Environment, readConfig, type Settings } from '../../config/config.ts'
import { settingsDigest } from '../../config/settings-digest.ts'
import { did as didType } from '../../contract/api/fields.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Keychain, MovableKeychain } from '../../ports/keychain.ts'
import type { NodeClient } from '../client/client.ts'
import { type AcceptsOffline, connect } from '../client/connect.ts'
import { inProcessClient } from '../client/in-process.ts'
import { type Place, placeOf, signalFiles } from '../client/place.ts'
import type { StoreKeychain } from '../secrets/store-keychain.ts'
import { type Host, mcpEndpoint } from './endpoint.ts'
import { findPage, findVersion } from './installed.ts'
import type { Globals } from './options.ts'
import type { Terminal } from './terminal.ts'
import { describeUpgradeCopies } from './upgrade-copies.ts'

export type SettingOverrides = Partial<Record<keyof Settings, unknown>>
export interface OpenKeychainOptions {
  /** Generate a passphrase if there is no OS keychain and no interactive terminal. */
  readonly generate?: boolean
  /** Keys are being recovered from the recovery phrase, so a missing keychain is not an error. */
  readonly recovering?: boolean
  /** The passphrase, if the user already entered it. */
  readonly typed?: Uint8Array
  /** Reuses the keychain that this process last opened, so that a restart asks for no passphrase. */
  readonly again?: boolean
  /** Never prompts, even in a terminal. */
  readonly unattended?: boolean
  /** The caller must close the store when another process wants it. */
  readonly background?: Background
  /** Called for each request on the local socket. */
  readonly onRequest?: () => void
  /** Called while another thread derives the key file's key. */
  readonly onDeriving?: () => void
}

/** A store's keychain. Call `remember` after the node has opened, to record the backend. */
export interface OpenStoreKeychain {
  readonly keychain: StoreKeychain
  remember(): Promise<void>
}

export interface Context {
  readonly terminal: Terminal
  /** Aborted on Ctrl-C or a termination signal. */
  readonly signal: AbortSignal
  readonly account: Did | undefined
  readonly dataDirectory: string
  readonly passphraseFile: string | undefined
  /** The directory containing the entry point. */
  readonly programFolder: string
  readonly place: Place
  /** Reads the configuration. `given` overrides the file. Error: `bad-request`. */
  config(given?: SettingOverrides): Config
  /** Connects to the running node, or opens one in this process. A node that agents started with other settings must yield. */
  connect(wishes?: OpenKeychainOptions): Promise<NodeClient>
  /** Like `connect`, for a command that checks the store or replaces its account or keys. A node that agents started must yield. */
  takeOver(wishes?: OpenKeychainOptions): Promise<NodeClient>
  /** Like `connect`, for a command that only reads. Any running node will do. */
  read(wishes?: OpenKeychainOptions): Promise<NodeClient>
  /** The keychain of the data directory. */
  keychain(config: Config, wishes?: OpenKeychainOptions): Promise<OpenStoreKeychain>
  /** Opens the node in this process. */
  open(config: Config, wishes?: OpenKeychainOptions): Promise<OpenedNode>
}

export interface OpenedNode {
  readonly node: VivimNode
  /** A cluster has none. */
  readonly keychain?: StoreKeychain
}

const KEYCHAIN_WAITS =
  'Waiting for the system’s keychain, which may be asking for your password. On a Mac, choose “Always Allow”.'

const loadNode = async () => (await import('../../app/node.ts')).createNode

export function createContext(needs: {
  terminal: Terminal
  globals: Globals
  environment: Environment
  signal: AbortSignal
  /** The directory containing the entry point. */
  folder: string
  /** The node in which a thin client's command runs. */
  host?: Host | undefined
  /** Served by the nodes that this context opens. */
  endpoint?: LocalEndpoint
  /** Desktop app only: the OS keychain proxied by the app, a callback for when keys move to another backend, and the system's proxy. */
  desktop?: {
    openOs: () => Promise<Keychain>
    onMoved: (keychain: MovableKeychain) => void
    systemProxy?: (url: string) => Promise<string>
  }
}): Context {
  const { terminal, globals, environment, signal, folder, desktop, host, endpoint } = needs
  const place = placeOf(globals, folder, environment)
  const account = globals.account === undefined ? undefined : didType.parse(globals.account)
  let lastOpened: OpenStoreKeychain | undefined
  async function reach(accepts: AcceptsOffline, wishes?: OpenKeychainOptions): Promise<NodeClient> {
    if (host) return { ...inProcessClient({ dispatch: host.dispatch, close: async () => {} }, account), remote: !host.isOffline }
    const config = context.config()
    const node = await connect(config, account, accepts, async () => (await context.open(config, wishes)).node)
    if (terminal.interactive && !terminal.json) await (await import('./readers.ts')).sayUnchosenReadersOnce(context, node)
    return node
  }
  const context: Context = {
    terminal,
    signal,
    account,
    programFolder: folder,
    place,
    passphraseFile: place.passphraseFile,
    dataDirectory: place.dataDirectory,
    config: (given = {}) =>
      readConfig(
        {
          ...given,
          desktop: desktop !== undefined,
          version: findVersion(folder),
          ...(globals.data === undefined ? {} : { data: globals.data }),
        },
        environment,
      ),
    connect: (wishes) => reach((digest) => digest === settingsDigest(context.config()), wishes),
    takeOver: (wishes) => reach(() => false, wishes),
    read: (wishes) => reach(() => true, wishes),
    async keychain(config, { generate = false, recovering = false, unattended = false, typed, onDeriving } = {}) {
      const { dataDirectory, configDirectory, credentialsDirectory } = config
      if (config.databaseUrl !== undefined) throw new VivimError('bad-request', 'This command does not work in a cluster.')
      // The system trusts the app's executable with the keys. Any program can start it as the CLI, so that gets none.
      if (!desktop && process.versions['electron'])
        throw new VivimError('unavailable', 'Open and unlock the VIVIM app first. This command uses the running app.')
      assertNotRedirected(dataDirectory)
      // Imported lazily so that commands sent to a running node start quickly.
      const { openKeychain, openKeychainForRecovery } = await import('../secrets/keychain.ts')
      const { finishMove } = await import('../secrets/move.ts')
      const { StoreKeychain } = await import('../secrets/store-keychain.ts')
      const { systemRandom: random } = await import('../../adapters/clock.ts')
      const onWaiting = () => terminal.json || terminal.say(KEYCHAIN_WAITS)
      const openOs =
        desktop?.openOs ??
        (async () => (await import('../../adapters/keychain-os/keychain.ts')).openOsKeychain({ random, onWaiting }))
      const opened = await (recovering ? openKeychainForRecovery : openKeychain)({
        directory: dataDirectory,
        configDirectory,
        credentialsDirectory,
        passphraseFile: context.passphraseFile,
        generate,
        typed,
        onDeriving,
        random,
        terminal: unattended ? { ...terminal, interactive: false } : terminal,
        openOs,
      })
      const moving = { directory: dataDirectory, random, openOs, onMoved: desktop?.onMoved }
      const keychain = new StoreKeychain(opened.keychain, moving)
      return {
        keychain,
        async remember() {
          await opened.remember()
          await finishMove(dataDirectory, keychain.place)
        },
      }
    },
    async open(config, wishes) {
      if (config.databaseUrl === undefined) return await openLocal(config, wishes)
      const [createNode, { openLog }] = await Promise.all([loadNode(), import('./log.ts')])
      const page = findPage(folder)
      return { node: await createNode(config, { logger: openLog(), ...(page ? { page } : {}) }) }
    },
  }

  async function openLocal(config: Config, wishes?: OpenKeychainOptions): Promise<OpenedNode> {
    const { refuseLostStore, storeState } = await import('../secrets/lost-store.ts')
    const { applyStagedRestore, pendingMerge } = await import('../../account/backup/staged-restore.ts')
    const { copyGenerated } = await import('../secrets/generated.ts')
    const { dataDirectory, configDirectory } = config
    const { beforeOpening, confirmUpgrade } = await import('../client/before-opening.ts')
    assertNotRedirected(dataDirectory)
    await confirmUpgrade(context)
    const aside = await applyStagedRestore(dataDirectory, (kept) => copyGenerated(configDirectory, dataDirectory, kept))
    if (aside !== undefined) terminal.say(`The restored library is now active. The previous one is in ${aside}.`)
    await refuseLostStore(dataDirectory)
    const isNew = (await storeState(dataDirectory)) === 'new'
    const earlierCopies = await describeUpgradeCopies(dataDirectory)
    let preloading: Promise<WaitingWriter | undefined> | undefined
    const onDeriving = (): void => {
      // If the code fails to load, the second call throws.
      preloading ??= import('../../app/workers/preload.ts')
        .then(({ preloadWriter }) => {
          const writer = preloadWriter(dataDirectory, wishes?.background)
          loadNode().catch(() => {})
          return writer
        })
        .catch(() => undefined)
    }
    // An agent is waiting.
    if (wishes?.background === 'agents') onDeriving()
    try {
      lastOpened = (wishes?.again && lastOpened) || (await context.keychain(config, { ...wishes, onDeriving }))
      const isAutomatic = wishes?.background === 'agents' || wishes?.background === 'service'
      await beforeOpening(config, isAutomatic, desktop && join(folder, '../..'))
    } catch (error) {
      await (await preloading)?.terminate()
      throw error
    }
    const { keychain, remember } = lastOpened
    const [createNode, { openLog }] = await Promise.all([loadNode(), import('./log.ts')])
    const page = findPage(folder)
    // A node that meets damage opens the store a second time, with a new thread.
    const preloaded = [await preloading]
    const files = signalFiles(dataDirectory)
    const node = await createNode(config, {
      startWriter: async (data, onNews) =>
        await (preloaded.pop() ?? (await import('../../app/workers/spawn.ts')).spawnWriter(data)).open(onNews),
      keychain,
      background: wishes?.background,
      logger: openLog(wishes?.background && files.log),
      endpoint(...call) {
        wishes?.onRequest?.()
        return endpoint?.(...call) || mcpEndpoint(...call)
      },
      outbound: { systemProxy: desktop?.systemProxy },
      onStart: (what) => terminal.json || terminal.say(what),
      ...(page ? { page } : {}),
    })
    await remember()
    const previous = await pendingMerge(dataDirectory)
    if (previous)
      terminal.say(await (await import('../../app/restore/pending-merge.ts')).runPendingMerge(node, previous, keychain))
    // The app's node starts only when the user has unlocked it.
    if (desktop) await rm(files.locked, { force: true })
    for (const line of await describeUpgradeCopies(dataDirectory))
      if (!earlierCopies.includes(line) && !terminal.json) terminal.say(line)
    if (isNew && terminal.interactive) terminal.say(`Created a new account in ${dataDirectory}.`)
    return { node, keychain }
  }
  return context
}
