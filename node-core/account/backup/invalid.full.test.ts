/** Backups that decrypt, but whose content is wrong. Each is refused, and a restore from it leaves nothing behind. */
import { createHash } from 'node:crypto'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { fakeClock, seededRandom } from '../../../tests/kit/clock.ts'
import { flipBit } from '../../../tests/kit/store/damage.ts'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { rootOf } from '../../../tests/kit/sync/synced-stores.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { restoreBackup } from '../../app/restore/restore.ts'
import type { SignedEvent } from '../../contract/api/sync.ts'
import { blobIdOf } from '../../crypto/blob-id.ts'
import { sealFrames } from '../../crypto/frames.ts'
import { deriveSeed, seedOf } from '../../crypto/phrase.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { phraseOf } from '../identity/accounts.ts'
import { accountMagic, encodeRecord } from './account-format.ts'
import { verifyBackup, verifyWholeBackup } from './chain.ts'
import { BLOCK, encodeManifest, type Manifest, newHeader, PREFIX } from './format.ts'

const random = seededRandom('invalid backups')
const { signal } = new AbortController()
const sha256Of = (bytes: Uint8Array): Uint8Array => new Uint8Array(createHash('sha256').update(bytes).digest())

let store: TestStore
let phrase: string
let folder: string
beforeAll(async () => {
  store = await testStore()
  await store.import([{ source: 'chatgpt', key: 'a', messages: [] }])
  phrase = await phraseOf(store.accountDeps, store.account.device)
})
afterAll(() => store[Symbol.asyncDispose]())
beforeEach(() => {
  folder = testFolder()
})

async function write(name: string, plain: readonly Uint8Array[], magic?: Buffer) {
  const { bytes, key } = await newHeader([x25519Of(deriveSeed(seedOf(phrase), 'recovery')).publicKey], random, magic)
  const frames = await Array.fromAsync(sealFrames(Readable.from(plain), { keys: key.keys, random, place: () => key.place }))
  const path = join(folder, `${name}.backup`)
  await writeFile(path, [bytes, ...frames])
  return { path, file: key.file }
}
const restore = (path: string) =>
  restoreBackup(path, {
    dataDirectory: join(folder, 'restored'),
    phrase,
    keychain: new MemoryKeychain(),
    clock: fakeClock(),
    random,
    device: { name: 'another', kind: 'server' },
  })
const damage = (detail: string) => ({ code: 'backup-damaged', detail: expect.stringContaining(detail) })
async function expectNoRestore(path: string, error: object): Promise<void> {
  await expect(restore(path)).rejects.toMatchObject(error)
  const others = (await readdir(folder, { recursive: true })).filter((name) => !/(\.backup|restored|lock\.db)$/.test(name))
  expect(others).toEqual([])
}
async function expectRefused(path: string, detail: string): Promise<void> {
  await expect(verifyBackup(path, phrase)).rejects.toMatchObject(damage(detail))
  await expectNoRestore(path, damage(detail))
}

