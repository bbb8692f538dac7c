/** Lets the HTTP server accept API tokens wherever it accepts session tokens. */

import { TOKEN_PREFIX, type Tokens } from '../account/tokens/tokens.ts'
import { type ApiToken, isLimited, readsSecretLinks, tokenScopes } from '../contract/api/tokens.ts'
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import { API_TOKEN_SESSION, type SessionId } from '../contract/method.ts'
import type { TokenCheck, VerifiedSession } from '../http/callers.ts'

/** The session under which a token calls. */
export const sessionOf = (account: Did, token: ApiToken): Omit<VerifiedSession, 'ended'> => ({
  account,
  session: (API_TOKEN_SESSION + token.id) as SessionId,
  capabilities: tokenScopes.filter((scope) => token.scopes.includes(scope)),
  permissions: [
    ...token.scopes.filter((scope) => scope === 'messages' || scope === 'upload'),
    ...(readsSecretLinks(token) ? (['secret-links'] as const) : []),
  ],
})

export function bearerTokens(sessions: TokenCheck, tokens: Tokens): TokenCheck {
  async function verifyApiToken(secret: string): Promise<VerifiedSession> {
    const { account, token, revoked } = await tokens.verify(secret)
    if (isLimited(token))
      throw new VivimError('forbidden', 'A token that is limited to sessions, tags, projects or circles works only with MCP.')
    return { ...sessionOf(account, token), ended: revoked }
  }
  return {
    verify: (secret) => (secret.startsWith(TOKEN_PREFIX) ? verifyApiToken(secret) : sessions.verify(secret)),
    lasts: (session) =>
      session.startsWith(API_TOKEN_SESSION) ? tokens.isValid(session.slice(API_TOKEN_SESSION.length)) : sessions.lasts(session),
  }
}
