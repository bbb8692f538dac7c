/** Signed public records for published accounts. Created on demand and refreshed before they expire. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { replaceFile } from '../../adapters/durable-file.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import { recordLifetime } from '../../contract/account-record.ts'
import type { records } from '../../contract/api/records.ts'
import { attempt } from '../../contract/attempt.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { readAuthorityEvents } from '../../log/stored-authority.ts'
import type { Clock } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { signRecord } from '../identity/index.ts'
import { listDevices } from './listing.ts'
import { grantChain, rootsProof } from './proofs.ts'

export interface RecordDeps {
  dataDirectory: string
  reader: Reader
  keysOf: KeysOf
  clock: Clock
  accountOf(did: Did): OpenAccount
  /** This node's public URLs. */
  urls(): string[]
  /** Replaces the file in the data directory. */
  published?: PublishedAccounts
}
type Published = { name: string | null } | undefined
interface PublishedAccounts {
  get(account: Did): Promise<Published>
  set(account: Did, entry: Published): Promise<void>
}
export interface Records {
  handlers: Handlers<typeof records>
  /** Throws `not-found` if the account is not hosted here or not published. */
  recordOf(account: Did): Promise<{ account: Did; sequence: number; expires: number; record: string }>
}
interface CachedRecord {
  bytes: Uint8Array
  sequence: number
  expires: number
  /** Cache key: the inputs used to build the record. */
  of: string
}

/** Published accounts and their display names. This data is public. */
const published = z.record(z.string(), z.object({ name: z.string().nullable() }))

export async function createRecords(parts: RecordDeps): Promise<Records> {
  const { dataDirectory, reader, keysOf, clock, accountOf, urls } = parts
  const shown = parts.published ?? (await publishedFile(join(dataDirectory, 'published.json')))
  const made = new Map<Did, CachedRecord>()

  async function make(account: OpenAccount, name: string | null): Promise<CachedRecord> {
    const { position } = (await reader.get<{ position: number | null }>(selectNewest, [account.id])) ?? { position: null }
    const now = clock.now()
    const before = made.get(account.did)
    const of = JSON.stringify([position, name, urls(), account.device])
    if (before?.of === of && before.expires - now > recordLifetime / 2) return before
    const listing = listDevices(account.did, await readAuthorityEvents(reader, account.id, keysOf(account.id).sealer))
    // The sequence must increase even if the clock goes back.
    const sequence = Math.max(now, (before?.sequence ?? 0) + 1)
    const { grants, revoked } = grantChain(listing, account.device)
    if (revoked) throw new VivimError('event-revoked')
    if (!grants[0]?.capabilities.includes('publish'))
      throw new VivimError('event-not-granted', 'This node’s device may not publish.')
    const ends = grants.map(({ expires }) => expires ?? Number.POSITIVE_INFINITY)
    const expires = Math.min(now + recordLifetime, ...ends)
    const bytes = signRecord(
      {
        v: 1,
        account: account.did,
        sequence,
        expires,
        name,
        handle: null,
        pds: urls(),
        peers: [],
        keys: [...listing.devices.values()]
          .filter(({ grant, revoked, begun }) => begun && !revoked && (grant.expires === null || grant.expires > now))
          .map(({ did: device, grant }) => ({ device, key: grant.encryption, from: grant.notBefore, until: grant.expires })),
        packages: null,
        device: account.device,
        grants,
        roots: await rootsProof({ reader, keysOf }, account, listing),
      },
      account.deviceKey,
    )
    const next = { bytes, sequence, expires, of }
    made.set(account.did, next)
    return next
  }

  return {
    handlers: {
      async 'account.publish'({ on, name }, { account }) {
        await shown.set(account, on ? { name: name ?? null } : undefined)
        return {}
      },
    },
    async recordOf(did) {
      const entry = await shown.get(did)
      if (!entry) throw new VivimError('not-found')
      const { bytes, sequence, expires } = await make(accountOf(did), entry.name)
      return { account: did, sequence, expires, record: Buffer.from(bytes).toString('base64url') }
    },
  }
}

const selectNewest = 'SELECT max(position) AS position FROM authority WHERE account = ?'

async function publishedFile(file: string): Promise<PublishedAccounts> {
  let shown = await readPublished(file)
  return {
    get: async (account) => shown[account],
    async set(account, entry) {
      const others = Object.entries(shown).filter(([did]) => did !== account)
      const next = Object.fromEntries(entry ? [...others, [account, entry]] : others)
      await replaceFile(file, Buffer.from(`${JSON.stringify(next, null, 2)}\n`))
      shown = next
    },
  }
}

/** For a cluster, whose processes share no data directory. */
export const publishedTable = ({
  reader,
  accountOf,
  write,
}: Pick<RecordDeps, 'reader' | 'accountOf'> & { write(queries: readonly Query[]): Promise<void> }): PublishedAccounts => ({
  get: (account) => reader.get('SELECT name FROM published_account WHERE account = ?', [accountOf(account).id]),
  async set(account, entry) {
    const { id } = accountOf(account)
    await write([
      { sql: 'DELETE FROM published_account WHERE account = ?', parameters: [id] },
      ...(entry ? [{ sql: 'INSERT INTO published_account (account, name) VALUES (?, ?)', parameters: [id, entry.name] }] : []),
    ])
  },
})

async function readPublished(file: string): Promise<z.output<typeof published>> {
  const text = await readFile(file, 'utf8').catch(() => undefined)
  if (text === undefined) return {}
  return attempt(() => published.parse(JSON.parse(text))) ?? {}
}
