/** Prepares a second store of the same account, with the first one's events and its own device key. */
import { createSecretKey } from 'node:crypto'
import { dataKeysOf, phraseOf } from '../../../node-core/account/identity/accounts.ts'
import { encodeBundle, keychainEntryName } from '../../../node-core/account/identity/bundle.ts'
import { dataKeyKinds, newDataKey, openDataKeys } from '../../../node-core/account/identity/data-keys.ts'
import { readLogSnapshot, readMissingEvents } from '../../../node-core/account/sync/read.ts'
import { MemoryBlobs } from '../../../node-core/adapters/blobs-memory/blobs.ts'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { openMemoryStorage } from '../../../node-core/adapters/storage-memory/storage.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import { readWholeBlob } from '../../../node-core/app/storage/files.ts'
import { createWriter } from '../../../node-core/app/workers/writer-core.ts'
import type { OpenAccount } from '../../../node-core/base/accounts.ts'
import { didOf, privateKeyOf, publicBytesOf } from '../../../node-core/crypto/ed25519.ts'
import { deriveSeed, seedOf } from '../../../node-core/crypto/phrase.ts'
import { x25519Of } from '../../../node-core/crypto/x25519.ts'
import { digestOf } from '../../../node-core/log/encoding/cid.ts'
import type { Keychain } from '../../../node-core/ports/keychain.ts'
import type { Reader } from '../../../node-core/ports/storage.ts'
import { type FakeClock, seededRandom } from '../clock.ts'

/** The parts of a test store that a replica is made from. */
export interface Original {
  readonly account: OpenAccount
  readonly clock: FakeClock
  readonly keychain: Keychain
  readonly keys: { readonly sealer: Parameters<typeof readMissingEvents>[1]['sealer'] }
  readonly reader: Reader
}

/** The store's events that a vector clock does not cover, in wire format. */
export async function eventsOf(store: Original, clock: Record<string, number> = {}) {
  const events = []
  const known = { ...clock }
  for (let floor = 0; ;) {
    const held = await readLogSnapshot(store.reader, store.account.id)
    const page = await readMissingEvents(store.reader, { id: store.account.id, sealer: store.keys.sealer }, held, known, floor)
    events.push(...page.events)
    if (!page.more) return events
    floor = page.position
  }
}

/** Copies all of the first store's events. Its recovery phrase must not have been confirmed yet. */
export async function replicaParts(first: Original, seed: number | string, clock: FakeClock = first.clock) {
  const random = seededRandom(seed)
  const phrase = seedOf(await phraseOf({ keychain: first.keychain }, first.account.device))
  const root = deriveSeed(phrase, 'root')
  const { did } = first.account
  const bundle = {
    v: 1 as const,
    kek: random(32),
    root,
    device: random(32),
    encryption: random(32),
    successor: digestOf(publicBytesOf(privateKeyOf(deriveSeed(phrase, 'successor')))),
  }
  const deviceKey = privateKeyOf(bundle.device)
  const device = didOf(deviceKey)
  const keychain = new MemoryKeychain()
  await keychain.set(keychainEntryName(device), encodeBundle(bundle))
  const storage = await openMemoryStorage({ migrations })
  // Files are separate: they do not travel with the events.
  const blobs = new MemoryBlobs()
  const writer = createWriter({
    storage,
    clock,
    random,
    readBlob: (owner, id) => readWholeBlob(blobs, owner, id),
    onCommit: () => {},
  })
  const kek = createSecretKey(bundle.kek)
  const recovery = x25519Of(deriveSeed(phrase, 'recovery')).publicKey
  // names are hashed with one key on all nodes of a test, so that their rows can be compared
  const shared = (): typeof random => {
    let next: Uint8Array | undefined = first.account.names.export()
    return (length) => {
      const bytes = next ?? random(length)
      next = undefined
      return Uint8Array.from(bytes)
    }
  }
  const keys = await Promise.all(
    dataKeyKinds.map((kind) => newDataKey({ account: 1, did, kek, recovery }, kind, 1, kind === 'names' ? shared() : random)),
  )
  await writer.write([
    {
      sql: 'INSERT INTO account (id, did, created, device, recovery, epoch, phrase_confirmed) VALUES (1, ?, ?, ?, ?, ?, 1)',
      parameters: [did, clock.now(), device, recovery, random(16)],
    },
    ...keys.map((key) => key.insert),
  ])
  await writer.begin(1)
  const opened = openDataKeys(did, await dataKeysOf(storage, 1), kek)
  const names = opened.names.keys.get(1)
  if (!names) throw new Error('no key for names')
  const { store, search, blobs: blobKeys } = opened
  await writer.open({ id: 1, did, device, deviceKey, store, search, blobs: blobKeys, names })
  const outcomes = await writer.accept(1, await eventsOf(first), 'none')
  const refused = outcomes.find(({ code }) => code !== undefined)
  if (refused) throw new Error(`refused: ${refused.code} ${refused.detail ?? ''}`)
  return { storage, keychain, blobs, clock, random }
}
