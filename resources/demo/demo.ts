/** `npm run demo`: four throwaway nodes on loopback, with a week of content. Their keys stay in memory, and their files are deleted on exit. */
import { readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { registerHooks } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { systemClock } from '../../node-core/adapters/clock.ts'
import { MemoryKeychain } from '../../node-core/adapters/keychain-memory/keychain.ts'
import { createNode } from '../../node-core/app/node.ts'
import { findVersion } from '../../node-core/bin/cli/installed.ts'
import type { NodeClient } from '../../node-core/bin/client/client.ts'
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import { readConfig } from '../../node-core/config/config.ts'
import { freePort, until } from '../cluster/service.ts'
import { seedDemo, WEEK_HOURS } from './seed.ts'

const say = (text: string): void => void process.stdout.write(`${text}\n`)

const HELP = `Usage: npm run demo

Starts four throwaway VIVIM nodes with fictional accounts and a week of posts, and prints a sign-in link for Alice and for Bob.
The nodes listen on 127.0.0.1, and reach only each other. They don’t touch your own library.

  Enter    prints new links
  Ctrl-C   stops the nodes and deletes their data
  --help   prints this text: npm run demo -- --help`

const THINGS_TO_TRY = `Three things to try:
  1. As Alice, open a conversation and share it with Bob. It appears in Bob’s feed.
  2. As Bob, select a sentence in that post and reply to it. Alice gets a notification.
  3. Open Settings, then Network, to see Alice’s own server and its connections to her friends.
`
const STEPS = 6

async function writeSample(folder: string): Promise<string> {
  // The sample imports its picture with Vite's `?inline` suffix.
  const hooks = registerHooks({
    load(url, context, next) {
      if (!url.endsWith('?inline')) return next(url, context)
      return {
        format: 'module',
        shortCircuit: true,
        source: `export default 'data:;base64,${readFileSync(new URL(url), 'base64')}'`,
      }
    },
  })
  const { sampleFiles } = await import('../sample/index.ts')
  hooks.deregister()
  for (const { path, content } of sampleFiles()) {
    await mkdir(dirname(join(folder, path)), { recursive: true })
    await writeFile(join(folder, path), content)
  }
  return join(folder, 'sample')
}

async function startNode(data: string, cleanup: AsyncDisposableStack) {
  // The demo follows an opencode session, and must not look for it among the user's own.
  const env = { ...process.env, XDG_DATA_HOME: data }
  // Without a network mode, the peer uses no discovery. A fixed port keeps its address valid when it restarts.
  const p2pListen = [`/ip4/127.0.0.1/tcp/${await freePort()}`]
  const version = findVersion(import.meta.dirname)
  const config = readConfig({ data, port: '0', allowLoopbackPeers: true, p2pListen, version }, env)
  const logger = { info() {}, error: (facts: object, message: string) => say(`${message} ${JSON.stringify(facts)}`) }
  const page = join(import.meta.dirname, '../../out/renderer')
  const node = cleanup.use(await createNode(config, { keychain: new MemoryKeychain(), logger, page }))
  const { url } = await node.listen()
  return { client: inProcessClient(node, undefined), data, link: () => url + node.link() }
}

/** A peer dials its contacts when it starts, and then only every few minutes. Saving a setting restarts it. */
async function connectToFriends(node: NodeClient): Promise<void> {
  await node.call('network.configure', { listed: false })
  await until('the peers connect', async () => (await node.call('overview.links', {})).friends.every((one) => one.connected))
}

async function main(): Promise<void> {
  const stopped = new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, resolve)
  })
  await using cleanup = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'vivim-demo-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))

  let step = 0
  const progress = (text: string): void => say(`[${++step}/${STEPS}] ${text}…`)
  progress('Starting four nodes')
  const hoursAgo = (hours: number): void => void Object.assign(systemClock, { now: () => Date.now() - hours * 3_600_000 })
  hoursAgo(WEEK_HOURS)
  const alice = await startNode(join(folder, 'alice'), cleanup)
  const bob = await startNode(join(folder, 'bob'), cleanup)
  const emi = await startNode(join(folder, 'emi'), cleanup)
  const samir = await startNode(join(folder, 'samir'), cleanup)
  const nodes = { alice: alice.client, bob: bob.client, emi: emi.client, samir: samir.client }
  await seedDemo({ nodes, sample: await writeSample(folder), hoursAgo, progress })
  progress('Connecting the peers')
  for (const node of [nodes.bob, nodes.alice]) await connectToFriends(node)

  const printLinks = (): void => say(`\n  Alice: ${alice.link()}\n  Bob:   ${bob.link()}\n`)
  printLinks()
  say(THINGS_TO_TRY)
  say(`From another terminal: npm run vivim -- feed --data "${bob.data}"`)
  say('Each link works once. Enter prints new ones. Ctrl-C stops the nodes and deletes their data.')
  const input = createInterface({ input: process.stdin }).on('line', printLinks)
  await stopped
  input.close()
  process.stdin.destroy()
}

const [argument] = process.argv.slice(2)
if (argument === undefined) await main()
else if (argument === '--help' || argument === '-h') say(HELP)
else {
  process.stderr.write(`The demo takes no “${argument}”.\n\n${HELP}\n`)
  process.exitCode = 2
}
