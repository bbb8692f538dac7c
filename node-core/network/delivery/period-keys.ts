/**
 * Makes, stores and deletes this computer's period keys, and keeps the copies that the account's other computers send.
 * Invariants: a private half is only in the table `period_key`, which no copy of the store holds. A public half is announced only
 * once its private half is stored.
 */
import { z } from 'zod'
import { erasingTime } from '../../base/clock-check.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createDeviceSealer } from '../../crypto/device-seal.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { createLocks } from '../../util/lock.ts'
import type { PeriodKeys } from './computer-types.ts'
import { createCredentials } from './credentials.ts'
import { bytesOf, fromCbor, toCbor } from './wire/encoding.ts'
import {
  deletionTimeOf,
  type PeriodSecret,
  PUBLISHED_PERIODS,
  periodOf,
  periodSecret,
  periodsSchema,
  samePeriods,
} from './wire/periods.ts'

/** With this many keys, a computer takes no further copies. */
const MAX_KEYS = 1000

/** By device: its public keys, for the account's other computers. Releases up to 0.8.0 write none. */
const announcedPeriods = defineCollection({
  name: 'delivery.periods',
  source: 'none',
  subject: 'none',
  schema: periodsSchema,
  merge: lastWriter,
  repeated: 'key',
})

/** `epoch` is the `Credentials` epoch in which this computer made the key. A copy of another computer's key has none. */
const storedKey = periodSecret.extend({ publicKey: bytesOf(32), epoch: z.string().optional() })
type StoredKey = z.infer<typeof storedKey>

