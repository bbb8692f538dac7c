/**
 * The writes of `cluster`, on a Citus coordinator with two workers beside the same PostgreSQL without Citus, in alternating rounds.
 * With `--spread`: the statements and bytes of each worker for one fixed load, on one, two and four workers. `size` is the number of accounts.
 */
import { setTimeout } from 'node:timers/promises'
import { citusFolder, startCitus } from '../../resources/cluster/citus.ts'
import { type Postgres, startPostgres } from '../../resources/cluster/postgres.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { CLIENTS, prepareNoteWrites } from './kit/note-writes.ts'
import { readOptions } from './kit/options.ts'

const targets = { writes: 0.6, share: 1.2 }
const { size, rounds, scaled, has } = readOptions({ size: 100, seed: 1, rounds: 5 }, ['spread'])
const WRITES_PER_ROUND = scaled(600, CLIENTS)
await using cleanup = new AsyncDisposableStack()
const { start, addAccounts, writeRate } = await prepareNoteWrites(cleanup, WRITES_PER_ROUND)

async function nodeOn(name: string, { primary }: Postgres) {
  const node = await start(name, primary.url)
  const tokens = await addAccounts(name, node, size)
  async function round(): Promise<number> {
    const rate = await writeRate(node, tokens)
    // The index merges of this round must not fall into the next.
    const busy = "SELECT FROM pg_stat_activity WHERE application_name = 'vivim' AND state_change > now() - interval '0.3 s'"
    while ((await primary.query(busy)).length > 0) await setTimeout(300)
    return rate
  }
  return { round, stop: node.stop }
}

async function compareWrites(): Promise<void> {
  const { coordinator } = cleanup.use(await startCitus({ shards: 32 }))
  const single = cleanup.use(await startPostgres({ withReplica: false, programs: citusFolder() as string }))
  const [plain, citus] = await Promise.all([nodeOn('plain', single), nodeOn('citus', coordinator)])
  const rates: { base: number; ours: number }[] = []
  for (let round = 0; round <= rounds; round++) {
    const [base, ours] = [await plain.round(), await citus.round()]
    say(`${rounded(ours)} writes/s on Citus, ${rounded(base)} without`)
    // The first round warms up.
    if (round > 0) rates.push({ base, ours })
  }
  const ratio = median(rates.map(({ base, ours }) => ours / base))
  printFigures({
    name: 'cluster-citus',
    size,
    unit: 'writes/s',
    ours: median(rates.map(({ ours }) => ours)),
    limit: median(rates.map(({ base }) => base)),
    target: `writes on two workers ≥ ${targets.writes} × plain PostgreSQL`,
    ok: ratio >= targets.writes,
    details: { ratio: rounded(ratio) },
  })
}

const selectUse = `SELECT sum(calls)::float8 AS statements, pg_database_size(current_database())::float8 AS bytes
  FROM pg_stat_statements WHERE userid = 'vivim'::regrole`
type Use = { statements: number; bytes: number }

/** The cost of a note for the average and the busiest worker, in one round. */
async function costsOn(workers: number) {
  const configuration = "shared_preload_libraries = 'citus, pg_stat_statements'\npg_stat_statements.max = 50000\nfsync = off"
  await using citus = await startCitus({ workers, shards: 8, configuration })
  await citus.coordinator.primary.query('CREATE EXTENSION pg_stat_statements')
  const node = await nodeOn(`workers-${workers}`, citus.coordinator)
  const read = async (): Promise<Use[]> =>
    (await Promise.all(citus.workers.map(({ primary }) => primary.query<Use>(selectUse)))).flat()
  const before = await read()
  await node.round()
  const after = await read()
  await node.stop()
  function perNote(field: keyof Use) {
    const each = after.map((use, n) => (use[field] - (before[n]?.[field] ?? 0)) / WRITES_PER_ROUND)
    return { mean: rounded(each.reduce((sum, one) => sum + one) / workers), most: rounded(Math.max(...each)) }
  }
  return { workers, statements: perNote('statements'), bytes: perNote('bytes') }
}

async function compareWorkers(): Promise<void> {
  const uses = [await costsOn(1), await costsOn(2), await costsOn(4)] as const
  const [one, , four] = uses
  const isInProportion = (field: keyof Use): boolean =>
    uses.every((use) => use[field].mean * use.workers <= one[field].mean * targets.share)
  printFigures({
    name: 'cluster-citus',
    size,
    unit: 'statements per note on each of four workers',
    ours: four.statements.mean,
    limit: one.statements.mean,
    target: `the average worker’s statements and bytes ≤ ${targets.share} × its share of those of a single worker`,
    ok: isInProportion('statements') && isInProportion('bytes'),
    details: { uses },
  })
}

await (has('spread') ? compareWorkers() : compareWrites())
