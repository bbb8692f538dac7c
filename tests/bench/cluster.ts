/**
 * One built node on PostgreSQL beside one on SQLite: notes written over HTTP across 100 accounts, in alternating rounds.
 * Then the start time and memory of the PostgreSQL node with 10 accounts and with `size` idle ones. The idle accounts are
 * copies of one account's rows under new numbers, since creating them would take most of an hour.
 */
import { randomBytes } from 'node:crypto'
import { rm, writeFile } from 'node:fs/promises'
import { Agent, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { localAddress } from '../../node-core/http/listeners/local.ts'
import { startPostgres } from '../../resources/cluster/postgres.ts'
import { signIn } from '../cluster/client.ts'
import { runFolder } from './kit/exports.ts'
import { mebibytes, median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { type Served, serve } from './kit/served.ts'

const CLIENTS = 32
const STARTS = 3
const targets = { writes: 0.5, idle: 1.2 }

const { size, rounds, scaled } = readOptions({ size: 20_000, seed: 1, rounds: 5 })
const ACCOUNTS = scaled(100, 4)
const WRITES_PER_ROUND = scaled(600, CLIENTS)
const folder = await runFolder('cluster')
await using cleanup = new AsyncDisposableStack()
cleanup.defer(() => rm(folder, { recursive: true, force: true }))
const { primary } = cleanup.use(await startPostgres({ withReplica: false }))
const agent = new Agent({ keepAlive: true })
cleanup.defer(() => agent.destroy())
await writeFile(join(folder, 'master-key'), randomBytes(32).toString('hex'))

async function start(name: 'sqlite' | 'postgres'): Promise<Served> {
  process.env['VIVIM_DATABASE_URL'] = name === 'postgres' ? primary.url : ''
  process.env['VIVIM_MASTER_KEY_FILE'] = join(folder, 'master-key')
  const node = await serve(join(folder, name))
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
    for (let n = next++; n < WRITES_PER_ROUND; n = next++) await writeNote(node, tokens[n % tokens.length], n)
  }
  const { milliseconds } = await timed(() => Promise.all(Array.from({ length: CLIENTS }, client)))
  // Index merges follow each write after 1.5 s, and must not fall into the other node's round.
  await setTimeout(2500)
  return (WRITES_PER_ROUND / milliseconds) * 1000
}

async function startCosts(): Promise<{ milliseconds: number; resident: number }> {
  const runs: { milliseconds: number; resident: number }[] = []
  while (runs.length < STARTS) {
    // As after every account has closed for idleness.
    await primary.query('DELETE FROM account_lease')
    const { milliseconds, result: node } = await timed(() => start('postgres'))
    await setTimeout(2000)
    runs.push({ milliseconds, resident: node.memory().resident })
    await node.stop()
  }
  return { milliseconds: median(runs.map((run) => run.milliseconds)), resident: median(runs.map((run) => run.resident)) }
}

const databaseBytes = async (): Promise<number> =>
  Number((await primary.query<{ bytes: string }>('SELECT pg_database_size(current_database()) AS bytes'))[0]?.bytes)

/** Copies account 2, which has no content, up to account number `last`. The superuser's replica role skips the fence. */
const copyAccounts = (last: number) =>
  primary.query(`SET session_replication_role = replica;
    CREATE TEMP TABLE number AS SELECT generate_series(max(id) + 1, ${last}) AS n FROM account;
    INSERT INTO account (id, did, created, device, recovery, epoch) SELECT n, did || n, created, device || n, recovery, epoch FROM account, number WHERE id = 2;
    INSERT INTO keychain_entry SELECT k.name || n, sealed FROM keychain_entry k, account a, number WHERE a.id = 2 AND k.name = 'device:' || a.device;
    INSERT INTO chunk (id, digest, size, sealed) SELECT (id & 4294967295) + CASE WHEN n < 8192 THEN n << 40 ELSE (8191 - n) << 32 END, digest, size, sealed FROM chunk, number WHERE account = 2;
    ${['data_key', 'device', 'event', 'authority', 'projection', 'session']
      .map(
        (table) =>
          `INSERT INTO ${table} SELECT (jsonb_populate_record(t, jsonb_build_object('account', n))).* FROM ${table} t, number WHERE account = 2;`,
      )
      .join('\n')}
    ANALYZE`)

const small = await start('postgres')
await addAccounts('postgres', small, 9)
await small.stop()
const few = await startCosts()
const emptyBytes = await databaseBytes()
await copyAccounts(size)
const idleBytes = await databaseBytes()
const many = await startCosts()
say(`ready in ${rounded(few.milliseconds)} ms with 10 accounts, ${rounded(many.milliseconds)} ms with ${size}`)

const [sqlite, postgres] = [await start('sqlite'), await start('postgres')]
const tokens = {
  sqlite: await addAccounts('sqlite', sqlite, ACCOUNTS),
  postgres: await addAccounts('postgres', postgres, ACCOUNTS),
}
const withOpen = postgres.memory().resident
const beforeWrites = await databaseBytes()
const rates = { sqlite: [] as number[], postgres: [] as number[] }
for (let round = 0; round <= rounds; round++) {
  const [base, ours] = [await writeRate(sqlite, tokens.sqlite), await writeRate(postgres, tokens.postgres)]
  say(`${rounded(ours)} writes/s on PostgreSQL, ${rounded(base)} on SQLite`)
  // The first round warms up.
  if (round === 0) continue
  rates.sqlite.push(base)
  rates.postgres.push(ours)
}

const ratios = {
  writes: median(rates.postgres.map((rate, round) => rate / (rates.sqlite[round] ?? Number.NaN))),
  start: many.milliseconds / few.milliseconds,
  memory: many.resident / few.resident,
}
printFigures({
  name: 'cluster',
  size,
  unit: 'writes/s',
  ours: median(rates.postgres),
  limit: median(rates.sqlite),
  target: `writes ≥ ${targets.writes} × SQLite; start time and memory with idle accounts ≤ ${targets.idle} × those with 10`,
  ok: ratios.writes >= targets.writes && ratios.start <= targets.idle && ratios.memory <= targets.idle,
  details: {
    ratios: { writes: rounded(ratios.writes), start: rounded(ratios.start), memory: rounded(ratios.memory) },
    startMs: [few, many].map(({ milliseconds }) => rounded(milliseconds)),
    residentMiB: [few, many].map(({ resident }) => mebibytes(resident)),
    residentMiBWith100Open: mebibytes(withOpen),
    bytesPerEmptyAccount: Math.round((idleBytes - emptyBytes) / (size - 10)),
    bytesPerNote: Math.round(((await databaseBytes()) - beforeWrites) / ((rounds + 1) * WRITES_PER_ROUND)),
  },
})
