/** Long-lived API tokens. They belong to one node: they are neither synced nor restored from backups. */

import { hash } from 'node:crypto'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { auth } from '../../contract/api/auth.ts'
import type { extensionPairing } from '../../contract/api/library/capture.ts'
import type { Access, ApiToken, tokens } from '../../contract/api/tokens.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Capability, Handlers } from '../../contract/method.ts'
import { openCell, sealCell } from '../../log/cells.ts'

/** Signing out everywhere revokes the tokens too, so this feature wraps that method. */
type EndAll = Pick<typeof auth, 'sessions.end-all'>

export interface Tokens extends Feature<typeof tokens & typeof extensionPairing & EndAll> {
  /** `revoked` aborts on revocation. Errors: `unauthenticated`, with the reason; `account-suspended`. */
  verify(secret: string): Promise<{ account: Did; token: ApiToken; revoked: AbortSignal }>
  /** Whether a token that was verified is still valid. */
  isValid(id: string): boolean
}
interface Row {
  id: string
  did: Did
  used: number | null
  sealed: Uint8Array
}

interface TokensDeps {
  hosting: { isActive(account: Did): Promise<boolean>; onSignOut(listener: (account: Did) => void): void }
  devices: { handlers: Handlers<EndAll> }
}

export const TOKEN_PREFIX = 'vivim_'
const MAX_TOKENS = 100
/** The last-used time is written, and expiry applied to open streams, at this resolution. */
const select = 'SELECT t.id, a.did, t.used, t.sealed FROM api_token t JOIN account a ON a.id = t.account'
const hashOf = (secret: string): Uint8Array => hash('sha256', secret, 'buffer')

export function createTokens(
  {
    reader,
    writer,
    accountOf,
    keysOf,
    clock,
    random,
    after,
    failed,
  }: ContextWith<'after' | 'clock' | 'failed' | 'random' | 'storage'>,
  { hosting, devices }: TokensDeps,
): Tokens {
  const inUse = new Map<string, { account: Did; revocation: AbortController; used: number }>()
  const open = ({ id, did, used, sealed }: Row): ApiToken => ({
    ...openCell<ApiToken>(keysOf(accountOf(did).id), `api_token/${did}/${id}`, sealed),
    lastUsed: inUse.get(id)?.used ?? used,
  })
  const list = async (account: Did): Promise<ApiToken[]> =>
    (await reader.all<Row>(`${select} WHERE a.did = ?`, [account])).map(open).sort((a, b) => b.created - a.created)

  function endStreams(id: string): void {
    inUse.get(id)?.revocation.abort(new VivimError('unauthenticated', 'The API token has expired or was revoked.'))
    inUse.delete(id)
  }
  function watchExpiry(id: string, expires: number): void {
    if (clock.now() >= expires) endStreams(id)
    else if (inUse.has(id)) after(MINUTE, () => watchExpiry(id, expires))
  }
  /** Ends the streams of an account's tokens without revoking them. */
  function interrupt(account: Did): void {
    for (const [id, use] of inUse) if (use.account === account) endStreams(id)
  }
  async function revoke(account: Did, id: string): Promise<void> {
    const [deleted] = await writer.execute([
      { sql: 'DELETE FROM api_token WHERE account = ? AND id = ?', parameters: [accountOf(account).id, id] },
    ])
    if (!deleted?.count) throw new VivimError('not-found', 'There is no such token.')
    endStreams(id)
  }

  async function insert(
    did: Did,
    capabilities: readonly Capability[],
    access: Access & Pick<ApiToken, 'expires'>,
    digest: Uint8Array,
  ): Promise<ApiToken> {
    if (access.scopes.some((scope) => !capabilities.includes(scope === 'add' ? 'write' : scope)))
      throw new VivimError('forbidden', 'A token cannot grant more than you have.')
    if ((await list(did)).length >= MAX_TOKENS)
      throw new VivimError('bad-request', `An account can have ${MAX_TOKENS} tokens. Revoke one first.`)
    const created: ApiToken = { ...access, id: toBase32(random(16)), created: clock.now(), lastUsed: null }
    const account = accountOf(did).id
    const sealed = sealCell(keysOf(account), `api_token/${did}/${created.id}`, created)
    await writer.execute([
      {
        sql: 'INSERT INTO api_token (account, id, hash, sealed) VALUES (?, ?, ?, ?)',
        parameters: [account, created.id, digest, sealed],
      },
    ])
    return created
  }

  hosting.onSignOut(interrupt)

  return {
    async verify(secret) {
      const row = await reader.get<Row>(`${select} WHERE t.hash = ?`, [hashOf(secret)])
      if (!row) throw new VivimError('unauthenticated', 'The API token is unknown or was revoked.')
      if (!(await hosting.isActive(row.did))) throw new VivimError('account-suspended')
      const token = open(row)
      const now = clock.now()
      if (token.expires !== null && now >= token.expires) throw new VivimError('unauthenticated', 'The API token has expired.')
      let use = inUse.get(token.id)
      if (!use) {
        use = { account: row.did, revocation: new AbortController(), used: 0 }
        inUse.set(token.id, use)
        if (token.expires !== null) watchExpiry(token.id, token.expires)
      }
      if (now - use.used >= MINUTE) {
        use.used = now
        writer
          .execute([
            {
              sql: 'UPDATE api_token SET used = ? WHERE account = ? AND id = ?',
              parameters: [now, accountOf(row.did).id, token.id],
            },
          ])
          .catch(failed('recording the use of a token'))
      }
      return { account: row.did, token, revoked: use.revocation.signal }
    },
    isValid: (id) => inUse.has(id),
    closeAccount: ({ did }) => interrupt(did),
    stop: () => inUse.clear(),
    handlers: {
      async 'sessions.end-all'(input, call) {
        for (const { id } of await list(call.account)) await revoke(call.account, id)
        return await devices.handlers['sessions.end-all'](input, call)
      },
      async 'tokens.create'(input, { account: did, capabilities }) {
        const addOnly = input.scopes.includes('add')
        const limits = input.tags.length + input.projects.length + (input.circles?.length ?? 0)
        if (addOnly && (input.scopes.length + limits > 1 || input.reads === 'sessions'))
          throw new VivimError('bad-request', 'The “add” scope cannot be combined with other scopes or limits.')
        if (input.expires !== null && input.expires <= clock.now())
          throw new VivimError('bad-request', 'expires: must be in the future.')
        const scopes = addOnly ? input.scopes : [...new Set(['read' as const, ...input.scopes])]
        const secret = TOKEN_PREFIX + toBase32(random(32))
        return { ...(await insert(did, capabilities, { ...input, scopes }, hashOf(secret))), token: secret }
      },
      async 'tokens.pair'({ name, key }, { account, capabilities }) {
        const digest = Buffer.from(key, 'hex')
        if (await reader.get(`${select} WHERE t.hash = ?`, [digest])) throw new VivimError('already-there')
        const { id } = await insert(
          account,
          capabilities,
          { name, scopes: ['add'], tags: [], projects: [], expires: null },
          digest,
        )
        return { id }
      },
      'tokens.list': async (_, { account }) => ({ items: await list(account), next: null }),
      async 'tokens.revoke'({ token }, { account }) {
        await revoke(account, token)
        return {}
      },
    },
  }
}
