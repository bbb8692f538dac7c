/** The keychain of a cluster: rows in PostgreSQL, encrypted under the master key that every node mounts. */
import type { KeyObject } from 'node:crypto'
import { VivimError } from '../../contract/errors.ts'
import { AesSealer } from '../../crypto/seal.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { Query, Reader } from '../../ports/storage.ts'

export interface PostgresKeychainDeps {
  readonly reader: Reader
  write(queries: readonly Query[]): Promise<void>
  readonly key: KeyObject
  readonly random: RandomBytes
}

const MAX_BYTES = 2048
/** Written once, so that a node with the wrong master key stops before it stores anything. */
const CHECK_ENTRY = 'master-key-check'
const insert = 'INSERT INTO keychain_entry (name, sealed) VALUES (?, ?) ON CONFLICT (name)'

/** Error: `keychain-wrong-passphrase` if the database was created with another master key. */
export async function openPostgresKeychain({ reader, write, key, random }: PostgresKeychainDeps): Promise<Keychain> {
  const sealer = AesSealer.from({ current: 1, keys: new Map([[1, key]]) }, random)
  const seal = (entry: string, secret: Uint8Array) => [entry, sealer.seal(`keychain/${entry}`, secret)]

  async function get(entry: string): Promise<Uint8Array | undefined> {
    const row = await reader.get<{ sealed: Uint8Array }>('SELECT sealed FROM keychain_entry WHERE name = ?', [entry])
    try {
      return row && Uint8Array.from(sealer.open(`keychain/${entry}`, row.sealed))
    } catch (cause) {
      if (entry !== CHECK_ENTRY) throw new VivimError('keychain-corrupt', undefined, { cause })
      throw new VivimError('keychain-wrong-passphrase', 'The database was created with a different master key.', { cause })
    }
  }

  await write([{ sql: `${insert} DO NOTHING`, parameters: seal(CHECK_ENTRY, new Uint8Array()) }])
  await get(CHECK_ENTRY)
  return {
    name: 'PostgreSQL',
    get,
    async set(entry, secret) {
      if (secret.length > MAX_BYTES) throw new VivimError('too-large')
      await write([{ sql: `${insert} DO UPDATE SET sealed = excluded.sealed`, parameters: seal(entry, secret) }])
    },
    delete: (entry) => write([{ sql: 'DELETE FROM keychain_entry WHERE name = ?', parameters: [entry] }]),
  }
}
