/** Builds formats for programs that keep their sessions in SQLite. */
import type { Source } from '../../../../contract/content.ts'
import { isVivimError } from '../../../../contract/errors.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { looksLikeDatabase, openSnapshot, type Snapshot } from '../../reading/database.ts'
import { databaseEndings, databaseOwner } from '../../reading/names.ts'
import { damaged } from '../documents.ts'
import type { ExportFile, ExportSource, Format, FormatContext, ImportItem } from '../format.ts'
import { candidates } from '../heads.ts'
import { hasColumns, type Layout, newerTables } from './tables.ts'
import { addUnknown } from './unknown.ts'

interface DatabaseFormat {
  source: Source
  /** The tables that identify the program, for each of its versions. */
  layouts: readonly Layout[]
  /** Known tables that need not be read. */
  otherTables?: RegExp
  read(database: Snapshot, path: string, context: FormatContext): AsyncIterable<ImportItem>
}

const logOf = (file: ExportFile, { files }: ExportSource): ExportFile | undefined =>
  files.find(({ path }) => path === `${file.path}-wal`)

/** Every database format asks about the same file in turn. Undefined for a file that cannot be opened. */
const schemas = new WeakMap<ExportFile, Promise<Snapshot['tables'] | undefined>>()

async function tablesOf(file: ExportFile, source: ExportSource): Promise<Snapshot['tables'] | undefined> {
  if (!(await looksLikeDatabase(file))) return undefined
  try {
    using database = await openSnapshot(file, logOf(file, source))
    return database.tables
  } catch (error) {
    if (isVivimError(error, 'import-damaged', 'import-too-large', 'database-locked')) return undefined
    throw error
  }
}

export function databaseFormat({ source, layouts, otherTables, read }: DatabaseFormat): Format {
  const fits = (found: Snapshot['tables']): boolean => layouts.some((layout) => hasColumns(found, layout))
  async function ownFiles(from: ExportSource): Promise<ExportFile[]> {
    const own: ExportFile[] = []
    for (const file of candidates(from, ...databaseEndings)) {
      const found = await schemas.getOrInsertComputed(file, () => tablesOf(file, from))
      // The name decides if the schema is unreadable or still in the log, so that reading reports the cause.
      if (found?.size ? fits(found) : databaseOwner(file.path)?.source === source) own.push(file)
    }
    return own
  }
  return {
    source,
    name: `${source}-database`,
    titleFromPrompt: true,
    detect: async (from) => ((await ownFiles(from)).length > 0 ? 1 : 0),
    async *read(from, context) {
      for (const file of await ownFiles(from)) {
        const log = logOf(file, from)
        try {
          // Header byte 18 is 2 in WAL mode.
          const partial = file.local === undefined && !log && (await file.head(19))[18] === 2
          using database = await openSnapshot(file, log)
          if (partial) yield { type: 'warning', ref: file.path, reason: importReason('database-copy') }
          if (!fits(database.tables)) continue
          const newer = newerTables(database, layouts, otherTables)
          for (const { name: table, shape, count } of newer) {
            const reason = importReason('table-unknown', { table, rows: count })
            yield { type: 'warning', ref: file.path, reason, unknown: { shape, count } }
          }
          for await (const item of read(database, file.path, context)) {
            if (item.type === 'conversation') addUnknown(item.conversation, { newerTables: newer.length > 0 })
            yield item
          }
        } catch (error) {
          yield damaged(
            from.files.every(({ path }) => path.startsWith(file.path)),
            error,
          )
        }
      }
    },
  }
}

/** Reports a row whose JSON cannot be read. */
export const brokenRow = (path: string, id: string): ImportItem => ({
  type: 'unreadable',
  ref: `${path} ${id}`,
  reason: importReason('not-json'),
})

/** Reports a listed chat in which no message was found. */
export const emptyChat = (path: string, name: string): ImportItem => ({
  type: 'warning',
  ref: `${path} “${name}”`,
  reason: importReason('chat-empty'),
})