export function createPeriodKeys(context: ContextWith<'accountOf' | 'clock' | 'random' | 'records' | 'sharedRows' | 'storage'>) {
  const { accountOf, clock, keysOf, random, reader, writer } = context
  const credentialsOf = createCredentials(context)
  const sealer = createDeviceSealer('period-key', random)
  const exclusive = createLocks()
  /** Each account's keys, newest first. Their rows are encrypted under the key of `device`. */
  const loaded = new Map<Did, { device: Did; keys: readonly StoredKey[] }>()
  /** The accounts whose last review deleted keys. */
  const hasDeleted = new Set<Did>()
  /** A shared row without a value. Marking it as changed forces a mail, even between computers that sync over a connection. */
  const mailOtherComputers = context.sharedRows.define({
    name: 'delivery.period-keys',
    read: async () => undefined,
    write: async () => {},
  })

  async function store(account: Did, added: readonly StoredKey[], kept: readonly StoredKey[]): Promise<readonly StoredKey[]> {
    const { id, device, deviceKey } = accountOf(account)
    const sql = `INSERT INTO period_key (account, name, expires, sealed) VALUES (?, ?, ?, ?)
      ON CONFLICT (account, name) DO UPDATE SET sealed = excluded.sealed`
    const rows = added.map((key) => {
      const name = new Uint8Array(keysOf(id).keyed('period-key', key.publicKey.toHex()))
      const sealed = sealer.seal(deviceKey, `period_key/${account}`, toCbor(key))
      return { sql, parameters: [id, name, deletionTimeOf(key.period), sealed] }
    })
    if (rows.length > 0) await writer.execute(rows)
    const keys = [...added, ...kept]
    loaded.set(account, { device, keys })
    return keys
  }

  async function load(account: Did): Promise<readonly StoredKey[]> {
    const { id, device, deviceKey } = accountOf(account)
    const known = loaded.get(account)
    // If the device key has changed, the period keys are stored again under the new one, so that waiting mail still opens.
    if (known) return known.device === device ? known.keys : await store(account, known.keys, [])
    const rows = await reader.all<{ sealed: Uint8Array }>('SELECT sealed FROM period_key WHERE account = ?', [id])
    const opened = rows.flatMap(({ sealed }) => sealer.open(deviceKey, `period_key/${account}`, sealed) ?? [])
    const keys = opened.map((plain) => fromCbor(storedKey, plain, 'storage-corrupt'))
    return await store(account, [], keys)
  }
  const change = <T>(account: Did, work: (keys: readonly StoredKey[]) => Promise<T>): Promise<T> =>
    exclusive(account, async () => await work(await load(account)))

  /** A revoked computer may have had copies of the keys, so each revocation brings a new set. */
  async function ownKeys(account: Did): Promise<StoredKey[]> {
    const { epoch } = await credentialsOf(account)
    const periods = Array.from({ length: PUBLISHED_PERIODS }, (_, index) => periodOf(clock.now()) + index)
    const keys = await change(account, async (held) => {
      const missing = periods.filter((period) => !held.some((key) => key.period === period && key.epoch === epoch))
      if (missing.length === 0) return held
      const made = missing.map((period) => ({ ...x25519Of(random(32)), period, epoch }))
      return (await store(account, made, held).catch(ignoreErrors('storage-full'))) ?? held
    })
    const found: StoredKey[] = []
    for (const period of periods) {
      const candidates = keys.filter((key) => key.period === period && key.epoch !== undefined)
      const key = candidates.find((one) => one.epoch === epoch) ?? candidates[0]
      if (!key) break
      found.push(key)
    }
    return found
  }

  const periodKeys: PeriodKeys = {
    async own(account) {
      const keys = await ownKeys(account)
      return keys[0] && { first: keys[0].period, keys: new Uint8Array(Buffer.concat(keys.map(({ publicKey }) => publicKey))) }
    },
    async announce(batch, account) {
      const { device } = accountOf(account)
      const periods = await periodKeys.own(account)
      if (!periods || samePeriods(periods, await batch.get(announcedPeriods, device))) return
      await mailOtherComputers(account, '')
      batch.put(announcedPeriods, device, periods)
    },
    announcedBy(account, device) {
      const records = context.records(account)
      return records.cached([announcedPeriods], device, () => records.get(announcedPeriods, device))
    },
    held: (account) => change(account, async (keys) => keys),
    secretsFrom: async (account, first) =>
      (await ownKeys(account)).flatMap(({ period, privateKey }) => (period >= first ? { period, privateKey } : [])),
    keep: (account, secrets) =>
      change(account, async (held) => {
        const isNew = ({ period, privateKey }: PeriodSecret): boolean =>
          deletionTimeOf(period) > erasingTime(clock) && !held.some((key) => Buffer.compare(key.privateKey, privateKey) === 0)
        const copies = secrets.filter(isNew).map(({ period, privateKey }) => ({ ...x25519Of(privateKey), period }))
        if (held.length < MAX_KEYS) await store(account, copies, held)
      }),
  }

  return {
    ...periodKeys,
    isAnnounced: async (account: Did): Promise<boolean> =>
      samePeriods(await periodKeys.own(account), await periodKeys.announcedBy(account, accountOf(account).device)),
    /** Deletes the keys that are due. Returns false if some wait until another clock has confirmed the date. */
    deleteExpired: (account: Did): Promise<boolean> =>
      change(account, async (held) => {
        const [{ id }, time] = [accountOf(account), erasingTime(clock)]
        const kept = held.filter(({ period }) => deletionTimeOf(period) > time)
        const expired = 'FROM period_key WHERE account = ? AND expires <= ?'
        const isDue = (await reader.get(`SELECT 1 ${expired} LIMIT 1`, [id, time])) !== undefined
        if (isDue) await writer.execute([{ sql: `DELETE ${expired}`, parameters: [id, time] }])
        await store(account, [], kept)
        // Empty the write-ahead log, which still has the deleted rows. An open reader can prevent that, so the next review
        // repeats it.
        if (hasDeleted.delete(account) || isDue) await writer.shrink()
        if (isDue) hasDeleted.add(account)
        return kept.every(({ period }) => deletionTimeOf(period) > clock.now())
      }),
    forget: (account: Did): void => void loaded.delete(account),
  }
}
export type PeriodKeyStore = ReturnType<typeof createPeriodKeys>
