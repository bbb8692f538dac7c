/**
 * Names by which an anonymous request finds its account: handles, ids of shares and circles, and the secrets of sign-in
 * links and pairings. An alias only routes a request; the account's holder still authorizes it. Only hashes are stored.
 */

import { hash } from 'node:crypto'
import { z } from 'zod'
import type { Writer } from '../../base/writer.ts'
import { MINUTE } from '../../contract/durations.ts'
import { eventTypes } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import type { Projection } from '../../log/projection.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Reader } from '../../ports/storage.ts'

export const aliasTable = `
CREATE TABLE IF NOT EXISTS account_alias (
  name BYTEA PRIMARY KEY,
  account BIGINT NOT NULL REFERENCES account ON DELETE CASCADE,
  kind TEXT NOT NULL,
  expires BIGINT
);
CREATE INDEX IF NOT EXISTS account_alias_by_account ON account_alias (account, kind);`

type Kind = 'handle' | 'id' | 'secret'
/** Outlasts a sign-in link, and a pairing that was extended twice. */
const SECRET_LIFETIME_MS = 30 * MINUTE

const nameOf = (kind: Kind, text: string): Uint8Array => hash('sha256', `${kind}\0${text}`, 'buffer')
const insert = 'INSERT INTO account_alias (name, account, kind, expires) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING'

const profile = z.object({ handle: z.string() })
const owned = z.object({ owner: z.string() })

/** Registers names in the transaction that stores their record, whether it was written here or synced. The first owner wins. */
export const aliasProjection: Projection = {
  name: 'aliases',
  version: 1,
  async apply(tx, { type, account, owner, parts }) {
    if (type !== 'social.recorded') return
    for (const part of parts) {
      const { collection, key = '', value } = eventTypes['social.recorded'].safeParse(part.value()).data ?? {}
      const handle = collection === 'people.profile' && profile.safeParse(value).data?.handle
      if (handle) {
        const name = nameOf('handle', handle)
        await tx.run("DELETE FROM account_alias WHERE account = ? AND kind = 'handle' AND name <> ?", [account, name])
        await tx.run(insert, [name, account, 'handle', null])
      }
      const isOwnCircle = collection === 'circles.circle' && owned.safeParse(value).data?.owner === owner
      if (collection === 'sharing.share' || isOwnCircle) await tx.run(insert, [nameOf('id', key), account, 'id', null])
    }
  },
  // The handle stays, so that nobody takes it during a rebuild.
  clear: async (tx, account) => void (await tx.run("DELETE FROM account_alias WHERE account = ? AND kind = 'id'", [account])),
}

export type Aliases = ReturnType<typeof createAliases>

export function createAliases(reader: Reader, writer: Pick<Writer, 'execute'>, clock: Clock) {
  async function find(kind: Kind, text: string): Promise<Did | undefined> {
    const sql = 'SELECT a.did FROM account_alias n JOIN account a ON a.id = n.account WHERE n.name = ?'
    return (await reader.get<{ did: Did }>(sql, [nameOf(kind, text)]))?.did
  }
  return {
    find,
    /** Takes a link of the form `/#name=secret`, or a bare secret. */
    async rememberSecret(account: number, link: string): Promise<void> {
      const now = clock.now()
      await writer.execute([
        { sql: 'DELETE FROM account_alias WHERE account = ? AND kind = ? AND expires < ?', parameters: [account, 'secret', now] },
        { sql: insert, parameters: [nameOf('secret', link.replace(/^.*=/, '')), account, 'secret', now + SECRET_LIFETIME_MS] },
      ])
    },
    /** Runs `save` with the handle reserved. Returns undefined if another account has it. */
    async withHandle<T>(account: { id: number; did: Did }, handle: string, save: () => Promise<T>): Promise<T | undefined> {
      const name = nameOf('handle', handle)
      const [claim] = await writer.execute([{ sql: insert, parameters: [name, account.id, 'handle', null] }])
      if ((await find('handle', handle)) !== account.did) return undefined
      try {
        return await save()
      } catch (error) {
        if (claim?.count) await writer.execute([{ sql: 'DELETE FROM account_alias WHERE name = ?', parameters: [name] }])
        throw error
      }
    },
  }
}
