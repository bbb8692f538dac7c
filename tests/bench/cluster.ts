/**
 * One built node on PostgreSQL beside one on SQLite: notes written over HTTP across 100 accounts, in alternating rounds.
 * Then the start time and memory of the PostgreSQL node with 10 accounts and with `size` idle ones. The idle accounts are
 * copies of one account's rows under new numbers, since creating them would take most of an hour.
 */
import { setTimeout } from 'node:timers/promises'
import { startPostgres } from '../../resources/cluster/postgres.ts'
import { mebibytes, median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { CLIENTS, prepareNoteWrites } from './kit/note-writes.ts'
import { readOptions } from './kit/options.ts'

const STARTS = 3
const targets = { writes: 0.5, idle: 1.2 }

const { size, rounds, scaled } = readOptions({ size: 20_000, seed: 1, rounds: 5 })
const ACCOUNTS = scaled(100, 4)
const WRITES_PER_ROUND = scaled(600, CLIENTS)
await using cleanup = new AsyncDisposableStack()
const { primary } = cleanup.use(await startPostgres({ withReplica: false }))
const { start, addAccounts, writeRate } = await prepareNoteWrites(cleanup, WRITES_PER_ROUND)

async function startCosts(): Promise<{ milliseconds: number; resident: number }> {
  const runs: { milliseconds: number; resident: number }[] = []
  while (runs.length < STARTS) {
    // As after every account has closed for idleness.
    await primary.query('DELETE FROM account_lease')
    const { milliseconds, result: node } = await timed(() => start('postgres', primary.url))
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

const small = await start('postgres', primary.url)
await addAccounts('postgres', small, 9)
await small.stop()
const few = await startCosts()
const emptyBytes = await databaseBytes()
await copyAccounts(size)
const idleBytes = await databaseBytes()
const many = await startCosts()
say(`ready in ${rounded(few.milliseconds)} ms with 10 accounts, ${rounded(many.milliseconds)} ms with ${size}`)

const [sqlite, postgres] = [await start('sqlite'), await start('postgres', primary.url)]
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
