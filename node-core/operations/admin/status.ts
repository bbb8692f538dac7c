/** Handlers for node status, accounts (`contract/api/account.ts`) and disk usage. */

import { listDevices } from '../../account/devices/index.ts'
import { type AccountDeps, confirmPhrase, phraseOf, rootKeyOf } from '../../account/identity/index.ts'
import type { ClockProblem } from '../../account/sync/index.ts'
import type { AccountHost, OpenAccount } from '../../base/accounts.ts'
import type { Writer } from '../../base/writer.ts'
import type { accounts } from '../../contract/api/account.ts'
import type { store } from '../../contract/api/store.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers, Output } from '../../contract/method.ts'
import { passphraseBytes } from '../../crypto/passphrase.ts'
import { whereOpen } from '../../library/conversations/index.ts'
import type { ImportJobs } from '../../library/imports/index.ts'
import { selectUndecided } from '../../log/beyond-cut.ts'
import { isForked } from '../../log/forks.ts'
import { logBytes } from '../../log/quota.ts'
import { isPartlyCopied } from '../../log/refill.ts'
import { readAuthorityEvents } from '../../log/stored-authority.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { nameIn, namePlace } from './account-list.ts'
import { clockWarning } from './clock-warning.ts'

export interface Integrity {
  state: 'sound' | 'checking' | 'damaged'
  checked: number | null
  problems: string[]
}
export interface StatusDeps {
  version: string
  instance: Did
  /** The node's URL, or null before it is listening. */
  address(): string | null
  reach: Output<(typeof accounts)['status.get']>['reach']
  /** Options that point a `vivim` command at this node and account. */
  commandOptions(account: Did): string
  started: number
  /** The same moment on the monotonic clock. */
  startedMonotonic: number
  clock: Clock
  reader: Reader
  writer: Pick<Writer, 'facts' | 'write'>
  keysOf: KeysOf
  keychain: Keychain
  blobs: Blobs
  jobs: Pick<ImportJobs, 'counts'>
  integrity(account: OpenAccount): Integrity | Promise<Integrity>
  /** Accounts of the store whose keys are not in the keychain. */
  missing: readonly Did[]
  find(did: Did): OpenAccount
  /** Bytes of an account's staged files. */
  stagingBytes(account: number): Promise<number>
  accountDeps: AccountDeps
  onPhraseConfirmed(account: Did): void
  /** The nodes an account replicates with. */
  nodes(account: number): Promise<Output<(typeof accounts)['status.get']>['nodes']>
  /** Any clock problem detected for an account. */
  clockTrouble(account: number): Promise<ClockProblem | undefined>
  host: Pick<AccountHost, 'create' | 'unlock'>
}

interface Row {
  created: number
  device: Did
  phrase_confirmed: number
  quota: number
  /** Log size in bytes. `files` is the size of the blobs. */
  used: number
  files: number
  name: Uint8Array | null
  recovery: Uint8Array
}