describe('the backup of a whole store', () => {
  const database = random(2 * BLOCK)
  const memberOf = (content: Uint8Array) => ({ name: 'store.db', size: content.length, sha256: sha256Of(content) })
  const member = memberOf(database)
  /** Every member gets the same `content`. */
  function backup(name: string, content: Uint8Array, fields: Partial<Manifest> = {}) {
    const { members = [memberOf(content)] } = fields
    const manifest = encodeManifest({ v: 1, created: 7, product: '', schema: 1, accounts: ['did'], members, ...fields })
    const trailer = Buffer.alloc(8)
    trailer.writeBigUInt64BE(BigInt(manifest.length))
    return write(name, [...members.map(() => content), manifest, trailer])
  }

  it.each<[string, Partial<Manifest>, string]>([
    ['a wrong hash', { members: [{ ...member, sha256: random(32) }] }, 'checksum'],
    ['a wrong size', { members: [{ ...member, size: 6 }] }, 'does not match the data'],
    ['a duplicate entry', { members: [member, member] }, 'corrupt'],
    ['no account', { accounts: [] }, 'malformed'],
  ])('is refused when its manifest has %s', async (_, fields, detail) => {
    await expectRefused((await backup('a', database, fields)).path, detail)
  })

  it.each(['../evil', 'keychain.json', 'blobs/../../evil', '/etc/evil', `blobs/${'a'.repeat(16)}/aa/..`])(
    'is refused when it would write or delete %s',
    async (name) => {
      await expectRefused((await backup('a', database, { members: [member, { ...member, name }] })).path, 'malformed')
      await expectRefused(await increment({}, [name]), 'malformed')
    },
  )

  it('is not restored when its database is no VIVIM store', async () => {
    const { path } = await backup('a', database)
    expect((await verifyBackup(path, phrase)).manifest.members).toEqual([member])
    await expectNoRestore(path, { code: expect.stringMatching(/^storage-corrupt|store-foreign$/) })
  })

  it.each([0, 2 ** 31])('is refused when its header claims %i bytes', async (length) => {
    const { path } = await backup('a', database)
    const bytes = await readFile(path)
    bytes.writeUInt32BE(length, PREFIX - 4)
    await writeFile(path, bytes)
    await expectRefused(path, 'The header is corrupt')
  })

  it('does not count as whole when it was made from damaged data', async () => {
    const check = async (damaged: number) => verifyWholeBackup((await backup('a', database, { damaged })).path, phrase, signal)
    expect(await check(0)).toBe(7)
    await expect(check(1)).rejects.toMatchObject({ code: 'backup-of-damage' })
  })

  type Changes = NonNullable<Manifest['base']>['store']
  const block = random(BLOCK)
  /** Replaces the second block, unless `changes` says otherwise. */
  async function increment(changes: Partial<Changes>, gone: string[] = []): Promise<string> {
    const { file } = await backup('base', database)
    const sha256 = sha256Of(Buffer.concat([database.subarray(0, BLOCK), block]))
    const store: Changes = { size: 2 * BLOCK, sha256, changed: [[1, 1]], ...changes }
    return (await backup('increment', block, { base: { file, gone, store } })).path
  }

  it('verifies with an increment that gives the recorded database', async () => {
    expect(await verifyBackup(await increment({}), phrase)).toMatchObject({ backups: 2 })
  })

  it.each<[string, Partial<Changes>, string]>([
    ['puts its block in the wrong place', { changed: [[0, 1]] }, 'does not match its checksum'],
    ['has a block beyond the database’s end', { changed: [[2, 1]] }, 'blocks is corrupt'],
    ['lists a block twice', { changed: Array(2).fill([1, 1]) }, 'blocks is corrupt'],
    ['lists more blocks than it holds', { changed: [[0, 2]] }, 'does not match the data'],
  ])('is refused when its increment %s', async (_, changes, detail) => {
    await expectRefused(await increment(changes), detail)
  })

  it('is refused when no backup of its chain holds one of the blocks', async () => {
    const path = await increment({ size: 3 * BLOCK })
    await expect(verifyBackup(path, phrase)).rejects.toMatchObject({ code: 'backup-incomplete' })
    await expectNoRestore(path, damage('does not match its checksum'))
  })

  it('names the base backup whose manifest is damaged', async () => {
    const [path, base] = [await increment({}), join(folder, 'base.backup')]
    flipBit(base, (await readFile(base)).length - 1)
    await expectRefused(path, base)
  })
})

describe('the backup of one account', () => {
  /** It spans several frames. */
  const content = random(300_000)
  const file = encodeRecord({ type: 'file', id: blobIdOf(sha256Of(content)), size: content.length })
  let start: Uint8Array
  let end: Uint8Array
  let log: SignedEvent[]
  const events = (some = log): Uint8Array => encodeRecord({ type: 'events', events: some })
  const backup = async (records: Uint8Array[]): Promise<string> => (await write('a', records, accountMagic)).path
  beforeAll(async () => {
    start = encodeRecord({ type: 'start', account: store.account.did, created: 7, product: '' })
    end = encodeRecord({ type: 'end', merkleRoot: Buffer.from(await rootOf(store), 'hex') })
    log = await eventsOf(store)
  })

  it('is restored when its records are in order', async () => {
    const path = await backup([start, file, content, events(), end])
    expect(await verifyWholeBackup(path, phrase, signal)).toBe(7)
    expect(await restore(path)).toMatchObject({ account: store.account.did })
  })

  it.each<[string, () => Uint8Array[], string]>([
    ['no first record', () => [events(), end], 'first record is missing'],
    ['no last record', () => [start, events()], 'ends too early'],
    ['a malformed record', () => [start, Uint8Array.of(0, 0, 0, 1, 0xa0), events(), end], 'malformed'],
    ['a file that is cut short', () => [start, file, content.subarray(1)], 'ends too early'],
    ['a file with other content', () => [start, file, content.toReversed(), events(), end], 'does not match its hash'],
  ])('is refused when it has %s', async (_, records, detail) => {
    await expectRefused(await backup(records()), detail)
  })

  it('is refused when a bit in the middle has flipped', async () => {
    const path = await backup([start, file, content, events(), end])
    flipBit(path, content.length / 2)
    await expectRefused(path, 'truncated or modified')
  })

  it.each<[string, () => SignedEvent[], string]>([
    ['lacks its last event', () => log.slice(0, -1), 'different Merkle root'],
    ['lacks an earlier event', () => log.toSpliced(-2, 1), 'An event was rejected'],
  ])('is not restored when it %s', async (_, some, detail) => {
    await expectNoRestore(await backup([start, events(some()), end]), damage(detail))
  })
})
