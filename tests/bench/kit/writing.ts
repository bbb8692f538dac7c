/** The built writer's thread over a fresh store with one account, as the node's main thread has it. */

import { type AccountDeps, createAccount } from '../../../node-core/account/identity/accounts.ts'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { openSqliteReader } from '../../../node-core/adapters/storage-sqlite/reader.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import { startWriter } from '../../../node-core/app/workers/spawn.ts'
import type { WriterNotification, WriterThread } from '../../../node-core/app/workers/writer.ts'
import type { OpenAccount } from '../../../node-core/base/accounts.ts'
import type { Reader } from '../../../node-core/ports/storage.ts'

const built = new URL('../../../out/node/writer.js', import.meta.url)

export interface Writing extends AsyncDisposable {
  writer: WriterThread
  /** On a connection of its own, in this thread. */
  reader: Reader
  /** The account's local number. */
  account: number
  opened: OpenAccount
}

/** `made`: gives the store its account; a new one unless said otherwise. */
export async function openWriting(
  directory: string,
  made: (parts: AccountDeps) => Promise<OpenAccount> = createAccount,
  onNews: (news: WriterNotification) => void = () => {},
): Promise<Writing> {
  const { writer, closed } = await startWriter({ dataDirectory: directory, shared: undefined, migrations }, onNews, built)
  const reader = await openSqliteReader({ directory })
  const opened = await made({
    reader,
    writer,
    keychain: new MemoryKeychain(),
    clock: systemClock,
    random: systemRandom,
    device: { name: 'bench', kind: 'server' },
  })
  return {
    writer,
    reader,
    account: opened.id,
    opened,
    async [Symbol.asyncDispose]() {
      await reader[Symbol.asyncDispose]()
      await writer.close()
      await closed
    },
  }
}
