/**
 * The node in the background. It closes the store as soon as another process wants it. The agents' node then ends, since their
 * next call starts another. The others wait until the store is free, and return.
 */
import { closeSync, existsSync, readdirSync, readFileSync, rmSync, watch, writeFileSync } from 'node:fs'
import { text as readText } from 'node:stream/consumers'
import { storeFiles } from '../../../adapters/storage-sqlite/files.ts'
import type { Background } from '../../../adapters/storage-sqlite/holder.ts'
import { attempt } from '../../../contract/attempt.ts'
import { HOUR, MINUTE } from '../../../contract/durations.ts'
import { isVivimError, toProblem, VivimError } from '../../../contract/errors.ts'
import { passphraseBytes } from '../../../crypto/passphrase.ts'
import type { ExitCode } from '../../cli/arguments.ts'
import type { Context, SettingOverrides } from '../../cli/context.ts'
import { openLog } from '../../cli/log.ts'
import { type End, type Running, runNode } from '../../cli/run-node.ts'
import { signalFiles } from '../../client/place.ts'
import { READY } from '../../client/start.ts'
import { liveHolder } from '../../client/stop.ts'
import { limitHeap } from '../../heap-limits.ts'
import { storeState } from '../../secrets/lost-store.ts'

/** The agents' node ends after this long without a request. */
const IDLE_MS = 4 * HOUR
/** With the heap limited, threads and modules start without their cached code. An agent's first calls start several. */
const FIRST_CALLS_MS = 10_000
/** Change notifications miss a folder that is moved, and some file systems have none. */
const POLL_MS = 1000
/** The store must stay free for this long, so that the process that asked for it gets it first. */
const FREE_MS = 2000
/** At login, the service can be earlier than the keychain. Each try may show a prompt, so there are few. */
const KEYCHAIN_RETRIES_MS = [15_000, MINUTE, 5 * MINUTE]

/** Resolves with the first truthy result of `check`, which runs when a signal file changes or `signal` aborts. */
async function until<T>({ dataDirectory, signal }: Context, check: () => T | false, other?: Promise<T>): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<T>()
  function look(): void {
    const found = check()
    if (found) resolve(found)
  }
  const watcher = attempt(() => watch(dataDirectory, (_, name) => name?.startsWith('store.db') || look()).on('error', look))
  const timer = setInterval(look, POLL_MS)
  signal.addEventListener('abort', look)
  look()
  try {
    return await (other ? Promise.race([promise, other]) : promise)
  } finally {
    watcher?.close()
    clearInterval(timer)
    signal.removeEventListener('abort', look)
  }
}

/**
 * On Linux, a child inherits the descriptors that its starter had inherited, such as an agent's pipes. Those that Node opens itself
 * have the close-on-exec flag.
 */
function closeInherited(): void {
  const CLOSE_ON_EXEC = 0o2000000
  for (const name of attempt(() => readdirSync('/proc/self/fdinfo')) ?? []) {
    const flags = /^flags:\s*(\d+)/m.exec(attempt(() => readFileSync(`/proc/self/fdinfo/${name}`, 'utf8')) ?? '')?.[1]
    if (Number(name) > 2 && flags && !(Number.parseInt(flags, 8) & CLOSE_ON_EXEC)) closeSync(Number(name))
  }
}

/** Set instead of standard input and output, by `launchOutsideJob`. */
const answerFile = process.env['VIVIM_ANSWER_FILE']

/** The changes that the node makes to its own process. */
const ownProcess = {
  closeInherited,
  limitHeap,
  tellStarter: (text: string): unknown => attempt(() => writeFileSync(answerFile ?? 1, text)),
}

