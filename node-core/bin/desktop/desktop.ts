/** Lifecycle of the node in the desktop app's utility process. */
import { PassThrough } from 'node:stream'
import { clearRestoreNotice, readRestoreNotice } from '../../account/backup/staged-restore.ts'
import type { Environment } from '../../config/config.ts'
import type { AccessToken } from '../../contract/api/auth.ts'
import { type FromNode, type Start, type ToNode, toNode } from '../../contract/desktop/desktop.ts'
import type { StartKeys } from '../../contract/desktop/desktop-keys.ts'
import { toProblem, VivimError } from '../../contract/errors.ts'
import { isEveryAddress } from '../../http/hosts.ts'
import { createContext, type OpenKeychainOptions } from '../cli/context.ts'
import { endpointIn } from '../cli/run.ts'
import { type End, type Running, runNode } from '../cli/run-node.ts'
import { createTerminal } from '../cli/terminal.ts'
import type { NodeClient } from '../client/client.ts'
import { inProcessClient } from '../client/in-process.ts'
import { generatedPath, readGenerated, removeGenerated } from '../secrets/generated.ts'
import { checkBackup } from './check-backup.ts'
import { type AppKeys, createAppKeys } from './keys.ts'
import { setNetwork } from './network.ts'
import { lowerPriority } from './priority.ts'
import { hasUserData, restoredLibrary, restoreLibrary } from './restore.ts'
import { keepSession } from './session.ts'
import { createSystemEvents, type SystemEvents } from './system-events.ts'
import { createSystemProxy, type SystemProxy } from './system-proxy.ts'
import { doKeysTask } from './tasks.ts'
import { createWindowLock, type WindowLock } from './window-lock.ts'

/** The port to the app. */
export interface Port {
  on(event: 'message', listener: (message: { data: unknown }) => void): unknown
  on(event: 'close', listener: () => void): unknown
  postMessage(message: FromNode): void
}

/** Interval for checking that the app is alive, and the shutdown grace period after it exits, in milliseconds. */
const watch = { every: 500, grace: 1000 }

/**
 * Waits for the start message, runs the node, then exits the process.
 * @param app the app's process ID
 */
export async function createDesktop(port: Port, folder: string, environment: Environment, app: number): Promise<void> {
  const stopping = new AbortController()
  const hurrying = new AbortController()
  const calledOff = new AbortController()
  const orders = createSystemEvents()
  const { promise: start, resolve: begin } = Promise.withResolvers<Start>()
  let handed: StartKeys['held'] = []
  const keys = createAppKeys(
    (message) => port.postMessage(message),
    () => handed,
  )
  const lock = createWindowLock()
  const proxy = createSystemProxy((message) => port.postMessage(message))
  port.on('message', ({ data }) => {
    const message = toNode.safeParse(data)
    if (!message.success) return
    if (keys.onMessage(message.data)) return
    if (message.data.type === 'stop' && !message.data.mayFinish) hurrying.abort()
    if (message.data.type === 'stop') stopping.abort()
    else if (message.data.type === 'lock') lock.set(true)
    else if (message.data.type === 'unlock') lock.set(false)
    else if (message.data.type === 'proxy') proxy.onAnswer(message.data)
    else if (message.data.type === 'cancel-restore') calledOff.abort()
    else if (message.data.type === 'start') {
      handed = message.data.keys?.held ?? []
      begin(message.data)
    } else if (message.data.type !== 'open') orders.onMessage(message.data)
  })
  endWithApp(port, app, stopping)
  const stopped = new Promise<undefined>((resolve) =>
    stopping.signal.addEventListener('abort', () => resolve(undefined), { once: true }),
  )
  const first = await Promise.race([start, stopped])
  try {
    if (first) await run(first, port, { folder, environment, stopping, stopped, hurrying, calledOff, keys, lock, orders, proxy })
    process.exit(0)
  } catch (error) {
    const { code, title, detail } = toProblem(error)
    port.postMessage({ type: 'failed', code, text: detail ?? title })
    // Delay the exit, because messages are sent asynchronously.
    setTimeout(() => process.exit(1), 100)
  }
}

interface RunDeps {
  readonly folder: string
  readonly environment: Environment
  readonly stopping: AbortController
  readonly stopped: Promise<undefined>
  /** Aborted when the app will not wait for the messages that are left. */
  readonly hurrying: AbortController
  /** Aborted when the user cancels a restore. */
  readonly calledOff: AbortController
  readonly orders: SystemEvents
  readonly keys: AppKeys
  readonly lock: WindowLock
  readonly proxy: SystemProxy
}

