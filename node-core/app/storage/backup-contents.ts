/** Looks inside backups: for the parts that a repair needs, and for damage that they copied. */
import { createSecretKey } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type AccountBackup, openAccountBackup } from '../../account/backup/account-open.ts'
import { backupsForRepair, openChain } from '../../account/backup/chain.ts'
import { recoveryKeyOf } from '../../account/backup/open.ts'
import { unpackChain } from '../../account/backup/unpack.ts'
import { dataKeysOf, findAccount } from '../../account/identity/accounts.ts'
import { recoverDataKeys } from '../../account/identity/data-keys.ts'
import { systemRandom } from '../../adapters/clock.ts'
import { diskError, makeFolder } from '../../adapters/durable-file.ts'
import { ensureFree } from '../../adapters/storage-sqlite/free-disk.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { knownBlobs } from '../../base/files/index.ts'
import { withSmallBlobs } from '../../base/files/small-blobs.ts'
import { ignoreErrors, isVivimError, throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { deriveSeed, parsePhrase, seedOf } from '../../crypto/phrase.ts'
import { AesSealer, keyedHash } from '../../crypto/seal.ts'
import { openDamage } from '../../log/damage/rows.ts'
import { scanLog } from '../../log/damage/scan.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { chunkBytes } from '../../log/refill.ts'
import { fileState } from '../../operations/damage/files-check.ts'
import type { BackupSearch, FoundPart, WantedParts } from '../../operations/damage/repair.ts'
import type { Migration } from '../../ports/storage.ts'
import { openBlobs } from './files.ts'

interface Stage {
  /** It is deleted before and after its use. */
  folder: string
  migrations: readonly Migration[]
}

const accountOfPhrase = (phrase: string): Did => didOf(privateKeyOf(deriveSeed(seedOf(parsePhrase(phrase)), 'root')))

/** Unpacks a backup of a whole store, and opens the phrase's account in it. */
async function openUnpacked(path: string, phrase: string, { folder, migrations }: Stage, signal: AbortSignal) {
  await using cleanup = new AsyncDisposableStack()
  const remove = () => rm(folder, { recursive: true, force: true })
  await remove()
  cleanup.defer(remove)
  await using chain = await openChain(path, phrase)
  await makeFolder(folder)
  await ensureFree(folder, chain.size)
  await unpackChain(chain, folder, undefined, signal).catch((error: unknown) => Promise.reject(diskError(error)))
  const reader = cleanup.use(await openSqliteStorage({ directory: folder, migrations }))
  const account = await findAccount(reader, accountOfPhrase(phrase))
  if (!account) throw new VivimError('other-account')
  const owner = { account: account.id, did: account.did, kek: createSecretKey(systemRandom(32)) }
  const { keys } = await recoverDataKeys(owner, await dataKeysOf(reader, account.id), recoveryKeyOf(phrase), systemRandom)
  const names = keys.names.keys.get(keys.names.current)
  if (!names) throw new VivimError('seal-broken')
  const own = { sealer: AesSealer.from(keys.store, systemRandom), keyed: keyedHash(names) }
  const keysOf = () => own
  const files = await openBlobs(folder, () => ({ blobs: keys.blobs, names }), systemRandom)
  const blobs = withSmallBlobs(files, { reader, keysOf, accountOf: () => account, write: async () => {} })
  const opened = cleanup.move()
  return { reader, account, keysOf, blobs, [Symbol.asyncDispose]: () => opened.disposeAsync() }
}

async function* inAccountBackup(backup: AccountBackup, wanted: WantedParts, signal: AbortSignal): AsyncGenerator<FoundPart> {
  const digests = new Set(wanted.chunks.map((digest) => digest.toHex()))
  for await (const record of backup.records(undefined, signal)) {
    if (record.type === 'file' && wanted.files.includes(record.id)) yield { file: record.id, bytes: record.bytes }
    if (record.type !== 'events') continue
    for (const chunk of record.events.flatMap(({ chunks }) => chunks))
      if (chunk && digests.has(digestOf(chunk).toHex())) yield { chunk }
  }
}

async function* inBackup(
  path: string,
  { phrase, signal }: BackupSearch,
  wanted: WantedParts,
  stage: Stage,
): AsyncGenerator<FoundPart> {
  await using single = await openAccountBackup(path, phrase)
  if (single) return yield* inAccountBackup(single, wanted, signal)
  await using copy = await openUnpacked(path, phrase, stage, signal)
  const { reader, account, keysOf, blobs } = copy
  for (const position of wanted.events) {
    const sql = 'SELECT envelope FROM event WHERE account = ? AND position = ?'
    const row = await reader.get<{ envelope: Uint8Array }>(sql, [account.id, position])
    if (row) yield { position, envelope: row.envelope }
  }
  for (const digest of wanted.chunks) {
    const chunk = await chunkBytes(reader, account.id, keysOf().sealer, digest).catch(ignoreErrors('seal-broken', 'event-chunks'))
    if (chunk) yield { chunk }
  }
  for (const file of wanted.files) yield { file, bytes: blobs.read(account.did, file, undefined, signal) }
}

/** Goes from the newest backup to the oldest, until nothing is wanted. If none could be read, it throws the last one's error. */
export async function* searchBackups(search: BackupSearch, stage: Stage): AsyncGenerator<FoundPart> {
  if (accountOfPhrase(search.phrase) !== search.account) throw new VivimError('phrase-mismatch')
  const paths = await backupsForRepair(search.path, search.phrase)
  let failures = 0
  for (const path of paths) {
    const wanted = await search.wanted()
    if (Object.values(wanted).flat().length === 0) return
    try {
      yield* inBackup(path, search, wanted, stage)
    } catch (error) {
      if (!isVivimError(error) || isVivimError(error, 'storage-full', 'cancelled') || ++failures === paths.length) throw error
    }
  }
}

/** For a backup that does not say how many damaged parts it holds, as up to 0.6.0. It checks the phrase's account. */
export async function countDamagedParts(
  path: string,
  phrase: string,
  migrations: readonly Migration[],
  signal: AbortSignal,
): Promise<number> {
  await using cleanup = new AsyncDisposableStack()
  const parent = cleanup.adopt(await mkdtemp(join(tmpdir(), 'vivim-verify-')), (made) =>
    rm(made, { recursive: true, force: true }),
  )
  await using copy = await openUnpacked(path, phrase, { folder: join(parent, 'store'), migrations }, signal)
  const { reader, account, keysOf } = copy
  await scanLog(reader, {
    account: account.id,
    sealer: keysOf().sealer,
    projections: [],
    rest: async () => throwIfCancelled(signal),
  })
  let count = (await openDamage(reader, account.id)).length
  for (const { id } of await knownBlobs(reader, account.id, keysOf())) if ((await fileState(copy, account, id)).isDamaged) count++
  return count
}
