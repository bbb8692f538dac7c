/** The bridge's encrypted local rows. The RSA key is not a record, because any device that may read can sync records. */
import { createPrivateKey, createPublicKey, generateKeyPair, type KeyObject } from 'node:crypto'
import { promisify } from 'node:util'
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'

interface ActorKey {
  readonly privateKey: KeyObject
  readonly publicKeyPem: string
}
export type ActivityRef = { readonly id: string; readonly type: string; readonly actor: string; readonly object: string }
/** What an own activity was, for an answer that names only its id. A Follow that was taken back has the type `Undo`. */
export type SentActivity = Pick<ActivityRef, 'type' | 'object'>
export const sentName = (message: string): string => `sent ${message}`
type Direction = 'in' | 'out'

export interface BridgeStore {
  /** Creates the key on first use. */
  key(account: Did): Promise<ActorKey>
  remember(account: Did, direction: Direction, name: string, value: object): Promise<void>
  recall<Value = ActivityRef>(account: Did, direction: Direction, name: string): Promise<Value | undefined>
}

/** Per account and direction. */
const MAX_REFS = 20_000
const PRUNE_EVERY = 256

export function createBridgeStore({ accountOf, keysOf, reader, writer, clock }: ContextWith<'clock' | 'storage'>): BridgeStore {
  async function loadKey(account: Did): Promise<ActorKey> {
    const { id } = accountOf(account)
    const place = `actor_key/${account}/sealed`
    const row = await reader.get<{ sealed: Uint8Array }>('SELECT sealed FROM actor_key WHERE account = ?', [id])
    if (row) {
      const privateKey = createPrivateKey({
        key: Buffer.from(keysOf(id).sealer.open(place, row.sealed)),
        format: 'der',
        type: 'pkcs8',
      })
      return { privateKey, publicKeyPem: createPublicKey(privateKey).export({ format: 'pem', type: 'spki' }).toString() }
    }
    const { privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: 2048 })
    const sealed = keysOf(id).sealer.seal(place, privateKey.export({ format: 'der', type: 'pkcs8' }))
    await writer.execute([
      { sql: 'INSERT INTO actor_key (account, sealed) VALUES (?, ?) ON CONFLICT DO NOTHING', parameters: [id, sealed] },
    ])
    return loadKey(account)
  }
  const keys = new LRUCache<Did, ActorKey>({ max: 1000, fetchMethod: loadKey, ignoreFetchAbort: true })

  function locate(account: Did, direction: Direction, name: string) {
    const { id } = accountOf(account)
    const { keyed, sealer } = keysOf(id)
    const key = `${direction} ${name}`
    return { id, sealer, hashed: keyed('activity', key), place: `activity_ref/${account}/${key}` }
  }

  return {
    key: (account) => keys.forceFetch(account),
    async remember(account, direction, name, value) {
      const { id, sealer, hashed, place } = locate(account, direction, name)
      const outgoing = Number(direction === 'out')
      const insert = {
        sql: `INSERT INTO activity_ref (account, name, outgoing, stored, sealed) VALUES (?, ?, ?, ?, ?)
          ON CONFLICT (account, name) DO UPDATE SET stored = excluded.stored, sealed = excluded.sealed`,
        parameters: [id, hashed, outgoing, clock.now(), sealer.seal(place, Buffer.from(JSON.stringify(value)))],
      }
      const prune = {
        sql: `DELETE FROM activity_ref WHERE account = ? AND outgoing = ? AND stored <= (
          SELECT stored FROM activity_ref WHERE account = ? AND outgoing = ? ORDER BY stored DESC LIMIT 1 OFFSET ${MAX_REFS})`,
        parameters: [id, outgoing, id, outgoing],
      }
      // The keyed hash is uniform and senders cannot predict it, so it stands in for a counter.
      await writer.execute((hashed[0] ?? 0) % PRUNE_EVERY === 0 ? [insert, prune] : [insert])
    },
    async recall(account, direction, name) {
      const { id, sealer, hashed, place } = locate(account, direction, name)
      const row = await reader.get<{ sealed: Uint8Array }>('SELECT sealed FROM activity_ref WHERE account = ? AND name = ?', [
        id,
        hashed,
      ])
      return row && JSON.parse(Buffer.from(sealer.open(place, row.sealed)).toString())
    },
  }
}