async function run(
  start: Start,
  port: Port,
  { folder, environment, stopping, stopped, hurrying, calledOff, orders, keys, lock, proxy }: RunDeps,
): Promise<void> {
  const { signal } = stopping
  // A non-interactive terminal that writes to the app's stderr.
  const terminal = createTerminal(
    { input: new PassThrough().end(), output: process.stderr, errors: process.stderr },
    { json: false, environment: { ...environment, NO_COLOR: '1' }, monotonic: () => performance.now() },
  )
  const context = createContext({
    terminal,
    environment,
    signal,
    folder,
    endpoint: endpointIn(folder),
    desktop: {
      openOs: keys.open,
      systemProxy: proxy.resolve,
      onMoved: ({ place, name }) => port.postMessage({ type: 'keys-place', place: { backend: place, name } }),
    },
    globals: { 'data': start.data, 'account': undefined, 'passphrase-file': start.passphraseFile, 'json': false, 'help': false },
  })
  const held = (start.keys?.held ?? []).map(({ entry }) => entry)
  const wishes: OpenKeychainOptions = {
    generate: start.keys?.generate ?? false,
    ...(start.keys?.passphrase && { typed: start.keys.passphrase }),
  }
  if (start.keys?.phrase) {
    const { recoverKeys } = await import('../secrets/recover.ts')
    await recoverKeys(context, new TextDecoder().decode(start.keys.phrase), wishes)
    start.keys.phrase.fill(0)
  }
  if (start.keys?.restore) {
    const post = (message: FromNode) => port.postMessage(message)
    await restoreLibrary(start.keys.restore, { context, wishes, post, signal: AbortSignal.any([signal, calledOff.signal]) })
    if (signal.aborted) return
  }
  const { host } = context.config()
  const { unsent } = await runNode(context, {
    port: 'preferred',
    network: 'all',
    // Windows connect over loopback, which a wildcard address includes.
    overrides: { port: start.port, host: isEveryAddress(host) ? host : '127.0.0.1' },
    wishes,
    // Apply any sync pause first, because a listening node contacts its peers immediately.
    prepare: orders.serve,
    until: serveApp,
    patience: { signal: hurrying.signal, onOverdue: (count) => port.postMessage({ type: 'still-sending', count }) },
  })
  if (unsent > 0) port.postMessage({ type: 'unsent', count: unsent })

  /** After pairing, the app restarts this process. */
  async function serveApp({ node, keychain, config, url }: Running): Promise<End> {
    if (!keychain) throw new VivimError('bad-request', 'The app does not work in a cluster.')
    start.keys?.passphrase?.fill(0)
    // Lower the priority only after startup, which a window is waiting for.
    lowerPriority()
    const { place, name } = keychain
    port.postMessage({ type: 'keys-place', place: { backend: place, name } })
    const listens = Number(new URL(url).port || 80)
    port.postMessage({ type: 'folder', path: config.dataDirectory })
    const client = inProcessClient(node, node.accounts[0])
    port.on('message', ({ data }) => {
      const { data: message } = toNode.safeParse(data)
      const answer = (reply: FromNode) => port.postMessage(reply)
      if (message?.type === 'open') void openPaths(client, message).then(answer)
      else if (message?.type === 'check-backup') void checkBackup(message, signal).then(answer)
      else if (message?.type === 'busy') void isBusy(client).then((busy) => answer({ type: 'busy', busy }))
      else if (message?.type === 'restored-seen') void clearRestoreNotice(config.dataDirectory)
      else if (message?.type === 'network')
        void setNetwork(message.open, context, start.port === undefined ? listens : undefined).then(answer)
    })
    // Report ready after registering the listener, so that no request is missed.
    port.postMessage({ type: 'ready', origin: `http://127.0.0.1:${listens}` })
    void node.replaced.then(() => port.postMessage({ type: 'replaced' }))
    const aside = await readRestoreNotice(config.dataDirectory)
    if (aside !== undefined) port.postMessage({ type: 'restored', aside, ...(await restoredLibrary(client)) })
    const give = ({ accessToken: token, expiresAt }: AccessToken) => port.postMessage({ type: 'session', token, expiresAt })
    // A failed cleanup is retried at the next start.
    void keychain.dropCopies(held).catch(() => undefined)
    const madeFor = generatedPath(config.configDirectory, config.dataDirectory)
    const made = { read: () => readGenerated(madeFor), remove: () => removeGenerated(madeFor) }
    const phrase = {
      read: async () => (await client.call('account.phrase', {})).phrase,
      confirm: (text: string) => client.call('account.confirm-phrase', { phrase: text }),
      keepRoot: (text: string) => client.call('account.set-root', { cold: false, phrase: text }),
    }
    const library = { holds: () => hasUserData(client), accounts: node.accounts }
    keys.serve((task) => doKeysTask(task, { keychain, entries: () => node.keychainEntries(), made, phrase, library }))
    let look: ((refused: boolean) => void) | undefined
    orders.onLook((refused) => look?.(refused))
    const onLook = (listener: (refused: boolean) => void) => {
      look = listener
    }
    const session = (until: AbortSignal) => keepSession(client, give, { now: () => Date.now(), onLook }, until)
    await Promise.all([stopped, lock.keep(session, () => port.postMessage({ type: 'locked' }), signal)])
    return 'stop'
  }
}

/** Imports paths from the main process with local-user rights. The renderer cannot supply paths. */
async function openPaths(
  client: Pick<NodeClient, 'call'>,
  { request, paths, private: isPrivate }: Extract<ToNode, { type: 'open' }>,
): Promise<FromNode> {
  try {
    const { id } = await client.call('imports.open', { paths, private: isPrivate })
    return { type: 'opened', request, answer: { import: id } }
  } catch (error) {
    const { code, title, detail } = toProblem(error)
    return { type: 'opened', request, answer: { code, text: detail ?? title } }
  }
}

/** Whether an import is running or queued. A failed status call counts as busy. */
const isBusy = (client: Pick<NodeClient, 'call'>): Promise<boolean> =>
  client.call('status.get', {}).then(
    ({ imports }) => imports.running + imports.waiting > 0,
    () => true,
  )

/** Stops the node when the app exits, releasing the data directory. */
function endWithApp(port: Port, app: number, stopping: AbortController): void {
  const parent = process.ppid
  const end = () => {
    stopping.abort()
    setTimeout(() => process.exit(1), watch.grace).unref()
  }
  port.on('close', end)
  const timer = setInterval(() => {
    if (process.ppid === parent && alive(app)) return
    clearInterval(timer)
    end()
  }, watch.every)
  timer.unref()
}

/**
 * Checks whether the app's PID exists. Watching the parent PID guards against PID reuse on POSIX, but misses an app that
 * died while spawning this process. This check covers that case.
 */
function alive(app: number): boolean {
  try {
    process.kill(app, 0)
    return true
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM'
  }
}
