/** Hosts accounts for other people. The operator is the store's first account, and the local socket. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { HostedAccount, HostingInvite, hosting } from '../../contract/api/hosting.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import { logBytes } from '../../log/quota.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import { ownProfile, SELF } from '../../social/people/index.ts'
import { createInvites } from './invites.ts'
import { accountOfPhrase, type SignUp, signUpHandlers } from './sign-up.ts'
import { type AccountState, createStates } from './states.ts'

export type { SignUp }

export interface Hosting extends Feature<typeof hosting> {
  readonly operator: Did
  stateOf(account: Did): Promise<AccountState>
  /** False while the account is suspended or being deleted. */
  isActive(account: Did): Promise<boolean>
  /** The usable invite with this code. Error: `invite-invalid`. */
  findInvite(code: string): Promise<HostingInvite>
  /** Calls `listener` once an invite code has created an account. The sign-up waits for it. */
  onSignUp(listener: (signUp: SignUp) => Promise<void>): void
  /** Calls `listener` when a suspension or deletion ends an account's access. */
  onSignOut(listener: (account: Did) => void): void
  /** Calls `listener` before an account's data and keys are deleted. If it returns false, the deletion is tried again later. */
  beforeDelete(listener: (account: Did) => Promise<boolean>): void
}
interface HostingDeps {
  delivery: Pick<Delivery, 'publicUrl' | 'extend'>
  sessions: { endAccount(account: Did): Promise<unknown> }
}

type Row = Omit<HostedAccount, 'handle' | 'role' | 'used'> & { id: number; files: number }
const selectAccounts = `SELECT a.id, a.did, a.created, nullif(a.quota, 0) AS quota, h.note, coalesce(h.state, 'active') AS state,
    a.files FROM account a LEFT JOIN hosted_account h ON h.did = a.did`

export async function createHosting(
  context: ContextWith<
    'after' | 'clock' | 'config' | 'failed' | 'host' | 'random' | 'reader' | 'records' | 'scheduler' | 'writer'
  >,
  { delivery, sessions }: HostingDeps,
): Promise<Hosting> {
  const { reader, writer } = context
  const first = await reader.get<{ did: Did }>('SELECT did FROM account ORDER BY id LIMIT 1')
  if (!first) throw new VivimError('internal')
  const operator = first.did
  const invites = createInvites(context, delivery.publicUrl)
  const signUpListeners: Parameters<Hosting['onSignUp']>[0][] = []
  const signOutListeners: ((account: Did) => void)[] = []
  const deleteListeners: ((account: Did) => Promise<boolean>)[] = []
  const states = createStates(context, {
    beforeDelete: async (account) => (await Promise.all(deleteListeners.map((listener) => listener(account)))).every(Boolean),
    clustered: context.config.databaseUrl !== undefined,
    async signOut(account) {
      for (const listener of signOutListeners) listener(account)
      await sessions.endAccount(account)
    },
  })
  delivery.extend({
    filter: async ({ account }) => {
      // A retryable error, so that messages in both directions wait for the end of a suspension.
      if (account !== operator && (await states.get(account)).state === 'suspended') throw new VivimError('peer-failed')
      return true
    },
  })

  const roleOf = (did: Did): HostedAccount['role'] => (did === operator ? 'operator' : 'user')
  /** The operator still manages an account whose database server is down. */
  async function usageOf(id: number, files: number): Promise<Pick<HostedAccount, 'used' | 'unavailable'>> {
    const log = await logBytes(reader, id).catch(ignoreErrors('unavailable'))
    return log === undefined ? { used: files, unavailable: true } : { used: files + log }
  }
  /** A handle is encrypted with its account, so only the process that holds the account can read it. */
  const readHandle = context.host.task(
    'hosting.handle',
    async ({ did }) => (await context.records(did).get(ownProfile, SELF))?.handle ?? null,
  )
  async function itemOf({ id, files, ...row }: Row): Promise<HostedAccount> {
    const usage = await usageOf(id, files)
    const isLocked = context.host.isLocked(row.did)
    const canOpen = !isLocked && !usage.unavailable && row.state !== 'deleting'
    return {
      ...row,
      ...usage,
      handle: (canOpen ? await readHandle(row.did, null).catch(ignoreErrors()) : null) ?? null,
      role: roleOf(row.did),
      state: row.state === 'active' && isLocked ? 'locked' : row.state,
    }
  }
  async function find(did: Did): Promise<Row> {
    const row = await reader.get<Row>(`${selectAccounts} WHERE a.did = ?`, [did])
    if (!row) throw new VivimError('not-found', 'This node hosts no such account.')
    return row
  }
  async function change(did: Did, state: AccountState['state']): Promise<void> {
    if (roleOf((await find(did)).did) === 'operator')
      throw new VivimError('conflict', 'The operator’s account cannot be suspended or deleted.')
    if (state === 'deleting' && context.host.isLocked(did))
      throw new VivimError(
        'conflict',
        'A locked account cannot be deleted, because only its keys can name its files. Suspend it instead.',
      )
    await states.change(did, state)
  }

  return {
    operator,
    stateOf: states.get,
    isActive: async (did) => did === operator || (await states.get(did)).state === 'active',
    findInvite: invites.find,
    onSignUp: (listener) => void signUpListeners.push(listener),
    onSignOut: (listener) => void signOutListeners.push(listener),
    beforeDelete: (listener) => void deleteListeners.push(listener),
    start: states.start,
    stop: states.stop,
    handlers: {
      ...invites.handlers,
      ...signUpHandlers(context, invites, states, (signUp) => Promise.all(signUpListeners.map((listener) => listener(signUp)))),
      'hosting.role': async (_, { account }) => ({ role: roleOf(account), invited: (await states.get(account)).invited }),
      async 'hosting.leave'({ phrase }, { account }) {
        if (accountOfPhrase(phrase) !== account) throw new VivimError('phrase-mismatch')
        await change(account, 'deleting')
        return {}
      },
      async 'hosting.accounts'({ cursor = '0', limit }) {
        if (!/^\d{1,15}$/.test(cursor)) throw new VivimError('bad-request', 'cursor: has an invalid format.')
        const rows = await reader.all<Row>(`${selectAccounts} WHERE a.id > ? ORDER BY a.id LIMIT ?`, [Number(cursor), limit + 1])
        const last = rows.length > limit ? rows[limit - 1] : undefined
        return { items: await Promise.all(rows.slice(0, limit).map(itemOf)), next: last ? (String(last.id) as Cursor) : null }
      },
      async 'hosting.edit'({ did, quota, suspended }) {
        if (suspended !== undefined) await change(did, suspended ? 'suspended' : 'active')
        if (quota !== undefined)
          await writer.execute([{ sql: 'UPDATE account SET quota = ? WHERE did = ?', parameters: [quota ?? 0, did] }])
        return await itemOf(await find(did))
      },
      async 'hosting.delete'({ did }) {
        await change(did, 'deleting')
        return { deleted: (await states.read(did)).state !== 'deleting' }
      },
    },
  }
}
