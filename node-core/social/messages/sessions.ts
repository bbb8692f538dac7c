/**
 * Ratchet state, stored outside the log. Rows are encrypted under a key derived from this node's device key, which is in
 * no backup. A node with a new device key therefore finds no session, and rejoins.
 */
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import { createDeviceSealer } from '../../crypto/device-seal.ts'
import type { X25519KeyPair } from '../../crypto/x25519.ts'
import type { Query } from '../../ports/storage.ts'
import { decodeStored, encodeStored } from '../../util/stored-value.ts'
import type { Group, KeyPackageSecrets } from './mls.ts'
import type { Position } from './wire.ts'

/** A plan to ask a sender for messages, once this node has reached `at`. */
export interface Missed {
  /** Messages without a number are asked for from this time on. */
  after: number
  at: Position
  noticed: number
  /** They did not fit a stranger's request, and are asked for only when it is accepted. */
  overflow: boolean
  /** If set, nothing is asked once these messages are stored and `gap` is closed. */
  ids?: string[] | undefined
  /** The lowest number of the latest gap. */
  gap?: { series: string; from: number } | undefined
  /** Until then, the messages may still arrive or become readable. */
  due?: number | undefined
}

/** Keys that only decrypt. */
export interface FormerKeys {
  group: (Group & { era: number }) | undefined
  keyPackages: KeyPackageSecrets[]
  retired: number
}
/** Which of the account's computers may have a copy of some keys, and since when: see `key-copies.ts`. */
export interface Copied {
  to: Did[]
  time: number
}

export interface Session {
  /** `keyed` is when this account's leaf last got new keys. */
  group?: Group & { era: number; keyed: number }
  /** The key package that awaits a welcome, and its message in the outbox. The owner may still answer `earlier` ones, newest first. */
  asked?: KeyPackageSecrets & { era: number; time: number; message?: string; earlier?: KeyPackageSecrets[] }
  /** The owner's last invitation to each member who has no leaf. */
  invited: Record<Did, { time: number; message?: string }>
  /** The time of the last key package that the owner accepted from each member. */
  joined: Record<Did, number>
  /** By sender. */
  missed: Record<Did, Missed>
  /** The members for whose later era the owner has started a new one. */
  overtaken?: Did[]
  /** The messages of the epoch `at` that could not be decrypted, and whether a second copy of one failed too. */
  unreadable?: { at: Position; ids: string[]; isRepeated: boolean }
  /** Members who can decrypt only from this position on. */
  waits: Record<Did, Position>
  /** Members who asked by mail while their keys differed from these. What they lack goes to their prekeys. */
  withOtherKeys?: Did[] | undefined
  /** The keys are new because this account or the owner has switched computers. A welcome clears it. */
  isSwitching?: boolean
  /** When this node lately asked for keys because of a welcome that it had not asked for. */
  strayWelcomes?: number[]
  /** Newest first: see `former-keys.ts`. */
  former?: FormerKeys[]
  copied?: Copied
}
export const emptySession = (): Session => ({ invited: {}, joined: {}, missed: {}, waits: {} })

export interface StoredPrekey extends X25519KeyPair {
  readonly created: number
  readonly copied?: Copied | undefined
}
/** Cannot be the id of a chat. */
export const PREKEYS = 'prekeys'

export type Sessions = ReturnType<typeof createSessions>

/** `stored` is called after each write of own keys has committed. */
export function createSessions(
  { accountOf, keysOf, reader, writer, random }: ContextWith<'random' | 'storage'>,
  stored: (account: Did, name: string, copied: Copied | undefined) => void = () => {},
) {
  const sealer = createDeviceSealer('mls-session', random)
  function rowOf(account: Did, chat: string) {
    const { id, deviceKey } = accountOf(account)
    return {
      deviceKey,
      place: `mls_session/${account}/${chat}`,
      parameters: [id, new Uint8Array(keysOf(id).keyed('mls-session', chat))],
    }
  }
  async function read<T>(account: Did, name: string): Promise<T | undefined> {
    const { deviceKey, place, parameters } = rowOf(account, name)
    const row = await reader.get<{ sealed: Uint8Array }>(
      'SELECT sealed FROM mls_session WHERE account = ? AND name = ?',
      parameters,
    )
    const plain = row && sealer.open(deviceKey, place, row.sealed)
    return plain && decodeStored<T>(plain)
  }
  function upsert(account: Did, name: string, value: object): Query {
    const { deviceKey, place, parameters } = rowOf(account, name)
    const sql = `INSERT INTO mls_session (account, name, sealed) VALUES (?, ?, ?)
      ON CONFLICT (account, name) DO UPDATE SET sealed = excluded.sealed`
    return { sql, parameters: [...parameters, sealer.seal(deviceKey, place, encodeStored(value))] }
  }
  return {
    get: read<Session>,
    /** What the account's other computers have copied here for a chat, or of their prekeys. */
    getCopies: async <T>(account: Did, name: string): Promise<Record<string, T>> => (await read(account, `copies ${name}`)) ?? {},
    copiesQuery: (account: Did, name: string, copies: object): Query => upsert(account, `copies ${name}`, copies),
    put(batch: RecordBatch, account: Did, chat: string, session: Session): void {
      batch.execute(upsert(account, chat, session))
      batch.afterCommit(() => stored(account, chat, session.copied))
    },
    getPrekeys: async (account: Did): Promise<StoredPrekey[]> => (await read<StoredPrekey[]>(account, PREKEYS)) ?? [],
    async putPrekeys(account: Did, prekeys: readonly StoredPrekey[]): Promise<void> {
      await writer.execute([upsert(account, PREKEYS, prekeys)])
      stored(account, PREKEYS, prekeys[0]?.copied)
    },
    async delete(account: Did, chat: string): Promise<void> {
      const { parameters } = rowOf(account, chat)
      await writer.execute([{ sql: 'DELETE FROM mls_session WHERE account = ? AND name = ?', parameters }])
    },
    async deleteAll(account: Did): Promise<void> {
      const parameters = [accountOf(account).id]
      if (await reader.get('SELECT 1 FROM mls_session WHERE account = ? LIMIT 1', parameters))
        await writer.execute([{ sql: 'DELETE FROM mls_session WHERE account = ?', parameters }])
    },
  }
}
