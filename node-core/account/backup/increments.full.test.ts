/** Backups into a folder: what is new each time, whole chains that go, and everything back out of them. */
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { cp, mkdir, open, readdir, rename, rm, stat, statfs, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { fakeClock, seededRandom } from '../../../tests/kit/clock.ts'
import { codeOf } from '../../../tests/kit/error-code.ts'
import { lookInto } from '../../../tests/kit/store/opened-store.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { migrations } from '../../app/migrations.ts'
import { restoreBackup } from '../../app/restore/restore.ts'
import { openBlobs } from '../../app/storage/files.ts'
import { phraseOf } from '../identity/accounts.ts'
import { blockFilter } from './blocks.ts'
import { openChain, verifyBackup } from './chain.ts'
import { backUpInto } from './folder.ts'
import { BLOCK, blocksIn } from './format.ts'

let folder: string
let node: TestStore
let phrase: string
const random = seededRandom('increments')
const at = (name: string): string => join(folder, name)
const running: TestStore[] = []
async function nodeIn(directory: string, keychain = new MemoryKeychain()): Promise<TestStore> {
  const storage = await openSqliteStorage({ directory, migrations })
  const made = await testStore({ storage, keychain, random, blobs: (find) => openBlobs(directory, find, random) })
  running.push(made)
  return made
}
beforeEach(async () => {
  folder = testFolder()
  await mkdir(at('to'))
  node = await nodeIn(at('data'))
  phrase = await phraseOf(node.accountDeps, node.account.device)
  // Large enough that a small change makes a much smaller increment.
  await add('first', 'words '.repeat(200_000))
})
afterEach(async () => {
  for (const one of running.splice(0)) await one.storage[Symbol.asyncDispose]()
})

/** A conversation that does not compress, with a picture of its own or none. */
async function add(key: string, text: string, picture = true): Promise<void> {
  const blob = picture ? await node.put(randomBytes(100_000)) : undefined
  const intake = node.intake()
  await intake.add({
    source: 'claude',
    key,
    title: key,
    messages: [
      {
        id: 'a',
        parent: null,
        role: 'user',
        parts: [
          { type: 'text', text: `${text} ${randomBytes(30_000).toString('hex')}` },
          ...(blob ? [{ type: 'attachment', kind: 'image', name: 'a.png', mime: 'image/png', pointer: key, blob } as const] : []),
        ],
      },
    ],
  })
  await intake.flush()
}
let minutes = 0
const backUp = (keep = 3) => {
  node.clock.advance(++minutes * 60_000)
  const parts = { dataDirectory: at('data'), product: '1', reader: node.storage, writer: node.writer, clock: node.clock, random }
  return backUpInto(parts, at('to'), { keep })
}
const restored = (path: string, name = 'restored', given = phrase) =>
  restoreBackup(path, {
    dataDirectory: at(name),
    phrase: given,
    keychain: new MemoryKeychain(),
    clock: fakeClock(),
    random,
    device: { name: 'another', kind: 'server' },
  })
const titles = (directory: string): number => {
  const db = lookInto(directory)
  const { n } = db.prepare('SELECT count(*) AS n FROM conversation WHERE state = 0').get() as { n: number }
  db.close()
  return n
}
const blobsIn = async (directory: string) =>
  (await readdir(join(directory, 'blobs'), { recursive: true, withFileTypes: true }))
    .filter((one) => one.isFile())
    .map(({ name }) => name)
    .sort()

describe('backups into a folder', () => {
  it('are incremental after the first, and each restores the data as of the time that backup was made', async () => {
    const whole = await backUp()
    await add('second', 'little')
    const second = await backUp()
    await add('third', 'little')
    const third = await backUp()
    expect([whole.kind, second.kind, third.kind]).toEqual(['whole', 'increment', 'increment'])
    expect(second.bytes).toBeLessThan(whole.bytes * 0.8)
    expect(await verifyBackup(third.path, phrase)).toMatchObject({ backups: 3, manifest: { created: third.created } })

    // Each backup restores the store as it was then. A folder restores the newest.
    for (const [path, name, count] of [
      [whole.path, 'a', 1],
      [second.path, 'b', 2],
      [at('to'), 'c', 3],
    ] as const) {
      await restored(path, name)
      expect(titles(at(name))).toBe(count)
      // The first text is stored as a file too.
      expect((await blobsIn(at(name))).length).toBe(count + 1)
    }
    expect(await blobsIn(at('c'))).toEqual(await blobsIn(at('data')))
    // An increment without changes is very small.
    const nothing = await backUp()
    expect(nothing.kind).toBe('increment')
    expect(nothing.bytes).toBeLessThan(5 * BLOCK)
  })

  it('are restored from the last backup made, even when a wrong clock gave an earlier backup a later date', async () => {
    const year = 365 * 24 * 3_600_000
    node.clock.advance(year)
    await backUp()
    node.clock.advance(-year)
    await add('second', 'little')
    const { kind, path } = await backUp()
    expect(kind).toBe('increment')
    await using chain = await openChain(at('to'), phrase)
    expect(chain.newest.path).toBe(path)
  })

  it('do not bring back an attachment file that was deleted before the backup being restored', async () => {
    const picture = await blobsIn(at('data'))
    await add('second', 'little')
    await backUp()
    const [name = ''] = picture
    for (const path of await readdir(at('data/blobs'), { recursive: true }))
      if (path.endsWith(name)) await rm(join(at('data/blobs'), path))
    const { path } = await backUp()
    await restored(path)
    expect(await blobsIn(at('restored'))).not.toContain(name)
    expect((await blobsIn(at('restored'))).length).toBe(2)
  })

  it('fall back from incremental to full when the previous backup or the local backup history is missing or damaged', async () => {
    const first = await backUp()
    await rename(first.path, at('elsewhere'))
    expect((await backUp()).kind).toBe('whole')
    const { path } = await backUp()
    await writeFile(path, 'overwritten')
    expect((await backUp()).kind).toBe('whole')
    await rm(at('data/backup-chains'), { recursive: true })
    expect((await backUp()).kind).toBe('whole')
    await writeFile(join(at('data/backup-chains'), (await readdir(at('data/backup-chains')))[0] ?? ''), 'damaged')
    expect((await backUp()).kind).toBe('whole')
    expect((await backUp()).kind).toBe('increment')
  })

  it('are pruned to the two newest full backups and their increments when “keep” is 2, without deleting other files', async () => {
    await writeFile(at('to/vivim-mine.backup'), 'a person’s own')
    await writeFile(at('to/vivim-20200101T000000Z-00000000-000.backup'), 'another node’s')
    const kinds = []
    for (let chain = 0; chain < 4; chain++) {
      const { path } = await backUp(2)
      kinds.push((await backUp(2)).kind)
      // Damage forces the next backup to be a full one.
      if (chain < 3) await truncate((await newest()) ?? path, 20)
    }
    expect(kinds).toEqual(Array(4).fill('increment'))
    const names = await readdir(at('to'))
    expect(names).toEqual(expect.arrayContaining(['vivim-mine.backup', 'vivim-20200101T000000Z-00000000-000.backup']))
    expect(names.length).toBe(2 + 4)
    await restored(at('to'))
  })
  const newest = async () => {
    const names = (await readdir(at('to'))).filter((name) => !name.includes('mine') && !name.includes('2020'))
    const dated = await Promise.all(names.map(async (name) => [(await stat(at(`to/${name}`))).mtimeMs, name] as const))
    const last = dated.sort(([a], [b]) => b - a)[0]?.[1]
    return last === undefined ? undefined : at(`to/${last}`)
  }

  it('fail with “bad-request” when the folder path is relative, does not exist or is inside the data directory', async () => {
    const parts = {
      dataDirectory: at('data'),
      product: '1',
      reader: node.storage,
      writer: node.writer,
      clock: node.clock,
      random,
    }
    for (const place of ['relative', at('nowhere'), at('data'), at('data/blobs')])
      expect(await codeOf(backUpInto(parts, place, { keep: 1 })), place).toBe('bad-request')
  })
})

describe('a full disk during a backup', () => {
  it('makes the backup fail without leaving a partial file, and a retry succeeds once space is freed', async ({ skip }) => {
    const small = at('small')
    await mkdir(small)
    const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'vivim-test', small])
    if (status !== 0) return skip('no small disk can be made here')
    try {
      const parts = {
        dataDirectory: at('data'),
        product: '1',
        reader: node.storage,
        writer: node.writer,
        clock: node.clock,
        random,
      }
      const into = () => backUpInto(parts, small, { keep: 3 })
      await writeFile(join(small, 'filling'), randomBytes(3 << 20))
      expect(await codeOf(into())).toBe('storage-full')
      expect(await readdir(small)).toEqual(['filling'])
      await rm(join(small, 'filling'))
      const whole = await into()
      const { bsize, bavail } = await statfs(small)
      // There is room for the new file, but not for the store's changes, whose size is not known in advance.
      await writeFile(join(small, 'filling'), randomBytes(bsize * bavail - 400_000))
      for (let n = 0; n < 12; n++) await add(`more ${n}`, 'words', false)
      expect(await codeOf(into())).toBe('storage-full')
      expect((await readdir(small)).length).toBe(2)
      await rm(join(small, 'filling'))
      expect((await into()).kind).toBe('increment')
      expect(await verifyBackup(small, phrase)).toMatchObject({ backups: 2 })
      expect(whole.kind).toBe('whole')
    } finally {
      spawnSync('umount', [small])
    }
  })
})

