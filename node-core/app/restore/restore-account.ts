/** Builds a store from the backup of one account. The store has no device until it is recovered with the phrase. */

import type { AccountBackup } from '../../account/backup/account-open.ts'
import { damaged } from '../../account/backup/format.ts'
import type { BackupProgress } from '../../account/backup/open.ts'
import { beginJoin, freshKeys } from '../../account/identity/join-account.ts'
import { commitmentTo, phraseKeys } from '../../account/identity/roots.ts'
import { merkleRoot, readLogSnapshot } from '../../account/sync/index.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { catalogue, VivimError } from '../../contract/errors.ts'
import { deriveSeed, parsePhrase, seedOf } from '../../crypto/phrase.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { migrations } from '../migrations.ts'
import { openBlobs, readWholeBlob } from '../storage/files.ts'
import { createWriter } from '../workers/writer-core.ts'
import type { RecoverDeps } from './recover.ts'

type UnpackDeps = RecoverDeps & { phrase: string; onProgress?: BackupProgress; signal?: AbortSignal }

/** Errors: `backup-damaged`, `backup-too-new`, `phrase-mismatch`, `cancelled`, storage errors. */
export async function unpackAccount(backup: AccountBackup, directory: string, deps: UnpackDeps): Promise<void> {
  const { clock, random, device, phrase } = deps
  const did = backup.account
  const successor = commitmentTo(phraseKeys(phrase, did).successor(0))
  const recovery = x25519Of(deriveSeed(seedOf(parsePhrase(phrase)), 'recovery')).publicKey
  await using storage = await openSqliteStorage({ directory, migrations })
  const blobs = await openBlobs(directory, () => account, random)
  const writer = createWriter({ storage, clock, random, readBlob: (owner, id) => readWholeBlob(blobs, owner, id), onCommit() {} })
  // These device keys sign nothing and are thrown away.
  const account = await beginJoin(
    { reader: storage, writer, keychain: new MemoryKeychain(), clock, random, device },
    { did, recovery, successor, grant: new Uint8Array(0) },
    freshKeys(random),
  )

  const files: string[] = []
  for await (const record of backup.records(deps.onProgress, deps.signal)) {
    if (record.type === 'file') {
      if ((await blobs.put(did, record.bytes)).id !== record.id) throw damaged('A file does not match its hash.')
      files.push(record.id)
    } else if (record.type === 'events') {
      const code = (await writer.accept(account.id, record.events, 'none')).find((one) => one.code && !one.kept)?.code
      if (code === 'event-schema') throw new VivimError('backup-too-new')
      if (code) throw damaged(`An event was rejected. ${catalogue[code].title}`)
    } else if (record.type === 'end') {
      const { heads } = await readLogSnapshot(storage, account.id)
      if (Buffer.compare(merkleRoot(heads), record.merkleRoot) !== 0)
        throw damaged('The restored log has a different Merkle root.')
    }
  }
  await writer.arrived(account.id, files)
  await writer.write([{ sql: 'UPDATE account SET files = ? WHERE id = ?', parameters: [await blobs.used(did), account.id] }])
}
