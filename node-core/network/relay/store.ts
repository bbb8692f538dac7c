/** The relay's own database: mailboxes with quotas and expiry, and the directory. */
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Migration, Transaction, Transactor, Value } from '../../ports/storage.ts'
import type { Contact } from '../delivery/index.ts'
import { MAX_BATCH_MESSAGES, MAX_MESSAGE_BYTES } from './protocol.ts'

export const relayMigrations: readonly Migration[] = [
  {
    version: 1,
    name: 'relay',
    sql: `
CREATE TABLE mailbox (
  peer TEXT PRIMARY KEY,
  last_id INTEGER NOT NULL,
  used INTEGER NOT NULL,
  expires INTEGER NOT NULL
) STRICT;
CREATE TABLE mail (
  peer TEXT NOT NULL,
  id INTEGER NOT NULL,
  sender TEXT NOT NULL,
  size INTEGER NOT NULL,
  expires INTEGER NOT NULL,
  message BLOB NOT NULL,
  PRIMARY KEY (peer, id)
) STRICT;
CREATE INDEX mail_sender ON mail (peer, sender, size);
CREATE INDEX mail_expiry ON mail (expires);
CREATE TABLE listing (
  account TEXT NOT NULL,
  peer TEXT NOT NULL,
  sequence INTEGER NOT NULL,
  expires INTEGER NOT NULL,
  card BLOB NOT NULL,
  PRIMARY KEY (account, peer)
) STRICT;
CREATE INDEX listing_peer ON listing (peer);
`,
  },
]

export interface RelayLimits {
  readonly mailboxBytes: number
  readonly mailboxTotalBytes: number
  readonly mailboxDays: number
}

export interface RelayStore {
  /** Error: `quota-exceeded` if the relay has no room for another mailbox. */
  register(peer: string, cards: readonly Contact[]): Promise<void>
  /** Durable when it resolves. Errors: `not-found`, `too-large`, `mailbox-full`. */
  deposit(peer: string, sender: string, message: Uint8Array): Promise<void>
  collect(peer: string, after: number, done: readonly number[]): Promise<{ id: number; message: Uint8Array }[]>
  lookUp(account: Did): Promise<Uint8Array | undefined>
  /** Deletes everything that has expired. */
  sweep(): Promise<void>
}

const MAX_MAILBOXES = 4096
/** The least that a message counts for, which bounds the number of rows. */
const MIN_CHARGE_BYTES = 4096
/** The part of a mailbox that one sender may fill. */
const SENDER_SHARE = 1 / 4
const RECOUNT = 'UPDATE mailbox SET used = (SELECT coalesce(sum(size), 0) FROM mail WHERE mail.peer = mailbox.peer)'

const scalar = async (tx: Transaction, sql: string, parameters: Value[] = []): Promise<number> =>
  (await tx.get<{ n: number | null }>(sql, parameters))?.n ?? 0

export function createRelayStore(storage: Transactor, clock: Clock, limits: RelayLimits): RelayStore {
  const expiry = (): number => clock.now() + limits.mailboxDays * DAY
  return {
    register: (peer, cards) =>
      storage.transaction(async (tx) => {
        if ((await scalar(tx, 'SELECT count(*) AS n FROM mailbox WHERE peer <> ?', [peer])) >= MAX_MAILBOXES)
          throw new VivimError('quota-exceeded')
        await tx.run('INSERT INTO mailbox VALUES (?, 0, 0, ?) ON CONFLICT (peer) DO UPDATE SET expires = excluded.expires', [
          peer,
          expiry(),
        ])
        await tx.run('DELETE FROM listing WHERE peer = ?', [peer])
        for (const { account, sequence, bytes } of cards)
          await tx.run('INSERT INTO listing VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING', [
            account,
            peer,
            sequence,
            expiry(),
            bytes,
          ])
      }),
    deposit: (peer, sender, message) =>
      storage.transaction(async (tx) => {
        if (message.length > MAX_MESSAGE_BYTES) throw new VivimError('too-large')
        const box = await tx.get<{ id: number; used: number }>(
          'SELECT last_id + 1 AS id, used FROM mailbox WHERE peer = ? AND expires > ?',
          [peer, clock.now()],
        )
        if (!box) throw new VivimError('not-found')
        const size = Math.max(message.length, MIN_CHARGE_BYTES)
        const bySender = await scalar(tx, 'SELECT sum(size) AS n FROM mail WHERE peer = ? AND sender = ?', [peer, sender])
        const total = await scalar(tx, 'SELECT sum(used) AS n FROM mailbox')
        const room = Math.min(
          limits.mailboxBytes * SENDER_SHARE - bySender,
          limits.mailboxBytes - box.used,
          limits.mailboxTotalBytes - total,
        )
        if (size > room) throw new VivimError('mailbox-full')
        await tx.run('INSERT INTO mail VALUES (?, ?, ?, ?, ?, ?)', [peer, box.id, sender, size, expiry(), message])
        await tx.run('UPDATE mailbox SET last_id = ?, used = used + ? WHERE peer = ?', [box.id, size, peer])
      }),
    collect: (peer, after, done) =>
      storage.transaction(async (tx) => {
        for (const id of done) await tx.run('DELETE FROM mail WHERE peer = ? AND id = ?', [peer, id])
        if (done.length > 0) await tx.run(`${RECOUNT} WHERE peer = ?`, [peer])
        const waiting = 'FROM mail WHERE peer = ? AND id > ? AND expires > ? ORDER BY id LIMIT ?'
        const filter = [peer, after, clock.now()]
        let room = MAX_MESSAGE_BYTES
        let count = 0
        for (const { size } of await tx.all<{ size: number }>(`SELECT size ${waiting}`, [...filter, MAX_BATCH_MESSAGES])) {
          room -= size
          if (room >= 0) count++
        }
        return await tx.all<{ id: number; message: Uint8Array }>(`SELECT id, message ${waiting}`, [...filter, count])
      }),
    async lookUp(account) {
      const sql = 'SELECT card FROM listing WHERE account = ? AND expires > ? ORDER BY sequence DESC LIMIT 1'
      return (await storage.get<{ card: Uint8Array }>(sql, [account, clock.now()]))?.card
    },
    sweep: () =>
      storage.transaction(async (tx) => {
        await tx.run('DELETE FROM mail WHERE expires <= ?', [clock.now()])
        await tx.run('DELETE FROM listing WHERE expires <= ?', [clock.now()])
        await tx.run(RECOUNT)
        await tx.run('DELETE FROM mailbox WHERE expires <= ? AND used = 0', [clock.now()])
      }),
  }
}
