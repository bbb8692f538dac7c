/** Issues and rotates the tokens of OAuth grants. */

import type { ContextWith } from '../../base/feature.ts'
import type { Access, ApiToken } from '../../contract/api/tokens.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { type GrantSecret, grantDigest, isSignedWith, readGrantSecret, writeGrantSecret } from './grant-secrets.ts'
import type { GrantState, StoredToken, TokenStore } from './store.ts'

const ACCESS_MS = 15 * MINUTE
const REFRESH_MS = 90 * DAY

type Connector = NonNullable<ApiToken['connector']>
export interface IssuedTokens {
  readonly account: Did
  readonly grant: string
  readonly access: string
  readonly refresh: string
  readonly lifetimeMs: number
}
export interface Grants {
  /** Error: `bad-request` if the account has too many tokens. */
  create(account: Did, access: Access, connector: Connector): Promise<IssuedTokens>
  /** A refresh token works until a successor is used. Using it after that ends its grant. Error: `unauthenticated`. */
  refresh(secret: string, asker: Pick<Connector, 'client' | 'resource'>): Promise<IssuedTokens>
  /** Ends the grant of an access or refresh token, if it is one. */
  end(secret: string): Promise<void>
}
interface GrantDeps {
  store: TokenStore
  /** Undefined for a token that is unknown or revoked. Error: `account-suspended`. */
  find(digest: Uint8Array): Promise<StoredToken | undefined>
  insert(stored: StoredToken, digest: Uint8Array): Promise<void>
  revoke(account: Did, id: string): Promise<boolean>
}

export const unknownToken = (): VivimError => new VivimError('unauthenticated', 'The API token is unknown or was revoked.')

export function createGrants({ clock, random }: ContextWith<'clock' | 'random'>, { store, find, insert, revoke }: GrantDeps) {
  const exclusive = createLocks()

  async function authentic(secret: string, claims: GrantSecret): Promise<(StoredToken & { grant: GrantState }) | undefined> {
    const found = await find(grantDigest(claims.grant))
    return found?.grant && isSignedWith(secret, claims, found.grant.key) ? { ...found, grant: found.grant } : undefined
  }

  function issue(account: Did, grant: string, { key, refreshed: parent }: GrantState): IssuedTokens {
    const now = clock.now()
    return {
      account,
      grant,
      access: writeGrantSecret({ kind: 'access', grant, expires: now + ACCESS_MS, nonce: '', parent: '' }, key),
      refresh: writeGrantSecret({ kind: 'refresh', grant, expires: now + REFRESH_MS, nonce: toBase32(random(10)), parent }, key),
      lifetimeMs: ACCESS_MS,
    }
  }

  const grants: Grants = {
    async create(account, access, connector) {
      const id = toBase32(random(16))
      const grant = { key: random(32), refreshed: '' }
      const token = { ...access, connector, id, created: clock.now(), expires: null, lastUsed: null }
      await insert({ account, token, grant }, grantDigest(id))
      return issue(account, id, grant)
    },
    async refresh(secret, { client, resource }) {
      const claims = readGrantSecret(secret)
      if (claims?.kind !== 'refresh') throw unknownToken()
      return await exclusive(claims.grant, async () => {
        const found = await authentic(secret, claims)
        if (!found) throw unknownToken()
        const { account, token, grant } = found
        if (token.connector?.client !== client || token.connector.resource !== resource)
          throw new VivimError('unauthenticated', 'The refresh token is for another client or resource.')
        if (claims.nonce !== grant.refreshed && claims.parent !== grant.refreshed) {
          await revoke(account, token.id)
          throw new VivimError('unauthenticated', 'The refresh token was used after its successor, so the access has ended.')
        }
        if (clock.now() >= claims.expires) throw new VivimError('unauthenticated', 'The refresh token has expired.')
        const next = { ...grant, refreshed: claims.nonce }
        if (!(await store.update({ ...found, grant: next }))) throw unknownToken()
        return issue(account, token.id, next)
      })
    },
    async end(secret) {
      const claims = readGrantSecret(secret)
      const found = claims && (await authentic(secret, claims))
      if (found) await revoke(found.account, found.token.id)
    },
  }

  /** Error: `unauthenticated`. */
  async function verifyAccess(secret: string, claims: GrantSecret, resource: string | undefined): Promise<StoredToken> {
    const found = claims.kind === 'access' && (await authentic(secret, claims))
    if (!found) throw unknownToken()
    if (!resource || found.token.connector?.resource !== resource)
      throw new VivimError('unauthenticated', 'This token works only at the MCP address for which it was issued.')
    if (clock.now() >= claims.expires) throw new VivimError('unauthenticated', 'The access token has expired.')
    return found
  }

  return { grants, verifyAccess }
}
