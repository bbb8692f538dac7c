/** The settings that VIVIM requires of Citus. */
import { VivimError } from '../../../contract/errors.ts'
import type { Reader } from '../../../ports/storage.ts'

/** A worker that takes longer to accept a connection counts as stopped. */
const WORKER_CONNECT_MS = 3000

/** For every connection. Citus needs a statement's parameters to choose its worker, so it cannot always use a generic plan. */
export const sessionSettings = `SET plan_cache_mode = auto; SET citus.propagate_set_commands = local;
  SET citus.node_connection_timeout = ${WORKER_CONNECT_MS}; SET citus.max_adaptive_executor_pool_size = 1;
  SET client_min_messages = warning`

/** The settings that a connection cannot make for itself, and the condition that each must meet. */
const required = [
  // Adding a worker or moving a shard creates the fences there.
  { name: 'citus.enable_unsafe_triggers', value: 'on', condition: "= 'on'" },
  // Shards move by logical replication.
  { name: 'wal_level', value: 'logical', condition: "= 'logical'" },
  { name: 'max_prepared_transactions', value: '400', condition: "<> '0'" },
  // An account is locked from a crash during its commit until the next recovery.
  { name: 'citus.recover_2pc_interval', value: '5s', condition: "::interval BETWEEN '1ms' AND '10s'" },
  // An upgrade locks every shard of every table in one transaction.
  { name: 'max_locks_per_transaction', value: '256', condition: '::int >= 256' },
  // A second copy of a shard would have a fence of its own.
  { name: 'citus.shard_replication_factor', value: '1', condition: "= '1'" },
]
const selectMissing = `SELECT concat_ws(';', ${required.map(
  ({ name, value, condition }) => `CASE WHEN NOT current_setting('${name}') ${condition} THEN '${name} = ${value}' END`,
)})`
const selectServers = `SELECT 'the coordinator' AS server, true AS success, (${selectMissing}) AS result
  UNION ALL SELECT nodename || ':' || nodeport, success, result FROM run_command_on_workers(?)`

/**
 * Only a change of the schema needs every worker, so a process otherwise starts while one is stopped.
 * Errors: `bad-request` with the lines to add, `unavailable`.
 */
export async function assertConfigured(reader: Reader, needsEveryWorker: boolean): Promise<void> {
  const refusal = (text: string, lines: string): VivimError => new VivimError('bad-request', `${text}\n${lines}`)
  if (await reader.get('SELECT 1 FROM pg_dist_local_group WHERE groupid <> 0'))
    throw new VivimError('bad-request', 'The database URL leads to a Citus worker. Give the coordinator’s.')
  if (!(await reader.get('SELECT 1 FROM pg_dist_node WHERE groupid = 0')))
    throw refusal('Citus does not know its coordinator. Run this there:', "SELECT citus_set_coordinator_host('HOST', 5432);")
  const servers = await reader.all<{ server: string; success: number; result: string }>(selectServers, [selectMissing])
  if (servers.length === 1)
    throw refusal('Citus has no worker. Run this on the coordinator for each:', "SELECT citus_add_node('HOST', 5432);")
  const lacking = servers.filter(({ success, result }) => success && result)
  if (lacking.length > 0)
    throw refusal(
      `Citus lacks a setting on ${lacking.map(({ server }) => server).join(', ')}. Add this to postgresql.conf there, and restart:`,
      [...new Set(lacking.flatMap(({ result }) => result.split(';')))].join('\n'),
    )
  const away = needsEveryWorker && servers.find(({ success }) => !success)
  if (away)
    throw new VivimError(
      'unavailable',
      `Creating or upgrading the database needs every worker, but the coordinator cannot connect to ${away.server}. Check that it runs, and that the coordinator has the password of VIVIM’s role for it.`,
    )
}
