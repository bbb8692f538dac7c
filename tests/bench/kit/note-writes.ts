/** Notes written over HTTP across many accounts, by a built node on SQLite or in a cluster. */
import { randomBytes } from 'node:crypto'
import { rm, writeFile } from 'node:fs/promises'
import { Agent, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { localAddress } from '../../../node-core/http/listeners/local.ts'
import { signIn } from '../../cluster/client.ts'
import { runFolder } from './exports.ts'
import { timed } from './figures.ts'
import { type Served, serve } from './served.ts'

export const CLIENTS = 32

export async function prepareNoteWrites(cleanup: AsyncDisposableStack, writesPerRound: number) {
  const folder = await runFolder('cluster')
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const agent = new Agent({ keepAlive: true })
  cleanup.defer(() => agent.destroy())
  await writeFile(join(folder, 'master-key'), randomBytes(32).toString('hex'))

  async function start(name: string, databaseUrl = ''): Promise<Served> {
    const cluster = databaseUrl ? ['--database-url', databaseUrl, '--master-key-file', join(folder, 'master-key')] : []
    const node = await serve(join(folder, name), [], ['--port', '0', ...cluster])
    cleanup.defer(() => node.stop())
    return node
  }

  /** Creates accounts and returns a token for each. */
  async function addAccounts(name: string, { origin }: Served, count: number): Promise<string[]> {
    const shortDirectory = process.env['XDG_RUNTIME_DIR'] ?? tmpdir()
    const socket = localAddress({ dataDirectory: join(folder, name, 'data'), shortDirectory, platform: process.platform })
    const local = (account?: Did) => socketClient(socket, account)
    const tokens: string[] = []
    while (tokens.length < count) {
      const { did } = await local().call('accounts.create', {})
      tokens.push((await signIn(origin, (await local(did).call('links.create', {})).link)).token)
    }
    return tokens
  }

  const writeNote = ({ origin }: Served, token: string | undefined, n: number): Promise<void> =>
    new Promise((resolve, reject) => {
      const headers = { 'authorization': `Bearer ${token}`, 'content-type': 'application/json' }
      request(`${origin}/api/v1/notes`, { agent, method: 'POST', headers }, (response) => {
        response
          .resume()
          .on('end', () => (response.statusCode === 200 ? resolve() : reject(new Error(`HTTP ${response.statusCode}`))))
      })
        .on('error', reject)
        .end(JSON.stringify({ text: `Note ${n}: the quick brown fox jumps over the lazy dog.` }))
    })

  async function writeRate(node: Served, tokens: readonly string[]): Promise<number> {
    let next = 0
    const client = async (): Promise<void> => {
      for (let n = next++; n < writesPerRound; n = next++) await writeNote(node, tokens[n % tokens.length], n)
    }
    const { milliseconds } = await timed(() => Promise.all(Array.from({ length: CLIENTS }, client)))
    // Index merges follow each write after 1.5 s, and must not fall into the other node's round.
    await setTimeout(2500)
    return (writesPerRound / milliseconds) * 1000
  }

  return { start, addAccounts, writeRate }
}
