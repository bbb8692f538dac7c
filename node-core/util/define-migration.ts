/** SQL that changes the schema, together with what a restore does to each table that it creates. */

/**
 * - `'kept'`: the table has whatever rows the backup holds.
 * - `'emptied'`: its rows grant access, and one may have been revoked since. Going back a release empties it too.
 * - `'of this computer'`: its rows describe the computer that made the backup. Going back a release keeps them.
 */
export type TableFate = 'kept' | 'emptied' | 'of this computer'

type TablesIn<Sql> = Sql extends `${string}CREATE TABLE ${infer Table} ${infer Rest}` ? Table | TablesIn<Rest> : never
type Fates<Sql> = Record<string extends Sql ? string : TablesIn<Sql>, TableFate>

declare const declared: unique symbol
/** Only `defineMigration` makes one, so a table without a fate does not compile. */
export type MigrationSql = string & { readonly [declared]: true }

const fates = new Map<string, TableFate>()
/** By table, for the modules loaded so far. Use `tableFates` of `app/migrations.ts`, which is complete in the bundle too. */
export const declaredFates: ReadonlyMap<string, TableFate> = fates

export function defineMigration<Sql extends string>(sql: Sql, inRestore: NoInfer<Fates<Sql>>): MigrationSql {
  for (const [table, fate] of Object.entries<TableFate>(inRestore)) fates.set(table, fate)
  return sql as string as MigrationSql
}
