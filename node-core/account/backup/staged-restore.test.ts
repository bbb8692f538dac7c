import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join, sep } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { fakeClock, seededRandom } from '../../../tests/kit/clock.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { lockDirectory } from '../../adapters/storage-sqlite/lock.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { migrations } from '../../app/migrations.ts'
import { stageRestore } from '../../app/restore/restore-in-place.ts'
import { newPhrase } from '../../crypto/phrase.ts'
import { applyStagedRestore, clearRestoreNotice, readRestoreNotice, setStoreAside } from './staged-restore.ts'

let data: string
beforeEach(() => {
  data = testFolder()
})

const random = seededRandom('arrivals')
const now = Date.UTC(2026, 0, 2, 3, 4, 5)
const aside = 'before-restore-2026-01-02T03-04-05'
const partsFor = (phrase: string) => ({
  dataDirectory: data,
  phrase,
  random,
  keychain: new MemoryKeychain(),
  clock: fakeClock(now),
  device: { name: 'another', kind: 'desktop' } as const,
})
const keepKeys = async () => undefined
const put = async (files: Readonly<Record<string, string>>, folder = data) => {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(join(folder, name, '..'), { recursive: true })
    await writeFile(join(folder, name), text)
  }
}
/** Every file with its text; the lock's own aside. */
const filesIn = async (folder: string): Promise<Record<string, string>> => {
  const names = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((one) => one.isFile())
  const paths = names.map(({ parentPath, name }) => join(parentPath, name)).filter((path) => !path.endsWith('lock.db'))
  return Object.fromEntries(
    await Promise.all(
      paths.sort().map(async (path) => [path.slice(folder.length + 1).replaceAll(sep, '/'), await readFile(path, 'utf8')]),
    ),
  )
}

const old = { 'store.db': 'old', 'store.db-wal': 'old', 'blobs/a': 'old', 'staging/x': 'old', 'backup-chains/y': 'old' }
const arrived = { 'arrived/store.db': 'new', 'arrived/blobs/b': 'new', 'arrived/restored.txt': aside }
const stays = { 'config.json': 'mine', 'keychain.txt': 'file', 'keychain.json': 'keys' }
const settled = {
  ...stays,
  'store.db': 'new',
  'blobs/b': 'new',
  'restored.txt': aside,
  ...Object.fromEntries(Object.entries(old).map(([name, text]) => [`${aside}/${name}`, text])),
  [`${aside}/keychain.txt`]: 'file',
  [`${aside}/keychain.json`]: 'keys',
}

it('replaces the database only when a prepared restore is applied, and moves the old database to a subfolder', async () => {
  const before = newPhrase(random)
  await stageRestore(partsFor(before), undefined)
  await applyStagedRestore(data, keepKeys)
  await rm(join(data, aside), { recursive: true })
  const didIn = async (directory: string) => {
    await using storage = await openSqliteStorage({ directory, migrations })
    return (await storage.get<{ did: string }>('SELECT did FROM account', []))?.did
  }
  const first = await didIn(data)
  {
    await using _used = await openSqliteStorage({ directory: data, migrations })
    await expect(stageRestore(partsFor(newPhrase(random)), undefined)).rejects.toMatchObject({ code: 'store-locked' })
  }
  await stageRestore(partsFor(newPhrase(random)), undefined)
  expect(await didIn(data)).toBe(first)
  expect(await applyStagedRestore(data, keepKeys)).toBe(join(data, aside))
  expect(await didIn(data)).toMatch(/^did:key:/)
  expect(await didIn(data)).not.toBe(first)
  expect(await didIn(join(data, aside))).toBe(first)
  expect(await applyStagedRestore(data, keepKeys)).toBeUndefined()
})

it.each([
  ['a restore', () => stageRestore(partsFor(newPhrase(random)), undefined).then(() => applyStagedRestore(data, keepKeys))],
  ['a server’s restore', () => setStoreAside(data, aside, true)],
])('leaves no period key in the database that %s moves aside', async (_, moveAside) => {
  const key = Buffer.from('a private period key')
  {
    await using storage = await openSqliteStorage({ directory: data, migrations })
    await storage.transaction((tx) => tx.run('INSERT INTO period_key VALUES (1, ?, 0, ?)', [random(16), key]))
  }
  expect((await readFile(join(data, 'store.db'))).includes(key)).toBe(true)
  await moveAside()
  const files = await filesIn(join(data, aside))
  expect(Object.keys(files)).toContain('store.db')
  expect(Object.values(files).join().includes(key.toString())).toBe(false)
})

