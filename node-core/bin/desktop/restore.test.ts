import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { seededRandom } from '../../../tests/kit/clock.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import { createBackup } from '../../account/backup/create.ts'
import { phraseOf } from '../../account/identity/accounts.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { migrations } from '../../app/migrations.ts'
import { openBlobs } from '../../app/storage/files.ts'
import type { Config } from '../../config/config.ts'
import type { FromNode } from '../../contract/desktop/desktop.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { StoreKeychain } from '../secrets/store-keychain.ts'
import { devicesBefore, restoreLibrary } from './restore.ts'

let folder: string
beforeEach(() => {
  folder = testFolder()
})

const random = seededRandom('bringing back')

/** A backup of some hundred kilobytes, and its words. */
async function lost(): Promise<{ backup: string; phrase: string }> {
  const directory = join(folder, 'lost')
  const backup = join(folder, 'lost.backup')
  await using storage = await openSqliteStorage({ directory, migrations })
  const node = await testStore({
    storage,
    random,
    keychain: new MemoryKeychain(),
    blobs: (find) => openBlobs(directory, find, random),
  })
  await node.put(random(400_000))
  const { writer, clock } = node
  await createBackup({ dataDirectory: directory, product: '1', reader: storage, writer, clock, random }, backup)
  return { backup, phrase: await phraseOf(node.accountDeps, node.account.device) }
}

it('leaves no restored files in the data folder when a backup restore is cancelled partway', async () => {
  const { backup, phrase } = await lost()
  const dataDirectory = join(folder, 'data')
  const config = { dataDirectory, deviceName: 'new', deviceKind: 'desktop' } as Config
  const keychain = new StoreKeychain(new MemoryKeychain(), { directory: dataDirectory, random, openOs: () => Promise.reject() })
  const context = { config: () => config, keychain: async () => ({ keychain, remember: async () => undefined }) }
  const run = async (cancelled: AbortController) => {
    const output: FromNode[] = []
    const post = (message: FromNode) => {
      output.push(message)
      if (message.type === 'restoring' && message.total > 0) first?.abort()
    }
    const typed = Buffer.from(phrase)
    await restoreLibrary({ phrase: typed, backup }, { context, wishes: {}, post, signal: cancelled.signal })
    expect(typed.every((byte) => byte === 0)).toBe(true)
    return { output, left: (await readdir(dataDirectory)).filter((name) => !name.startsWith('lock.db')) }
  }
  let first: AbortController | undefined = new AbortController()
  const calledOff = await run(first)
  expect(calledOff.output).toMatchObject([{ type: 'restoring' }, { type: 'not-restored', code: 'cancelled' }])
  expect(calledOff.left).toEqual([])
  first = undefined
  const { output, left } = await run(new AbortController())
  const last = output.at(-2)
  expect(last).toMatchObject({ type: 'restoring', done: last?.type === 'restoring' && last.total })
  expect(output.at(-1)).toEqual({ type: 'restoring', done: 0, total: 0 })
  expect(left).toEqual(['arrived'])
})

it('lists the account’s devices that were added before the current device, but not those added later', () => {
  const [lost, own, stranger] = [1, 2, 3].map((n) => didOf(privateKeyOf(new Uint8Array(32).fill(n)))) as [Did, Did, Did]
  const items = [lost, own, stranger].map((did) => ({ did, current: did === own }))
  expect(devicesBefore(items)).toEqual([lost])
  expect(devicesBefore(items.slice(2))).toEqual([])
})
