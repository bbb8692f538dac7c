/** Worker entry point for `job.ts`. */
import { dirname } from 'node:path'
import { portToNode } from '../../util/node-channel.ts'
import { expose } from '../../util/rpc.ts'
import { toStorageError } from './errors.ts'
import { integrityErrors } from './integrity.ts'
import type { StorageThread } from './job.ts'
import { openReadOnly } from './open.ts'
import { copyInto } from './pages.ts'

async function withStore<T>(store: string, work: (connection: ReturnType<typeof openReadOnly>) => Promise<T>): Promise<T> {
  try {
    const connection = openReadOnly(store, dirname(store))
    return await work(connection).finally(() => connection.close())
  } catch (error) {
    throw toStorageError(error, dirname(store))
  }
}

expose(portToNode, {
  check: (store, stage) => withStore(store, async (connection) => integrityErrors(connection, stage)),
  copy: (store, to) => withStore(store, (connection) => copyInto(connection, to)),
} satisfies StorageThread)
