/**
 * Lets SQLite take options in a `file:` address, which reading another program's database needs. better-sqlite3 reads the
 * variable once, when the process opens its first database, so call this on the main thread before that.
 */
export function allowSqliteUris(): void {
  process.env['SQLITE_USE_URI'] = '1'
}