export function statusHandlers(
  parts: StatusDeps,
): Omit<Handlers<typeof accounts>, 'accounts.list'> & Pick<Handlers<typeof store>, 'storage.get'> {
  const { reader, clock, find, keychain } = parts
  const rowOf = async (account: OpenAccount): Promise<Row> => {
    const row = await reader.get<Omit<Row, 'used'>>(selectAccount, [account.id])
    if (!row) throw new VivimError('not-found')
    return { ...row, used: await logBytes(reader, account.id) }
  }
  return {
    async 'status.get'(_, { account: did, capabilities, scope }) {
      const commandOptions = capabilities.includes('admin') ? parts.commandOptions(did) : ''
      const account = find(did)
      const open = await whereOpen({ scope }, 'id')
      const [counts] = await reader.all<{ conversations: number; messages: number | null }>(
        `SELECT count(*) AS conversations, sum(messages) AS messages FROM conversation
          WHERE account = ? AND state = 0 AND document = 0 AND ${open.sql}`,
        [account.id, ...open.parameters],
      )
      const { used, phrase_confirmed } = await rowOf(account)
      const warnings: Output<(typeof accounts)['status.get']>['warnings'] = []
      if (!phrase_confirmed)
        warnings.push({
          code: 'phrase-unconfirmed',
          text: 'Your recovery phrase is not confirmed. Run “vivim account phrase” and write it down. Without it, losing your keychain means losing your data.',
        })
      if (await isRevoked(reader, account))
        warnings.push({
          code: 'device-revoked',
          text: 'This node’s device was revoked, so it is read-only. Pair it with another of your nodes (“vivim device add-node”), or stop the node and run “vivim account recover” with your recovery phrase.',
        })
      else if (await isForked(reader, account.id, account.device))
        warnings.push({
          code: 'device-forked',
          text: 'This node’s device key was used in two places, for example by a copy of its data directory. The node is read-only, but no data is lost. To get a new key, pair it with another of your nodes (“vivim device add-node”), or stop the node and run “vivim account recover” with your recovery phrase.',
        })
      const clockTrouble = await parts.clockTrouble(account.id)
      if (clockTrouble) warnings.push(clockWarning(clockTrouble))
      for (const closed of parts.missing)
        warnings.push({
          code: 'keys-missing',
          text: `The keys of ${closed} are not in the keychain. An invited user unlocks the account by signing in with their recovery phrase. For one of your own, run “vivim account recover”.`,
        })
      return {
        version: parts.version,
        instance: parts.instance,
        address: parts.address(),
        reach: parts.reach,
        started: parts.started,
        uptime: (clock.monotonic() - parts.startedMonotonic) / 1000,
        account: {
          did,
          conversations: counts?.conversations ?? 0,
          messages: counts?.messages ?? 0,
          bytes: used,
          ...((await isPartlyCopied(reader, account.id)) && { incomplete: true as const }),
          ...((await reader.get(selectUndecided, [account.id])) !== undefined && { changesWaiting: true as const }),
        },
        imports: parts.jobs.counts(account),
        integrity: await parts.integrity(account),
        keychain: keychain.name,
        nodes: await parts.nodes(account.id),
        commandOptions,
        warnings: warnings.map(({ code, text }) => ({
          code,
          text: text.replaceAll(/“vivim [^”]+/g, (line) => line + commandOptions),
        })),
      }
    },
    async 'account.get'(_, { account: did }) {
      const account = find(did)
      const row = await rowOf(account)
      const devices = await devicesOf(parts, account)
      // Its grant may be damaged, and the window needs this answer to offer the repair.
      const device = devices.find((one) => one.did === row.device) ?? {
        ...parts.accountDeps.device,
        did: account.device,
        granted: row.created,
        revoked: false,
      }
      return {
        did,
        name: nameIn(parts.keysOf, account.id, row.name),
        created: row.created,
        device,
        devices,
        rootCold: (await rootKeyOf({ keychain }, account)) === undefined,
        phraseConfirmed: row.phrase_confirmed === 1,
        quota: row.quota === 0 ? null : row.quota,
        used: row.used + row.files,
        recovery: Buffer.from(row.recovery).toString('base64url'),
      }
    },
    'account.phrase': async (_, { account }) => ({ phrase: await phraseOf({ keychain }, find(account).device) }),
    async 'account.confirm-phrase'({ phrase }, { account }) {
      await confirmPhrase(parts.accountDeps, find(account), phrase)
      parts.onPhraseConfirmed(account)
      return {}
    },
    async 'account.set-quota'({ quota }, { account }) {
      await parts.writer.write([{ sql: 'UPDATE account SET quota = ? WHERE id = ?', parameters: [quota ?? 0, find(account).id] }])
      return {}
    },
    async 'accounts.create'({ name, phrase }) {
      const account = await parts.host.create(phrase)
      if (name !== undefined) {
        const sealed = parts.keysOf(account.id).sealer.seal(namePlace(account.id), Buffer.from(name))
        await parts.writer.write([{ sql: 'UPDATE account SET name = ? WHERE id = ?', parameters: [sealed, account.id] }])
      }
      return { did: account.did, name: name ?? null, created: (await rowOf(account)).created }
    },
    'accounts.unlock': async ({ phrase, keepChanges }) => ({ did: (await parts.host.unlock(phrase, keepChanges)).did }),
    async 'keychain.change-passphrase'({ current, next }) {
      if (!('changePassphrase' in keychain) || typeof keychain.changePassphrase !== 'function') {
        throw new VivimError(
          'keychain-unavailable',
          `The keys are stored in ${keychain.name}, so there is no passphrase to change.`,
        )
      }
      await keychain.changePassphrase(passphraseBytes(current), passphraseBytes(next))
      return {}
    },
    async 'storage.get'(_, { account: did }) {
      const account = find(did)
      const { used, quota } = await rowOf(account)
      const facts = await parts.writer.facts()
      const search = await reader.get<{ bytes: number | null }>(
        `SELECT (SELECT coalesce(sum(bytes), 0) FROM search_segment WHERE account = ?)
          + (SELECT coalesce(sum(bytes), 0) FROM post_search_segment WHERE account = ?) AS bytes`,
        [account.id, account.id],
      )
      const [blobs, staging] = await Promise.all([parts.blobs.used(did), parts.stagingBytes(account.id)])
      const index = search?.bytes ?? 0
      const library = await libraryBytes(reader, account.id)
      return {
        log: used,
        search: index,
        library,
        blobs,
        staging,
        total: used + index + library + blobs + staging,
        free: facts.free,
        quota: quota === 0 ? null : quota,
      }
    },
  }
}

const selectAccount = 'SELECT created, device, phrase_confirmed, quota, files, name, recovery FROM account WHERE id = ?'

/** Size of an account's library rows, excluding the log, the index and database overhead. */
async function libraryBytes(reader: Reader, account: number): Promise<number> {
  const row = await reader.get<{ bytes: number | null }>(
    `SELECT (SELECT sum(length(head)) FROM conversation WHERE account = ?) + (SELECT sum(length(tree)) FROM conversation_tree WHERE account = ?) AS bytes`,
    [account, account],
  )
  return row?.bytes ?? 0
}

const isRevoked = async (reader: Reader, { id, device }: OpenAccount): Promise<boolean> =>
  (await reader.get('SELECT cut FROM device WHERE account = ? AND did = ? AND cut IS NOT NULL', [id, device])) !== undefined

/** Devices that have written their first event. */
async function devicesOf({ reader, keysOf }: Pick<StatusDeps, 'reader' | 'keysOf'>, account: OpenAccount) {
  const { devices } = listDevices(account.did, await readAuthorityEvents(reader, account.id, keysOf(account.id).sealer))
  return [...devices.values()]
    .filter(({ begun }) => begun)
    .map(({ did, name, revoked, grant: { kind, notBefore, given, expires } }) => ({
      did,
      name,
      kind,
      granted: given ?? notBefore,
      ...(expires === null ? {} : { expires }),
      revoked,
    }))
}
