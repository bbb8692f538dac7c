/** What the mail route stores: mailboxes and keys in the account's log, and this node's own notes about relays. */

import { z } from 'zod'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, type Records } from '../../base/records/index.ts'
import { time } from '../../contract/api/fields.ts'
import type { MailProblem, MailStatus } from '../../contract/api/mail.ts'
import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { Mailboxes } from '../delivery/index.ts'

const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
const mailbox = z.object({
  host: z.string(),
  address: z.string(),
  password: z.string(),
  /** The account's encryption key at sign-up. Once that is replaced, a revoked device may know the password. */
  accountKey: z.string(),
  /** When it left the contact card. */
  retired: time.nullable(),
})
export type Mailbox = z.infer<typeof mailbox>
const setupSchema = z.object({
  /** X25519 keys of the OpenPGP layer, newest first. */
  keys: z.array(z.object({ publicKey: bytes, privateKey: bytes, accountKey: z.string() })),
  mailboxes: z.array(mailbox),
})
export type Setup = z.infer<typeof setupSchema>
/** In the log, so that a restored or newly chosen home node reads the same mailboxes. */
export const setups = defineCollection<Setup>({
  name: 'mail.setup',
  source: 'none',
  subject: 'account',
  schema: setupSchema,
  merge: mergeSetups,
  repeated: 'key',
})
export const SETUP = 'setup'
export const MAILBOXES = 2

/**
 * Two computers can each sign up without knowing of the other, and contacts may have either's card. So every key and mailbox is
 * kept, and the home node then retires those that it does not need.
 */
function mergeSetups(older: Setup, newer: Setup): Setup {
  const known = new Set(older.keys.map(({ publicKey }) => publicKey.toHex()))
  const mailboxes = new Map(older.mailboxes.map((one) => [one.address, one]))
  for (const one of newer.mailboxes) if (one.retired !== null || !mailboxes.has(one.address)) mailboxes.set(one.address, one)
  return {
    keys: [...newer.keys.filter(({ publicKey }) => !known.has(publicKey.toHex())), ...older.keys],
    mailboxes: [...mailboxes.values()],
  }
}

export const readSetup = (records: Records): Promise<Setup> =>
  records.cached([setups], SETUP, async () => (await records.get(setups, SETUP)) ?? { keys: [], mailboxes: [] })

export const activeOf = ({ mailboxes }: Setup): Mailbox[] => mailboxes.filter(({ retired }) => retired === null)

/** What the contact card says. */
export function publicPart(setup: Setup): Mailboxes | undefined {
  const addresses = activeOf(setup)
    .slice(-MAILBOXES)
    .map(({ address }) => address)
  return setup.keys[0] && addresses.length > 0 ? { key: new Uint8Array(setup.keys[0].publicKey), addresses } : undefined
}

export interface Notes {
  usage: { day: number; mails: number; bytes: number }
  /** By `collect ADDRESS` or `send ADDRESS`: when that began to fail. */
  failingSince: Record<string, number>
  /** By host: relays that are left alone until a time. */
  avoided: Record<string, { problem: MailProblem; failures: number; until: number }>
  /** By host: when it last answered an automatic sign-up. */
  asked?: Record<string, number>
  bounces: MailStatus['bounces']
  skipped?: MailStatus['skipped']
}
export interface Notebook {
  readonly notes: Notes
  /** Call it after changing `notes`. */
  changed(): void
}

export function createNotesStore(context: ContextWith<'clock' | 'storage'>) {
  const cache = createCache<Notes>(context, {
    name: 'mail.notes',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => ({ items: 10, bytes: Infinity }),
  })
  return {
    load: async (account: Did): Promise<Notes> =>
      (await cache.get(account, '')) ?? { usage: { day: 0, mails: 0, bytes: 0 }, failingSince: {}, avoided: {}, bounces: [] },
    save: (account: Did, notes: Notes): Promise<void> => cache.put(account, '', notes),
  }
}

/** Counts the failures in a row of collecting from one mailbox, or of sending through it. */
export interface Health {
  problem(): MailProblem | undefined
  failures(): number
  worked(): void
  failed(problem: MailProblem): void
  /** Whether the mailbox should be replaced. */
  isLost(): boolean
}

const FAILURES_BEFORE_REPLACING = 3
const DOWN_BEFORE_REPLACING_MS = DAY

export function createHealth({ notes, changed }: Notebook, name: string, now: () => number): Health {
  let problem: MailProblem | undefined
  let failures = 0
  let failedAt = 0
  return {
    problem: () => problem,
    failures: () => failures,
    worked() {
      problem = undefined
      failures = 0
      if (name in notes.failingSince && delete notes.failingSince[name]) changed()
    },
    failed(given) {
      failures = given === problem ? failures + 1 : 1
      problem = given
      failedAt = now()
      notes.failingSince[name] ??= failedAt
      changed()
    },
    isLost: () =>
      failures >= FAILURES_BEFORE_REPLACING &&
      (problem === 'login-refused' || failedAt - (notes.failingSince[name] ?? failedAt) >= DOWN_BEFORE_REPLACING_MS),
  }
}
