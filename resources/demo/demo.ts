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
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import { readConfig } from '../../node-core/config/config.ts'
import { seedDemo, WEEK_HOURS } from './seed.ts'

const say = (text: string): void => void process.stdout.write(`${text}\n`)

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
  const config = readConfig({ data, port: '0', allowLoopbackPeers: true, version: findVersion(import.meta.dirname) }, env)
  const logger = { info() {}, error: (facts: object, message: string) => say(`${message} ${JSON.stringify(facts)}`) }
  const page = join(import.meta.dirname, '../../out/renderer')
  const node = cleanup.use(await createNode(config, { keychain: new MemoryKeychain(), logger, page }))
  const { url } = await node.listen()
  return { client: inProcessClient(node, undefined), data, link: () => url + node.link() }
}

async function main(): Promise<void> {
  const stopped = new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, resolve)
  })
  await using cleanup = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'vivim-demo-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))

  say('Starting four nodes with sample accounts…')
  const hoursAgo = (hours: number): void => void Object.assign(systemClock, { now: () => Date.now() - hours * 3_600_000 })
  hoursAgo(WEEK_HOURS)
  const alice = await startNode(join(folder, 'alice'), cleanup)
  const bob = await startNode(join(folder, 'bob'), cleanup)
  const emi = await startNode(join(folder, 'emi'), cleanup)
  const samir = await startNode(join(folder, 'samir'), cleanup)
  const nodes = { alice: alice.client, bob: bob.client, emi: emi.client, samir: samir.client }
  await seedDemo({ nodes, sample: await writeSample(folder), hoursAgo })

  const printLinks = (): void => say(`\n  Alice: ${alice.link()}\n  Bob:   ${bob.link()}\n`)
  printLinks()
  say(`From another terminal: npm run vivim -- feed --data "${bob.data}"`)
  say('Each link works once. Enter prints new ones. Ctrl-C stops the nodes and deletes their data.')
  const input = createInterface({ input: process.stdin }).on('line', printLinks)
  await stopped
  input.close()
  process.stdin.destroy()
}

await main()
