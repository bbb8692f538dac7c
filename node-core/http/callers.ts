/** Authenticates a request before its body is read. */
import type { FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import type { Capability, Permission, SessionId } from '../contract/method.ts'

/** The session operations that the HTTP server needs. */
export interface TokenCheck {
  /** Throws `unauthenticated` or `session-expired`. A promise only for tokens not seen before. */
  verify(token: string): VerifiedSession | Promise<VerifiedSession>
  /** Whether a session is still active. */
  lasts(session: SessionId): boolean
}
export interface VerifiedSession {
  readonly account: Did
  readonly session: SessionId
  readonly device?: Did
  readonly capabilities: readonly Capability[]
  /** Of an API token. */
  readonly permissions?: readonly Permission[]
  readonly ended: AbortSignal
}

/** A local caller's account: the `vivim-account` header, or the only account. */
function localAccount(request: FastifyRequest, accounts: readonly Did[]): Did | undefined {
  const asked = request.headers['vivim-account']
  if (asked === undefined) {
    if (accounts.length > 1)
      throw new VivimError(
        'bad-request',
        'There are several accounts here: name one (“--account DID”, or the header “vivim-account”).',
      )
    return accounts[0]
  }
  const account = accounts.find((one) => one === asked)
  if (!account) throw new VivimError('not-found', 'This node hosts no such account.')
  return account
}

/**
 * Sets the request's caller. A bearer token takes precedence even on the local socket, limiting the caller to that session's
 * capabilities.
 */
export function identify(
  request: FastifyRequest,
  local: boolean,
  nodeScope: boolean,
  sessions: TokenCheck,
  accounts: () => readonly Did[],
  direct = false,
  defaultAccount?: () => Promise<Did | undefined>,
): void | Promise<void> {
  const { authorization } = request.headers
  if (authorization === undefined) {
    if (!local) return
    if (defaultAccount && !nodeScope && request.headers['vivim-account'] === undefined && accounts().length > 1)
      return defaultAccount().then((account) => {
        if (account) request.headers['vivim-account'] = account
        return identify(request, local, nodeScope, sessions, accounts)
      })
    const account = nodeScope ? undefined : localAccount(request, accounts())
    request.caller = account ? { kind: 'local', account } : { kind: 'local' }
    return
  }
  const token = /^Bearer ([\w.-]+)$/i.exec(authorization)?.[1]
  if (!token) throw new VivimError('unauthenticated')
  const session = sessions.verify(token)
  return session instanceof Promise
    ? session.then((proven) => setSessionCaller(request, proven, direct))
    : setSessionCaller(request, session, direct)
}

function setSessionCaller(
  request: FastifyRequest,
  { account, session, device, capabilities, permissions, ended }: VerifiedSession,
  direct: boolean,
): void {
  request.caller = { kind: 'session', account, session, ...(device ? { device } : {}), capabilities, permissions, direct }
  request.sessionEnded = ended
}