export async function runInBackground(
  context: Context,
  background: Background,
  overrides: SettingOverrides,
  own = ownProcess,
): Promise<ExitCode> {
  const { terminal, signal, dataDirectory } = context
  const files = { ...storeFiles(dataDirectory), ...signalFiles(dataDirectory) }
  const log = openLog(files.log)
  process.on('uncaughtExceptionMonitor', (error) => log.error({ err: error }, 'crashed'))
  if (background === 'service') rmSync(files.stop, { force: true })
  else own.closeInherited()
  const passphrase = background === 'service' || answerFile ? '' : await readText(terminal.streams.input)
  const isStopped = (): boolean => signal.aborted || existsSync(files.stop)
  let isAnswered = background === 'service'
  let hasServed = false

  /** Tells the process that started this one, which may have ended. */
  function answer(text: string): void {
    if (isAnswered) return
    isAnswered = true
    if (background === 'agents') rmSync(files.starting, { force: true })
    own.tellStarter(text)
  }

  const isForAgents = background === 'agents'
  let usedAt = Date.now()
  function onRequest(): void {
    usedAt = Date.now()
  }

  function reasonToEnd(): End | false {
    if (isStopped() || !existsSync(files.running) || (isForAgents && Date.now() - usedAt > IDLE_MS)) return 'stop'
    return existsSync(files.wanted) && 'yield'
  }

  function serve({ node, config }: Running): Promise<End> {
    if (!hasServed) setTimeout(own.limitHeap, isForAgents ? FIRST_CALLS_MS : 0, { usesMail: config.mail === true }).unref()
    hasServed = true
    answer(READY)
    return until<End>(
      context,
      reasonToEnd,
      node.replaced.then(() => 'paired'),
    )
  }

  /** False if this node should end instead. */
  async function waitForStore(freeMs: number): Promise<boolean> {
    for (let freeSince = performance.now(); !isStopped(); await pause(POLL_MS)) {
      const holder = await liveHolder(dataDirectory)
      const isLocked = existsSync(files.locked)
      // This one may hold a typed passphrase, and is not needed beside another node that returns.
      if (background === 'user' && (isLocked || holder?.background === 'user' || holder?.background === 'service')) return false
      if (isLocked || (holder && holder.background !== 'agents')) freeSince = performance.now()
      else if (performance.now() - freeSince >= freeMs) return (await storeState(dataDirectory)) !== 'new'
    }
    return false
  }

  async function pause(milliseconds: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const timer = setTimeout(resolve, milliseconds, true)
    await until(context, isStopped, promise)
    clearTimeout(timer)
  }

  const retries = [...KEYCHAIN_RETRIES_MS]
  let goesOn = background === 'service' ? await waitForStore(0) : !isStopped()
  while (goesOn) {
    try {
      const { databaseUrl, roles } = context.config(overrides)
      if (databaseUrl !== undefined || !roles.includes('pds'))
        throw new VivimError('bad-request', 'Only a node with a library of its own runs in the background. Use “vivim serve”.')
      const { end } = await runNode(context, {
        port: isForAgents ? 'none' : 'preferred',
        network: isForAgents ? 'computers' : 'all',
        overrides,
        wishes: { background, unattended: true, onRequest, ...(passphrase && { typed: passphraseBytes(passphrase) }) },
        until: serve,
      })
      goesOn = !isForAgents && end === 'yield' && (await waitForStore(FREE_MS))
    } catch (error) {
      const delay = isVivimError(error, 'store-locked') ? 0 : isVivimError(error, 'keychain-unavailable') && retries.shift()
      if (delay !== 0) log.error({ err: error }, 'starting')
      if (isAnswered && typeof delay === 'number') {
        await pause(delay)
        goesOn = await waitForStore(FREE_MS)
        continue
      }
      const { title, detail = '', ...problem } = toProblem(error)
      answer(JSON.stringify({ ...problem, detail }))
      terminal.say(`${title} ${detail}`.trim())
      // A service manager restarts after a failure. That helps if this program was replaced while it waited.
      return hasServed ? 1 : 0
    }
  }
  answer(JSON.stringify(toProblem(new VivimError('cancelled', 'The node was told to stop.'))))
  return 0
}