it('leaves the data directory unchanged when preparing a restore fails or is interrupted', async () => {
  await put({ ...old, ...stays })
  await expect(stageRestore(partsFor('no words at all'), undefined)).rejects.toMatchObject({ code: 'phrase-invalid' })
  await expect(stageRestore(partsFor(newPhrase(random)), join(data, 'config.json'))).rejects.toMatchObject({
    code: 'backup-unknown',
  })
  expect(await filesIn(data)).toEqual({ ...old, ...stays })
  await put({ 'arriving/restoring/store.db': 'half' })
  expect(await applyStagedRestore(data, keepKeys)).toBeUndefined()
  expect(await filesIn(data)).toEqual({ ...old, ...stays })
})

it('finishes replacing the database with a restored backup on the next attempt, whichever step was interrupted', async () => {
  const start = join(data, 'start')
  await put({ ...old, ...stays, ...arrived }, start)
  const outOfTheWay = ['store.db', 'store.db-wal', 'blobs', 'staging', 'backup-chains']
  const intoPlace = ['store.db', 'blobs']
  const all = outOfTheWay.length + intoPlace.length + 1
  for (let cut = 0; cut <= all + 2; cut++) {
    const directory = join(data, `cut-${cut}`)
    await cp(start, directory, { recursive: true })
    const at = (...names: string[]) => join(directory, ...names)
    await mkdir(at('arrived/before'))
    for (const name of outOfTheWay.slice(0, cut)) await rename(at(name), at('arrived/before', name))
    if (cut > outOfTheWay.length) {
      for (const name of ['keychain.txt', 'keychain.json']) await cp(at(name), at('arrived/before', name))
      await rename(at('arrived'), at('settling'))
      for (const name of intoPlace.slice(0, cut - outOfTheWay.length - 1)) await rename(at('settling', name), at(name))
      if (cut > all) await rename(at('settling/before'), at(aside))
      if (cut > all + 1) await cp(at('settling/restored.txt'), at('restored.txt'))
    }
    expect(await applyStagedRestore(directory, keepKeys), `cut ${cut}`).toBe(at(aside))
    expect(await filesIn(directory), `cut ${cut}`).toEqual(settled)
  }
})

it('refuses to apply a prepared restore while the data directory is locked, and succeeds once the lock is released', async () => {
  await put({ ...arrived, ...old })
  const lock = await lockDirectory(data)
  await expect(applyStagedRestore(data, keepKeys)).rejects.toMatchObject({ code: 'store-locked' })
  await lock.release(true)
  expect(await applyStagedRestore(data, keepKeys)).toBe(join(data, aside))
})

it('returns the folder holding the replaced data as a notice after a backup restore, until that notice is cleared', async () => {
  await put({ ...arrived, ...old })
  expect(await readRestoreNotice(data)).toBeUndefined()
  const kept = join(data, aside)
  const failing = applyStagedRestore(data, async (folder) => {
    expect([folder, (await readdir(data)).includes(aside)]).toEqual([kept, false])
    throw new Error('the disk is full')
  })
  await expect(failing).rejects.toThrow('full')
  expect(await applyStagedRestore(data, keepKeys)).toBe(kept)
  expect(await applyStagedRestore(data, keepKeys)).toBeUndefined()
  expect(await readRestoreNotice(data)).toBe(kept)
  await clearRestoreNotice(data)
  expect(await readRestoreNotice(data)).toBeUndefined()
})

it('rejects with “cancelled” and leaves no files when a restore is aborted while the new keys are being saved', async () => {
  const calledOff = new AbortController()
  const keychain = new MemoryKeychain()
  const parts = { ...partsFor(newPhrase(random)), keychain, signal: calledOff.signal }
  const { set } = keychain
  keychain.set = async (entry, secret) => {
    await set.call(keychain, entry, secret)
    calledOff.abort()
  }
  await expect(stageRestore(parts, undefined)).rejects.toMatchObject({ code: 'cancelled' })
  expect(await filesIn(data)).toEqual({})
})
