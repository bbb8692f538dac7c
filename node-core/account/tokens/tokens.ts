/** API tokens and OAuth grants. They belong to one node: they are neither synced nor restored from backups. */

import { hash } from 'node:crypto'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { auth } from '../../contract/api/auth.ts'
import type { extensionPairing } from '../../contract/api/library/capture.ts'
import { type Access, type ApiToken, isLimited, readsNothing, type tokens } from '../../contract/api/tokens.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Capability, Handlers } from '../../contract/method.ts'
import { readGrantSecret } from './grant-secrets.ts'
import { createGrants, type Grants, unknownToken } from './grants.ts'
import { createTokenStore, type StoredToken } from './store.ts'

/** Signing out everywhere revokes the tokens too, so this feature wraps that method. */
type EndAll = Pick<typeof auth, 'sessions.end-all'>

export interface Tokens extends Feature<typeof tokens & typeof extensionPairing & EndAll> {
  /**
   * A grant's access token is valid only if `resource` is the one that it was issued for. `revoked` aborts on revocation.
   * Errors: `unauthenticated`, with the reason; `account-suspended`.
   */
  verify(secret: string, resource?: string): Promise<{ account: Did; token: ApiToken; revoked: AbortSignal }>
  /** Whether a token that was verified is still valid. */
  isValid(id: string): boolean
  /** Newest first. */
  list(account: Did): Promise<ApiToken[]>
  /** Returns whether there was such a token. */
  revoke(account: Did, id: string): Promise<boolean>
  readonly grants: Grants
}

interface TokensDeps {
  /** Whether anything in the account's library has this tag. */
  hasTag(account: Did, tag: string): Promise<boolean>
  hosting: { isActive(account: Did): Promise<boolean>; onSignOut(listener: (account: Did) => void): void }
  devices: { handlers: Handlers<EndAll>; authorization: { capabilitiesOf(account: Did, device: Did): unknown } }
}

export const TOKEN_PREFIX = 'vivim_'
const MAX_TOKENS = 100
const hashOf = (secret: string): Uint8Array => hash('sha256', secret, 'buffer')

/** The capability that a token's creator needs for each scope. */
const capabilityFor: Record<Access['scopes'][number], Capability> = {
  read: 'read',
  write: 'write',
  share: 'share',
  messages: 'read',
  add: 'write',
  upload: 'write',
}

