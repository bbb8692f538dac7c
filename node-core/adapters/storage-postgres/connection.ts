/** Connections to PostgreSQL: their settings, value types and errors. */
import pg from 'pg'
import { VivimError } from '../../contract/errors.ts'
import { WorkerAway } from '../../ports/cluster.ts'

/** SQLSTATE with which the fence rejects a write to an account that this process does not hold. */
export const FENCED = 'VV001'
export const FENCED_MESSAGE = 'this process does not hold the lease'
const CONNECT_TIMEOUT_MS = 5000
/** Bounds the wait on a server that stopped answering without closing the connection. */
export const QUERY_TIMEOUT_MS = 60_000

function toNumber(text: string): number | bigint {
  const number = Number(text)
  return Number.isSafeInteger(number) || !/^-?\d+$/.test(text) ? number : BigInt(text)
}
/** Values come back as they do from SQLite. */
const types = new pg.TypeOverrides()
types.setTypeParser(pg.types.builtins.INT8, toNumber)
types.setTypeParser(pg.types.builtins.NUMERIC, toNumber)
types.setTypeParser(pg.types.builtins.BOOL, (text) => Number(text === 't'))

/**
 * The statements are written for nested loops over indexes. A cached plan that was made while a table was small would
 * otherwise keep scanning it, and custom plans cost more to make than these statements take to run.
 */
const planner = {
  plan_cache_mode: 'force_generic_plan',
  enable_seqscan: 'off',
  enable_hashjoin: 'off',
  enable_mergejoin: 'off',
  max_parallel_workers_per_gather: 0,
  jit: 'off',
}

export function clientConfig(url: string, settings: Record<string, string | number> = {}): pg.ClientConfig {
  return {
    connectionString: url,
    application_name: 'vivim',
    options: Object.entries({ ...planner, ...settings })
      .map(([name, value]) => `-c ${name}=${value}`)
      .join(' '),
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    query_timeout: QUERY_TIMEOUT_MS,
    keepAlive: true,
    keepAliveInitialDelayMillis: 10_000,
    types,
  }
}

/** A pool drops a connection on which a statement failed, and opens new ones on demand. */
export function createPool(config: pg.PoolConfig): pg.Pool {
  const pool = new pg.Pool({ idleTimeoutMillis: 300_000, ...config })
  // The next statement on a broken connection reports the error.
  pool.on('error', ignore)
  pool.on('connect', (client) => client.on('error', ignore))
  return pool
}
export const ignore = (): void => {}

export const sqlStateOf = (error: unknown): string | undefined => (error instanceof pg.DatabaseError ? error.code : undefined)

/** Whether the connection failed, or the server is starting, stopping or out of connections. */
export function isConnectionError(error: unknown): boolean {
  const state = sqlStateOf(error)
  return state === undefined ? !(error instanceof VivimError) : /^(08|57P|53300|25P03)/.test(state)
}

/** Matched against an error's code and message. Clients see these texts too, so they name no host. */
const explanations: readonly (readonly [RegExp, string])[] = [
  [/ERR_TLS_CERT_ALTNAME_INVALID/, 'Its certificate is for another name. Use the host name that your provider gives.'],
  [/CERT_HAS_EXPIRED|CERT_NOT_YET_VALID/, 'Its certificate is out of date. Renew it, or check this machine’s clock.'],
  [
    /SELF_SIGNED_CERT|UNABLE_TO_VERIFY_LEAF|UNABLE_TO_GET_ISSUER/,
    'Its certificate is not from a trusted authority. Add sslrootcert=FILE to the database URL, with your provider’s CA certificate.',
  ],
  [/does not support SSL/, 'It does not offer TLS. Turn TLS on there, or remove sslmode from the database URL.'],
  [/ENOTFOUND|EAI_AGAIN/, 'Its host name was not found. Check the database URL.'],
  [/ECONNREFUSED/, 'The connection was refused. Check that PostgreSQL is running, and the port in the database URL.'],
  [/ETIMEDOUT|E(HOST|NET)UNREACH|timeout/, 'It did not answer in time. Check the network and the firewall.'],
  [/^53300/, 'It has too many connections. Raise max_connections.'],
]

export function databaseAway(cause?: unknown): VivimError {
  const text = cause instanceof Error ? `${(cause as NodeJS.ErrnoException).code} ${cause.message}` : ''
  const explanation = explanations.find(([sign]) => sign.test(text))?.[1]
  return new VivimError('unavailable', ['The database cannot be reached.', explanation].filter(Boolean).join(' '), { cause })
}

/** Whether a Citus coordinator reports that it has lost a worker. */
export const isWorkerError = (error: unknown): boolean =>
  error instanceof WorkerAway ||
  (error instanceof pg.DatabaseError &&
    (error.code === '08006' || (isConnectionError(error) && /while executing command on/.test(error.where ?? ''))))

/** Constraint violations and invalid SQL are bugs, so they map to `internal`. */
export function toStorageError(cause: unknown): VivimError {
  if (cause instanceof VivimError) return cause
  if (isWorkerError(cause)) return new WorkerAway(cause)
  if (isConnectionError(cause)) return databaseAway(cause)
  const state = sqlStateOf(cause) ?? ''
  // Citus loses the code when it copies rows to a worker.
  if (state === FENCED || (cause as Error).message.startsWith(FENCED_MESSAGE))
    return new VivimError('unavailable', 'Another process now serves the account.', { cause })
  if (/^(28|3D)/.test(state))
    return new VivimError('unavailable', `PostgreSQL refused the connection: ${(cause as Error).message}.`, { cause })
  // Deadlock, lock timeout, statement timeout.
  if (/^(40|55P03|57014)/.test(state)) return new VivimError('unavailable', 'The database is busy.', { cause })
  if (state === '53100') return new VivimError('storage-full', undefined, { cause })
  if (state === '22021') return new VivimError('bad-request', 'Text must not contain the NUL character.', { cause })
  return new VivimError(/^XX00[12]/.test(state) ? 'storage-corrupt' : 'internal', undefined, { cause })
}

/** For connections that write: a read-only server is a former primary, or a replica that is not yet promoted. */
export const toWriteError = (cause: unknown): VivimError =>
  sqlStateOf(cause) === '25006' ? databaseAway(cause) : toStorageError(cause)
