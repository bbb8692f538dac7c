/** `vivim start`, `open` and `stop`: the node in the background, with its port and the user's network settings. */
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { setTimeout as wait } from 'node:timers/promises'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { opener, openInBrowser } from '../../cli/browser.ts'
import type { Context } from '../../cli/context.ts'
import type { Values } from '../../cli/options.ts'
import { validators } from '../../cli/values/validators.ts'
import { readAddress } from '../../client/address.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'
import { signalFiles } from '../../client/place.ts'
import { lockedError, startNode } from '../../client/start.ts'
import { stopBackground } from '../../client/stop.ts'
import { storeState } from '../../secrets/lost-store.ts'

const PASSPHRASE_TRIES = 3
const BROWSER_WAIT_MS = 20_000
const POLL_MS = 200

const options = {
  port: { type: 'string', value: 'N', takes: validators.port, summary: 'the port (default: 4747, or any if that is taken)' },
} as const

/** Only a person may undo “Lock everything”. */
async function unlock({ terminal, signal, dataDirectory }: Context): Promise<void> {
  const { locked } = signalFiles(dataDirectory)
  if (!existsSync(locked)) return
  const answer = terminal.interactive ? await terminal.ask('VIVIM is locked. Unlock it? [y/N] ', signal) : ''
  if (!/^y(es)?$/i.test(answer.trim())) throw lockedError()
  await rm(locked, { force: true })
}

async function start(context: Context, { port }: Values<typeof options>): Promise<void> {
  const { terminal, signal, place, dataDirectory } = context
  if (process.versions['electron']) throw new VivimError('unavailable', 'Open the VIVIM app. Its command starts no node.')
  await unlock(context)
  await (await import('../../client/before-opening.ts')).confirmUpgrade(context)
  // The choice of a keychain may need the terminal.
  if ((await storeState(dataDirectory)) === 'new') await (await context.connect({ generate: true }))[Symbol.asyncDispose]()
  let passphrase: string | undefined
  for (let tries = 0; ; tries++) {
    try {
      return await startNode(place, { background: 'user', more: port ? ['--port', port] : [], passphrase, signal })
    } catch (error) {
      const mayAsk = terminal.interactive && place.passphraseFile === undefined && tries < PASSPHRASE_TRIES
      if (!mayAsk || !isVivimError(error, 'passphrase-needed', 'keychain-wrong-passphrase')) throw error
      if (passphrase) terminal.say(error.message)
      passphrase = await terminal.askHidden('Passphrase: ', signal)
    }
  }
}

async function ensureRunning(context: Context, values: Values<typeof options>) {
  const find = (): Promise<NodeClient | undefined> => runningNode(context.config(), context.account)
  const found = await find()
  if (!found) await start(context, values)
  const [node, url] = [found ?? (await find()), await readAddress(context.dataDirectory)]
  if (!node || !url) throw new VivimError('unavailable')
  return { node, url, started: !found }
}

/** The browser reads the link from a file, which stays until it has signed in. */
async function signInBrowser({ terminal, signal }: Context, node: NodeClient, link: string): Promise<void> {
  const sessions = async () => (await node.call('sessions.list', {}, signal)).items.map(({ id }) => id)
  const before = new Set(await sessions())
  const done = new AbortController()
  const waiting = AbortSignal.any([signal, done.signal, AbortSignal.timeout(BROWSER_WAIT_MS)])
  try {
    await openInBrowser(link, terminal, waiting)
    while (!waiting.aborted && (await sessions()).every((id) => before.has(id))) await wait(POLL_MS)
  } finally {
    done.abort()
  }
}

const startCommand = command({
  name: 'start',
  summary: 'runs the node in the background, so that posts arrive',
  options,
  examples: [['start', 'until “vivim stop” or the next restart of the computer']],
  more: 'It hands the library to the app, or to a command that needs it, and returns afterwards. “vivim setup --at-login” starts it at every login.',
  async run({ values, context }) {
    const { url, started } = await ensureRunning(context, values)
    const line = started ? `VIVIM runs in the background, at ${url}. “vivim open” shows it.` : `VIVIM already runs, at ${url}.`
    context.terminal.report({ url, started }, line)
    return 0
  },
})

const openCommand = command({
  name: 'open',
  summary: 'shows VIVIM in the browser, and starts it if needed',
  options,
  examples: [['open', 'signs the browser in']],
  async run({ values, context }) {
    const { terminal, signal } = context
    const { node, url, started } = await ensureRunning(context, values)
    const link = url + (await node.call('links.create', { proof: true }, signal)).link
    if (terminal.json) terminal.printJson({ url, started, link })
    else {
      if (started) terminal.say('VIVIM now runs in the background. “vivim stop” ends it.')
      terminal.say(
        `${opener(process.platform, process.env) ? 'If no browser opens, use' : 'Open'} this link within five minutes:`,
      )
      terminal.print(link)
    }
    if (opener(process.platform, process.env)) await signInBrowser(context, node, link)
    return 0
  },
})

const stopCommand = command({
  name: 'stop',
  summary: 'ends the node in the background',
  examples: [['stop', 'an agent’s next call may start it again, without the network']],
  async run({ context }) {
    const stopped = await stopBackground(context.dataDirectory)
    if (await runningNode(context.config()))
      throw new VivimError('store-locked', 'The node runs in the app or in a terminal. Stop it there.')
    context.terminal.report({ stopped }, stopped ? 'Stopped.' : 'No node was running.')
    return 0
  },
})

export const backgroundCommands = [openCommand, startCommand, stopCommand]
