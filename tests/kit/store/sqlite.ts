/** A store on disk. */
import { openSqliteStorage, type SqliteStorage } from '../../../node-core/adapters/storage-sqlite/storage.ts'
import { migrations } from '../../../node-core/app/migrations.ts'

export const openStore = (directory: string): Promise<SqliteStorage> => openSqliteStorage({ directory, migrations })