describe('a chain of incremental backups', () => {
  it('fails to verify or restore when one of its backups is missing or damaged', async () => {
    const paths = [await backUp()]
    for (const key of ['second', 'third']) {
      await add(key, 'little')
      paths.push(await backUp())
    }
    const [whole, second, third] = paths.map(({ path }) => path) as [string, string, string]
    await cp(at('to'), at('good'), { recursive: true })
    const again = async () => {
      await rm(at('to'), { recursive: true })
      await cp(at('good'), at('to'), { recursive: true })
    }
    for (const missing of [whole, second]) {
      await rm(missing)
      expect(await codeOf(verifyBackup(third, phrase))).toBe('backup-incomplete')
      expect(await codeOf(restored(third))).toBe('backup-incomplete')
      await again()
    }
    for (const broken of [whole, second, third]) {
      const { size } = await stat(broken)
      const file = await open(broken, 'r+')
      const byte = Buffer.alloc(1)
      await file.read(byte, 0, 1, Math.floor(size / 2))
      await file.write(Buffer.from([(byte[0] ?? 0) ^ 1]), 0, 1, Math.floor(size / 2))
      await file.close()
      const failed = verifyBackup(third, phrase)
      await expect(failed).rejects.toMatchObject({ code: 'backup-damaged' })
      await expect(failed).rejects.toThrow(broken)
      expect(await codeOf(restored(third))).toBe('backup-damaged')
      await again()
    }
    // Backups before the damaged one still restore.
    await truncate(third, 100)
    expect(await codeOf(restored(third))).toBe('backup-damaged')
    await restored(second)
    expect(titles(at('restored'))).toBe(2)
    expect(await codeOf(verifyBackup(at('nowhere'), phrase))).toBe('not-found')
    await mkdir(at('empty'))
    expect(await codeOf(verifyBackup(at('empty'), phrase))).toBe('not-found')
  })

  it('restores the same account with a new device key, and contains only the database and attachment files', async () => {
    await backUp()
    await add('second', 'sesquipedalian')
    const { path } = await backUp()
    const keychain = new MemoryKeychain()
    await restoreBackup(path, {
      dataDirectory: at('restored'),
      phrase,
      keychain,
      clock: fakeClock(),
      random,
      device: { name: 'b', kind: 'server' },
    })
    const other = await nodeIn(at('restored'), keychain)
    expect(other.account.did).toBe(node.account.did)
    expect(other.account.device).not.toBe(node.account.device)
    await using chain = await openChain(path, phrase)
    expect(
      chain.backups
        .flatMap(({ manifest }) => manifest.members.map(({ name }) => name))
        .every((name) => /^(store\.db|blobs\/)/.test(name)),
    ).toBe(true)
  })
})

