import { appendFile, mkdir, open, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { fakeClock, seededRandom, testScheduler } from '../../../tests/kit/clock.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { migrations } from '../../app/migrations.ts'
import { recoverStore } from '../../app/restore/recover.ts'
import { restoreBackup } from '../../app/restore/restore.ts'
import { openBlobs } from '../../app/storage/files.ts'
import type { BlobId } from '../../contract/ids.ts'
import { newPhrase } from '../../crypto/phrase.ts'
import { verifyLog } from '../../log/verify.ts'
import type { Keychain } from '../../ports/keychain.ts'
import { createAccount, phraseOf } from '../identity/accounts.ts'
import { verifyBackup } from './chain.ts'
import { createBackup } from './create.ts'
import { createBackups } from './handlers.ts'

let folder: string
const running: TestStore[] = []
beforeEach(() => {
  folder = testFolder()
})
afterEach(async () => {
  for (const node of running.splice(0)) await node.storage[Symbol.asyncDispose]()
})

const random = seededRandom('backups')
const at = (name: string): string => join(folder, name)
const namesIn = async (directory: string): Promise<string[]> => (await readdir(directory, { recursive: true })).sort()

async function nodeIn(directory: string, keychain: Keychain = new MemoryKeychain()): Promise<TestStore> {
  const storage = await openSqliteStorage({ directory, migrations })
  const node = await testStore({ storage, keychain, random, blobs: (find) => openBlobs(directory, find, random) })
  running.push(node)
  return node
}

/** A node with a conversation, a file, a message too large for a chunk, a note and a session. */
async function filled() {
  const node = await nodeIn(at('data'))
  const blob = await node.put(Buffer.from('planted picture '.repeat(20_000)))
  const intake = node.intake()
  await intake.add({
    source: 'claude',
    key: 'k',
    title: 'Planted title',
    messages: [
      {
        id: 'a',
        parent: null,
        role: 'user',
        parts: [
          { type: 'text', text: 'Planted question' },
          { type: 'attachment', kind: 'image', name: 'planted.png', mime: 'image/png', pointer: 'p', blob },
        ],
      },
      { id: 'b', parent: 'a', role: 'assistant', parts: [{ type: 'text', text: 'Planted answer '.repeat(20_000) }] },
    ],
  })
  await intake.personal({ tags: [], notes: [{ id: 'a'.repeat(26), text: 'Planted note' }] })
  await intake.flush()
  await node.storage.transaction(async (tx) => {
    await tx.run('INSERT INTO session (account, id, created, used, capabilities, key) VALUES (1, ?, 0, 0, 15, ?)', [
      random(16),
      '{}',
    ])
    await tx.run('INSERT INTO watched_folder (account, name, added, sealed) VALUES (1, ?, 0, ?)', [random(16), random(16)])
    await tx.run('INSERT INTO watched_file (account, folder, file, state, outcome) VALUES (1, ?, ?, ?, 0)', [
      random(16),
      random(16),
      random(16),
    ])
  })
  const phrase = await phraseOf(node.accountDeps, node.account.device)
  return { node, blob, phrase }
}

const backupOf = (node: TestStore, path: string, signal?: AbortSignal) =>
  createBackup(
    { dataDirectory: at('data'), product: '1.2.3', reader: node.storage, writer: node.writer, clock: node.clock, random },
    path,
    signal,
  )

const handlersOf = async (node: TestStore) => {
  const { storage: reader, writer, clock } = node
  const config = { dataDirectory: at('data'), version: '1', agentFolders: { home: at('home') } }
  const fail = (error: unknown) => {
    throw error
  }
  const account = { keysOf: node.keyring.keysOf, accountOf: () => node.account }
  const background = { workPolicy: { allows: () => true }, scheduler: testScheduler().scheduler }
  const store = { config, reader, writer, clock, random, ...account, ...background }
  return (
    await createBackups(store, { clustered: false, blobs: node.blobs, problems: { derive() {} }, onChange() {}, onError: fail })
  ).handlers
}

const partsFor = (phrase: string, keychain: Keychain = new MemoryKeychain(), dataDirectory = at('restored')) =>
  ({ dataDirectory, phrase, keychain, clock: fakeClock(), random, device: { name: 'another', kind: 'server' } }) as const

/** The content of {@link filled}, as read from the node. */
async function contentOf(node: TestStore, blob: BlobId) {
  const shown = await node.library.at(node.account, 1)
  const tree = shown && (await node.library.tree(shown))
  const pieces = await Array.fromAsync(node.blobs.read(node.account.did, blob))
  return {
    title: shown?.head.title,
    messages: tree && (await node.library.messages(tree, tree.entries)),
    bytes: Buffer.concat(pieces).toString(),
  }
}

describe('a backup', () => {
  it('restores the account’s content with a new device key, and without the old machine’s sessions or watched folders', async () => {
    const { node, blob, phrase } = await filled()
    const before = await contentOf(node, blob)
    const done = await backupOf(node, at('a.backup'))
    expect(done).toEqual({
      path: at('a.backup'),
      kind: 'whole',
      bytes: (await stat(at('a.backup'))).size,
      created: node.clock.now(),
      seconds: 0,
    })
    const epoch = await node.storage.get<{ epoch: Uint8Array }>('SELECT epoch FROM account')

    const keychain = new MemoryKeychain()
    const progress: number[] = []
    const restored = await restoreBackup(at('a.backup'), {
      ...partsFor(phrase, keychain),
      onProgress: (bytes) => progress.push(bytes),
    })
    expect(restored).toEqual({
      account: node.account.did,
      others: [],
      created: done.created,
      bytes: progress.at(-1),
      isAccountBackup: false,
    })
    expect((await namesIn(at('restored'))).filter((name) => !name.startsWith('blobs'))).toEqual(['lock.db', 'store.db'])

    const other = await nodeIn(at('restored'), keychain)
    expect(other.account.did).toBe(node.account.did)
    expect(other.account.device).not.toBe(node.account.device)
    expect(await contentOf(other, blob)).toEqual(before)
    const ofMachine = 'SELECT 1 FROM session UNION ALL SELECT 1 FROM watched_folder UNION ALL SELECT 1 FROM watched_file'
    expect(await other.storage.get(ofMachine)).toBeUndefined()
    expect(await other.storage.get<{ epoch: Uint8Array }>('SELECT epoch FROM account')).not.toEqual(epoch)
    await other.intake().add({ source: 'grok', key: 'more', messages: [] })
    const verified = await verifyLog(other.storage, other.account, other.keyring.keysOf(1).sealer, new AbortController().signal)
    expect(verified.problems).toEqual([])
    expect(await other.storage.all('SELECT did FROM device')).toHaveLength(3)
    // The original keychain cannot open the restored store.
    await other.storage[Symbol.asyncDispose]()
    await expect(nodeIn(at('restored'), node.accountDeps.keychain)).rejects.toMatchObject({ code: 'keys-missing' })
  })

  it('contains no stored text, account id or recovery phrase in plaintext, and leaves no temporary files', async () => {
    const { node, phrase } = await filled()
    const names = await namesIn(at('data'))
    await backupOf(node, at('a.backup'))
    expect(await namesIn(at('data'))).toEqual(names)
    expect((await readdir(folder)).sort()).toEqual(['a.backup', 'data'])
    const bytes = await readFile(at('a.backup'))
    for (const word of [
      'lanted',
      node.account.did,
      node.account.device,
      'SQLite',
      'claude',
      ...phrase.split(' ').filter((one) => one.length > 4),
    ]) {
      expect(bytes.includes(word), word).toBe(false)
    }
    if (process.platform !== 'win32') expect((await stat(at('a.backup'))).mode & 0o777).toBe(0o600)
    const seen = (await verifyBackup(at('a.backup'), phrase)).manifest
    expect(seen).toMatchObject({ v: 1, product: '1.2.3', accounts: [node.account.did], created: node.clock.now() })
    expect(seen.members.map(({ name }) => name.replace(/[0-9a-f]{16,}/g, '…').replace(/\/[0-9a-f]{2}\//, '/'))).toEqual([
      'store.db',
      'blobs/…/…',
      'blobs/…/…',
    ])
  })

  it('can be restored with the second account’s recovery phrase when the backup contains two accounts', async () => {
    const { node, phrase } = await filled()
    const second = newPhrase(random)
    const { did } = await createAccount(node.accountDeps, second)
    await backupOf(node, at('a.backup'))
    const keychain = new MemoryKeychain()
    expect(await restoreBackup(at('a.backup'), partsFor(second, keychain))).toMatchObject({
      account: did,
      others: [node.account.did],
    })
    expect(await recoverStore(at('restored'), phrase, partsFor(phrase, keychain))).toEqual({
      did: node.account.did,
      isNew: false,
    })
    const other = await nodeIn(at('restored'), keychain)
    expect(other.keyring.accounts.map((account) => account.did)).toEqual([node.account.did, did])
  })

  it('is refused when its destination path already exists, is relative or is in a missing folder', async () => {
    const { node } = await filled()
    await writeFile(at('taken'), 'mine')
    await expect(backupOf(node, at('taken'))).rejects.toMatchObject({ code: 'already-there' })
    expect(await readFile(at('taken'), 'utf8')).toBe('mine')
    await expect(backupOf(node, 'relative')).rejects.toMatchObject({ code: 'bad-request' })
    await expect(backupOf(node, at('no/such'))).rejects.toMatchObject({ code: 'bad-request' })
    await expect(backupOf(node, at('b.backup'), AbortSignal.abort())).rejects.toMatchObject({ code: 'cancelled' })
    expect((await readdir(folder)).sort()).toEqual(['data', 'taken'])

    const handlers = await handlersOf(node)
    const call = { caller: 'local', capabilities: [], signal: new AbortController().signal } as const
    const results = await Promise.allSettled(['c', 'c', 'd'].map((name) => handlers['backups.create']({ path: at(name) }, call)))
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
    expect((await readdir(folder)).sort()).toEqual(['c', 'd', 'data', 'taken'])
  })
})

describe('a backup download', () => {
  const never = new AbortController().signal
  const callOf = (node: TestStore, caller: 'session' | 'local' = 'session') =>
    ({ caller, capabilities: ['admin'], signal: never, account: node.account.did }) as const

  it('produces a file that restores the original conversation and attachment, and leaves no temporary files', async () => {
    const { node, blob, phrase } = await filled()
    const names = await namesIn(at('data'))
    const download = await (await handlersOf(node))['backups.get']({}, callOf(node))
    expect(download.filename).toMatch(/^vivim-\d{4}-\d\d-\d\d\.backup$/)
    for await (const piece of download.open(undefined, never)) await appendFile(at('a.backup'), piece)
    expect(await namesIn(at('data'))).toEqual(names)
    const keychain = new MemoryKeychain()
    await restoreBackup(at('a.backup'), partsFor(phrase, keychain))
    expect(await contentOf(await nodeIn(at('restored'), keychain), blob)).toEqual(await contentOf(node, blob))
  })

  it('fails with “storage-busy” while another download runs, and leaves no temporary files when the client disconnects', async () => {
    const { node } = await filled()
    // The backup to a file is recorded there.
    const names = ['backups.json', ...(await namesIn(at('data')))]
    const handlers = await handlersOf(node)
    const started = async (signal = never) => {
      const bytes = (await handlers['backups.get']({}, callOf(node))).open(undefined, signal)[Symbol.asyncIterator]()
      return { bytes, first: await bytes.next() }
    }
    const { bytes } = await started()
    await expect(started()).rejects.toMatchObject({ code: 'storage-busy' })
    await handlers['backups.create']({ path: at('beside.backup') }, callOf(node, 'local'))
    await bytes.return?.()
    expect(await namesIn(at('data'))).toEqual(names)
    const leaving = new AbortController()
    const second = await started(leaving.signal)
    leaving.abort()
    await expect(
      (async () => {
        while (!(await second.bytes.next()).done);
      })(),
    ).rejects.toMatchObject({ code: 'cancelled' })
    expect(await namesIn(at('data'))).toEqual(names)
  })

  it('contains only the signed-in account when requested from a browser session on a server with several accounts', async () => {
    const { node, phrase } = await filled()
    const { did } = await createAccount(node.accountDeps, newPhrase(random))
    const accountsIn = async (caller: 'session' | 'local') => {
      const download = await (await handlersOf(node))['backups.get']({}, callOf(node, caller))
      await writeFile(at(caller), download.open(undefined, never))
      return (await verifyBackup(at(caller), phrase)).manifest.accounts
    }
    expect(await accountsIn('local')).toEqual([node.account.did, did])
    expect(await accountsIn('session')).toEqual([node.account.did])
    expect(await restoreBackup(at('session'), partsFor(phrase))).toMatchObject({ account: node.account.did, others: [] })
  })
})

describe('an invalid backup', () => {
  it('fails to restore and writes no data when the file has a flipped bit, is truncated or has an appended byte', async () => {
    const { node, phrase } = await filled()
    await backupOf(node, at('good'))
    const good = await readFile(at('good'))
    const refuses = async (bytes: Uint8Array, codes: RegExp): Promise<void> => {
      await writeFile(at('bad'), bytes)
      const error: unknown = await restoreBackup(at('bad'), partsFor(phrase)).catch((thrown: unknown) => thrown)
      expect(error).toMatchObject({ code: expect.stringMatching(codes) })
      expect((await namesIn(at('restored')).catch(() => [])).filter((name) => name !== 'lock.db')).toEqual([])
    }
    const changed = (position: number): Uint8Array => {
      const bytes = Buffer.from(good)
      bytes[position] = (bytes[position] ?? 0) ^ 1
      return bytes
    }
    await refuses(changed(0), /^backup-unknown$/)
    await refuses(changed(4), /^backup-too-new$/)
    await refuses(new Uint8Array(0), /^backup-unknown$/)
    await refuses(Buffer.from('PK not a backup at all'), /^backup-unknown$/)
    await refuses(Buffer.concat([good, Buffer.alloc(1)]), /^backup-damaged$/)
    await fc.assert(
      fc.property(fc.integer({ min: 12, max: good.length - 1 }), fc.boolean(), (position, cut) =>
        refuses(cut ? good.subarray(0, position) : changed(position), /^(backup-damaged|phrase-mismatch)$/),
      ),
      {
        numRuns: 25,
        examples: [
          [good.length - 1, false],
          [good.length - 1, true],
          [good.length - 70_000, false],
          [12, true],
        ],
      },
    )
    await expect(verifyBackup(at('bad'), phrase)).rejects.toMatchObject({
      code: expect.stringMatching(/^backup-damaged|phrase-mismatch$/),
    })
    expect((await verifyBackup(at('good'), phrase)).manifest.accounts).toEqual([node.account.did])
  })

  it('fails to restore when its file is missing, or when the recovery phrase is malformed or belongs to another account', async () => {
    const { node, phrase } = await filled()
    await backupOf(node, at('good'))
    await expect(restoreBackup(at('good'), partsFor(newPhrase(random)))).rejects.toMatchObject({ code: 'phrase-mismatch' })
    await expect(restoreBackup(at('good'), partsFor('not words'))).rejects.toMatchObject({ code: 'phrase-invalid' })
    await expect(restoreBackup(at('none'), partsFor(phrase))).rejects.toMatchObject({ code: 'not-found' })
    expect((await readdir(folder)).sort()).toEqual(['data', 'good'])
  })
})

describe('restoring a backup', () => {
  it('fails and leaves the existing data intact when the target directory already contains a database', async () => {
    const { node, blob, phrase } = await filled()
    await backupOf(node, at('a.backup'))
    await expect(restoreBackup(at('a.backup'), partsFor(phrase, new MemoryKeychain(), at('data')))).rejects.toMatchObject({
      code: 'store-locked',
    })
    const { keychain } = node.accountDeps
    await node.storage[Symbol.asyncDispose]()
    await expect(restoreBackup(at('a.backup'), partsFor(phrase, new MemoryKeychain(), at('data')))).rejects.toMatchObject({
      code: 'store-exists',
      message: expect.stringMatching(/not empty.*“store\.db”.*--data DIR/),
    })
    const again = await nodeIn(at('data'), keychain)
    expect(await contentOf(again, blob)).toMatchObject({ title: 'Planted title' })
  })

  it('leaves no files when the keychain fails or the user cancels', async () => {
    const { node, phrase } = await filled()
    await backupOf(node, at('a.backup'))
    const locked = new MemoryKeychain()
    locked.set = () => Promise.reject(new Error('locked'))
    await expect(restoreBackup(at('a.backup'), partsFor(phrase, locked))).rejects.toThrow('locked')
    await expect(restoreBackup(at('a.backup'), { ...partsFor(phrase), signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'cancelled',
    })
    expect(await readdir(at('restored'))).toEqual(['lock.db'])
    await restoreBackup(at('a.backup'), partsFor(phrase))
  })

  it('succeeds after an earlier restore was interrupted while moving files into place', async () => {
    const { node, blob, phrase } = await filled()
    await backupOf(node, at('a.backup'))
    await mkdir(at('restored/restoring'), { recursive: true })
    await mkdir(at('restored/blobs/0123456789abcdef'), { recursive: true })
    await (await open(at('restored/restoring/store.db'), 'w')).close()
    await writeFile(at('restored/config.json'), '{}')
    const keychain = new MemoryKeychain()
    await restoreBackup(at('a.backup'), partsFor(phrase, keychain))
    expect((await readdir(at('restored'))).sort()).toEqual(['blobs', 'config.json', 'lock.db', 'store.db'])
    expect(await contentOf(await nodeIn(at('restored'), keychain), blob)).toMatchObject({ title: 'Planted title' })
  })
})
