/** Lets the HTTP server accept API tokens wherever it accepts session tokens. */

import { TOKEN_PREFIX, type Tokens } from '../account/tokens/tokens.ts'
import { VivimError } from '../contract/errors.ts'
import { API_TOKEN_SESSION, type SessionId } from '../contract/method.ts'
import type { TokenCheck, VerifiedSession } from '../http/callers.ts'

export function bearerTokens(sessions: TokenCheck, tokens: Tokens): TokenCheck {
  async function verifyApiToken(secret: string): Promise<VerifiedSession> {
    const { account, token, revoked } = await tokens.verify(secret)
    if (token.reads === 'sessions' || token.tags.length + token.projects.length + (token.circles?.length ?? 0) > 0)
      throw new VivimError('forbidden', 'A token that is limited to sessions, tags, projects or circles works only with MCP.')
    const capabilities = token.scopes.filter((scope) => scope !== 'add')
    return { account, session: (API_TOKEN_SESSION + token.id) as SessionId, capabilities, ended: revoked }
  }
  return {
    verify: (secret) => (secret.startsWith(TOKEN_PREFIX) ? verifyApiToken(secret) : sessions.verify(secret)),
    lasts: (session) =>
      session.startsWith(API_TOKEN_SESSION) ? tokens.isValid(session.slice(API_TOKEN_SESSION.length)) : sessions.lasts(session),
  }
}