it('rebuilds a changed, grown or shrunk database file exactly from its old bytes plus an incremental backup’s blocks', async () => {
  const block = fc.uint8Array({ minLength: 1, maxLength: 3 }).map((seed) => Buffer.alloc(BLOCK, Buffer.from(seed)))
  const store = fc
    .tuple(fc.array(block, { maxLength: 8 }), fc.uint8Array({ maxLength: 20 }))
    .map(([blocks, rest]) => Buffer.concat([...blocks, rest]))
  const piecesOf = (bytes: Buffer) =>
    Array.from({ length: Math.ceil(bytes.length / BLOCK) }, (_, n) => bytes.subarray(n * BLOCK, (n + 1) * BLOCK))
  await fc.assert(
    fc.property(store, store, (before, after) => {
      const first = blockFilter(undefined)
      for (const piece of piecesOf(before)) expect(first.take(piece)).toBe(true)
      const next = blockFilter(first.digests())
      const taken = piecesOf(after).filter((piece) => next.take(piece))
      const { size, changed } = next.done()
      const out = Buffer.alloc(size)
      before.copy(out, 0, 0, size)
      for (const [n, number] of [...blocksIn(changed)].entries()) taken[n]?.copy(out, number * BLOCK)
      expect(out.equals(after)).toBe(true)
    }),
  )
})