export function createTokens(
  context: ContextWith<'after' | 'clock' | 'failed' | 'random' | 'storage'>,
  { hosting, devices, hasTag }: TokensDeps,
): Tokens {
  const { clock, random, after, failed } = context
  const store = createTokenStore(context)
  const inUse = new Map<string, { account: Did; revocation: AbortController; used: number }>()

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
  async function revoke(account: Did, id: string): Promise<boolean> {
    const existed = await store.delete(account, id)
    if (existed) endStreams(id)
    return existed
  }

  /** A grant must not outlive the paired device that approved it. */
  const isOrphan = ({ account, token: { connector } }: StoredToken): boolean =>
    connector?.device !== undefined && !devices.authorization.capabilitiesOf(account, connector.device)

  async function find(digest: Uint8Array): Promise<StoredToken | undefined> {
    const row = await store.find(digest)
    if (row && !(await hosting.isActive(row.account))) throw new VivimError('account-suspended')
    const found = row?.open()
    if (!found || !isOrphan(found)) return found
    await revoke(found.account, found.token.id)
    return undefined
  }
  async function list(account: Did): Promise<ApiToken[]> {
    const listed: ApiToken[] = []
    for (const stored of await store.all(account)) {
      const { token } = stored
      if (isOrphan(stored)) await revoke(account, token.id)
      else listed.push({ ...token, lastUsed: inUse.get(token.id)?.used ?? token.lastUsed })
    }
    return listed.sort((a, b) => b.created - a.created)
  }
  async function insert(stored: StoredToken, digest: Uint8Array): Promise<void> {
    if ((await list(stored.account)).length >= MAX_TOKENS)
      throw new VivimError('bad-request', `An account can have ${MAX_TOKENS} tokens. Revoke one first.`)
    await store.insert(stored, digest)
  }
  async function create(
    account: Did,
    capabilities: readonly Capability[],
    access: Access & Pick<ApiToken, 'expires'>,
    digest: Uint8Array,
  ): Promise<ApiToken> {
    if (access.scopes.some((scope) => !capabilities.includes(capabilityFor[scope])))
      throw new VivimError('forbidden', 'A token cannot grant more than you have.')
    const token: ApiToken = { ...access, id: toBase32(random(16)), created: clock.now(), lastUsed: null }
    await insert({ account, token }, digest)
    return token
  }

  async function withUnknownTags(account: Did, token: ApiToken): Promise<ApiToken> {
    const unknownTags: string[] = []
    for (const tag of token.tags) if (!(await hasTag(account, tag))) unknownTags.push(tag)
    return unknownTags.length > 0 ? { ...token, unknownTags } : token
  }

  const { grants, verifyAccess } = createGrants(context, { store, find, insert, revoke })
  hosting.onSignOut(interrupt)

  return {
    list,
    revoke,
    grants,
    async verify(secret, resource) {
      const claims = readGrantSecret(secret)
      const found = await (claims ? verifyAccess(secret, claims, resource) : find(hashOf(secret)))
      if (!found) throw unknownToken()
      const { account, token } = found
      const now = clock.now()
      if (token.expires !== null && now >= token.expires) throw new VivimError('unauthenticated', 'The API token has expired.')
      let use = inUse.get(token.id)
      if (!use) {
        use = { account, revocation: new AbortController(), used: 0 }
        inUse.set(token.id, use)
        if (token.expires !== null) watchExpiry(token.id, token.expires)
      }
      if (now - use.used >= MINUTE) {
        use.used = now
        store.markUsed(account, token.id, now).catch(failed('recording the use of a token'))
      }
      return { account, token, revoked: use.revocation.signal }
    },
    isValid: (id) => inUse.has(id),
    prepareAccount: store.forget,
    closeAccount({ did }) {
      store.forget()
      interrupt(did)
    },
    stop: () => inUse.clear(),
    handlers: {
      async 'sessions.end-all'(input, call) {
        for (const { id } of await list(call.account)) await revoke(call.account, id)
        return await devices.handlers['sessions.end-all'](input, call)
      },
      async 'tokens.create'(input, { account: did, capabilities }) {
        const addOnly = readsNothing(input)
        if (addOnly && (input.scopes.length > 1 || isLimited(input)))
          throw new VivimError('bad-request', 'The scopes “add” and “upload” cannot be combined with other scopes or limits.')
        if (input.scopes.includes('messages') && isLimited(input))
          throw new VivimError('bad-request', 'A token with limits works only with MCP, which reads no messages.')
        if (input.expires !== null && input.expires <= clock.now())
          throw new VivimError('bad-request', 'expires: must be in the future.')
        const scopes = addOnly ? input.scopes : [...new Set(['read' as const, ...input.scopes])]
        const secret = TOKEN_PREFIX + toBase32(random(32))
        const created = await create(did, capabilities, { ...input, scopes }, hashOf(secret))
        return { ...(await withUnknownTags(did, created)), token: secret }
      },
      async 'tokens.pair'({ name, key }, { account, capabilities }) {
        const digest = Buffer.from(key, 'hex')
        if (await store.find(digest)) throw new VivimError('already-there')
        const { id } = await create(
          account,
          capabilities,
          { name, scopes: ['add'], tags: [], projects: [], expires: null },
          digest,
        )
        return { id }
      },
      'tokens.list': async (_, { account }) => ({
        items: await Array.fromAsync(await list(account), (token) => withUnknownTags(account, token)),
        next: null,
      }),
      async 'tokens.revoke'({ token }, { account }) {
        if (!(await revoke(account, token))) throw new VivimError('not-found', 'There is no such token.')
        return {}
      },
    },
  }
}
