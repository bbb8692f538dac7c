/**
 * Synchronous SQLite connection with a statement cache, integer conversion and error mapping. Usable only on the thread that
 * opened it.
 */
import type Database from 'better-sqlite3'
import type { VivimError } from '../../contract/errors.ts'
import type { Value } from '../../ports/storage.ts'
import { Cursor } from './cursor.ts'
import { toStorageError } from './errors.ts'
import { hasUnsafe, type Row, toSafe } from './values.ts'

/** How many prepared statements each of the two generations holds; a few KiB each. */
const generation = 250

interface Prepared {
  readonly statement: Database.Statement<unknown[], unknown>
  /** Whether integers are read as bigint because they may exceed the safe range. */
  exact: boolean
}

export class Connection {
  readonly #db: Database.Database
  readonly #directory: string | undefined
  /** Two-generation cache keyed by SQL. Hits move to the younger one; when it fills, the older is dropped. */
  #younger = new Map<string, Prepared>()
  #older = new Map<string, Prepared>()
  readonly #cursors = new Set<Cursor>()
  /** Set after any error. Checking for an automatic rollback before every statement would be too slow. */
  #doubtful = false

  /** @param directory the database directory, used to detect a full disk; omitted for in-memory databases */
  constructor(db: Database.Database, directory?: string) {
    this.#db = db
    this.#directory = directory
  }

  /** Whether a transaction is open. SQLite rolls back automatically when the disk is full. */
  get inTransaction(): boolean {
    return this.#db.inTransaction
  }

  /** A cheaper {@link inTransaction}, valid only after `BEGIN`. It queries SQLite only after an error. */
  get stillInTransaction(): boolean {
    if (this.#doubtful) this.#doubtful = !this.#db.inTransaction
    return !this.#doubtful
  }

  all<R>(sql: string, parameters: readonly Value[] = []): R[] {
    try {
      const prepared = this.#prepare(sql)
      let rows = prepared.statement.all(parameters) as Row[]
      if (!prepared.exact && rows.some(hasUnsafe)) rows = exactly(prepared).all(parameters) as Row[]
      if (prepared.exact) for (const row of rows) toSafe(row)
      return rows as R[]
    } catch (error) {
      throw this.#failure(error)
    }
  }

  get<R>(sql: string, parameters: readonly Value[] = []): R | undefined {
    try {
      const prepared = this.#prepare(sql)
      let row = prepared.statement.get(parameters) as Row | undefined
      if (row && !prepared.exact && hasUnsafe(row)) row = exactly(prepared).get(parameters) as Row | undefined
      if (row && prepared.exact) toSafe(row)
      return row as R | undefined
    } catch (error) {
      throw this.#failure(error)
    }
  }

  run(sql: string, parameters: readonly Value[] = []): { changes: number; lastId: number } {
    try {
      const { changes, lastInsertRowid } = this.#prepare(sql).statement.run(parameters)
      return { changes, lastId: Number(lastInsertRowid) }
    } catch (error) {
      throw this.#failure(error)
    }
  }

  /** Streams rows from a snapshot taken at the first row. A later write buffers the remaining rows first. */
  async *iterate<R>(sql: string, parameters: readonly Value[] = []): AsyncGenerator<R, void, undefined> {
    const cursor = this.#try(() => {
      // Not from the cache: a statement cannot run twice at once, and a cursor may stay open for long.
      const statement = this.#db.prepare(sql).safeIntegers(true)
      if (!statement.readonly) this.settle()
      return new Cursor(statement.iterate(parameters) as IterableIterator<Row>)
    })
    this.#cursors.add(cursor)
    try {
      for (;;) {
        const row = this.#try(() => cursor.next())
        if (!row) return
        yield toSafe(row) as R
      }
    } finally {
      this.#cursors.delete(cursor)
      cursor.close()
    }
  }

  /** Runs parameterless SQL to completion, such as schema changes and multi-step pragmas. */
  exec(sql: string): void {
    this.#try(() => {
      this.settle()
      this.#db.exec(sql)
    })
  }

  /** Whether `sql` only reads. */
  onlyReads(sql: string): boolean {
    return this.#try(() => this.#prepare(sql).statement.readonly)
  }

  /** The first column of a pragma's first row. */
  pragma(source: string): unknown {
    return this.#try(() => this.#db.pragma(source, { simple: true }))
  }

  /** Buffers all open cursors, because better-sqlite3 cannot write while one is open. */
  settle(): void {
    for (const cursor of this.#cursors) cursor.drain()
  }

  /** Copies the database to `path`, yielding after every `pages` pages. */
  async backup(path: string, pages: number): Promise<void> {
    try {
      await this.#db.backup(path, { progress: () => pages })
    } catch (error) {
      throw this.#failure(error)
    }
  }

  close(): void {
    for (const cursor of this.#cursors) cursor.abandon()
    this.#younger.clear()
    this.#older.clear()
    this.#db.close()
  }

  #prepare(sql: string): Prepared {
    const prepared = this.#younger.get(sql) ?? this.#rejuvenate(sql)
    if (this.#cursors.size > 0 && !prepared.statement.readonly) this.settle()
    return prepared
  }

  #rejuvenate(sql: string): Prepared {
    const prepared = this.#older.get(sql) ?? { statement: this.#db.prepare(plannedOnce(sql)), exact: false }
    // A write cannot be rerun to get exact integers, so use bigint from the start.
    if (prepared.statement.reader && !prepared.statement.readonly) exactly(prepared)
    if (this.#younger.size >= generation) {
      this.#older = this.#younger
      this.#younger = new Map()
    }
    this.#younger.set(sql, prepared)
    return prepared
  }

  #try<T>(work: () => T): T {
    try {
      return work()
    } catch (error) {
      throw this.#failure(error)
    }
  }

  #failure(error: unknown): VivimError {
    this.#doubtful = true
    return toStorageError(error, this.#directory)
  }
}

/**
 * SQLite plans a sorted query again at every run if it compares a column with a bare parameter, which costs more than running
 * most of ours. A unary plus changes no value, and hides the parameter from the planner.
 */
const plannedOnce = (sql: string): string =>
  sql.includes('ORDER BY') ? sql.replaceAll(/'[^']*'|(?<=(?:[=<>]|LIMIT) )\?/g, (token) => (token === '?' ? '+?' : token)) : sql

function exactly(prepared: Prepared): Prepared['statement'] {
  prepared.exact = true
  return prepared.statement.safeIntegers(true)
}
