/** Transactions on the write connection, which is in pipeline mode. */
import type { Client, QueryConfig, QueryResult } from 'pg'
import { VivimError } from '../../contract/errors.ts'
import type { Transaction, Value } from '../../ports/storage.ts'
import { ignore, toWriteError } from './connection.ts'
import { readCursor } from './reader.ts'
import { splitStatements, toQuery, writesOneRow } from './statements.ts'

/** Statements that may be sent without waiting for their results. */
const MAX_UNANSWERED = 256

/** The steps of a transaction that differ on Citus. */
export interface Distribution {
  /** `SET LOCAL` statements, which are the only settings that reach the workers. */
  readonly settings: string
  /** Returns the error for a statement that must not be sent. */
  admit(sql: string, parameters?: readonly Value[]): VivimError | undefined
}

/**
 * Single-row inserts are sent without waiting, which saves most round trips. If one fails, PostgreSQL aborts the
 * transaction, and the next statement that is awaited, or the commit, throws that first error.
 */
export class PostgresTransaction implements Transaction {
  readonly pipelined = true
  readonly distributed: boolean
  readonly #client: Client
  readonly #distribution: Distribution | undefined
  #last: Promise<unknown> | undefined
  #failure: VivimError | undefined
  #unanswered = 0
  #ended = false

  constructor(client: Client, distribution?: Distribution) {
    this.distributed = distribution !== undefined
    this.#distribution = distribution
    this.#client = client
    this.query({ text: distribution ? `BEGIN; ${distribution.settings}` : 'BEGIN' }).catch(ignore)
  }

  async query(config: QueryConfig): Promise<QueryResult> {
    if (this.#ended) throw new VivimError('internal', 'A transaction was used after its end.')
    if (this.#failure) throw this.#failure
    this.#gather()
    this.#unanswered++
    try {
      return await this.#client.query(config)
    } catch (error) {
      this.#failure ??= toWriteError(error)
      throw this.#failure
    } finally {
      this.#unanswered--
    }
  }

  async all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]> {
    this.#admit(sql, parameters)
    return (await this.query(toQuery(sql, parameters))).rows as Row[]
  }

  async get<Row>(sql: string, parameters?: readonly Value[]): Promise<Row | undefined> {
    return (await this.all<Row>(sql, parameters))[0]
  }

  iterate<Row>(sql: string, parameters?: readonly Value[]): AsyncGenerator<Row, void, undefined> {
    this.#admit(sql, parameters)
    return readCursor((config) => this.query(config), sql, parameters)
  }

  async run(sql: string, parameters?: readonly Value[]): Promise<{ changes: number }> {
    this.#admit(sql, parameters)
    const result = this.query(toQuery(sql, parameters))
    if (this.#ended || this.#unanswered >= MAX_UNANSWERED || !writesOneRow(sql)) return { changes: (await result).rowCount ?? 0 }
    this.#last = result.catch(ignore)
    return { changes: 1 }
  }

  /** Runs statements without parameters. They are sent singly, because Citus passes a whole text on to the workers. */
  async script(sql: string): Promise<void> {
    for (const text of splitStatements(sql)) await this.query({ text })
  }

  /** Waits for the inserts that were not awaited, and throws the first failure. */
  async flush(): Promise<void> {
    await this.#last
    if (this.#failure) throw this.#failure
  }

  /** The error of the first statement that failed. */
  get failure(): VivimError | undefined {
    return this.#failure
  }

  /** Makes later calls fail, so that a late statement cannot run in the next transaction. */
  end(): void {
    this.#ended = true
  }

  #admit(sql: string, parameters?: readonly Value[]): void {
    this.#failure ??= this.#distribution?.admit(sql, parameters)
  }

  /** Joins the statements of one tick into one system call. */
  #gather(): void {
    const { stream } = this.#client.connection
    if (stream.writableCorked > 0) return
    stream.cork()
    process.nextTick(() => stream.uncork())
  }
}
