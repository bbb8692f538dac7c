/**
 * Has glibc return its free pages to the system. By itself it returns only those at the end of a heap, which leaves 10 to 30 MB after
 * a search or an import. Node has no binding for `malloc_trim`, but SQLite can call a library's function as an extension's entry point.
 */
import { attempt } from '../contract/attempt.ts'
import { allowSqliteUris } from './storage-sqlite/uris.ts'

/** The package's types lack the entry point. */
interface Loader {
  loadExtension(file: string, entryPoint: string): unknown
  close(): unknown
}

/** Does nothing with another C library. */
export async function trimMalloc(): Promise<void> {
  if (process.platform !== 'linux') return
  allowSqliteUris()
  const { default: Database } = await import('better-sqlite3')
  const database = attempt((): Loader => new Database(':memory:'))
  // The function takes SQLite's pointer for the padding to keep at the heap's end, and never reads through it. SQLite takes its
  // result of 1, which means that memory was returned, for an error.
  attempt(() => database?.loadExtension('libc.so.6', 'malloc_trim'))
  database?.close()
}
