/** The endpoints of MCP's authorization: OAuth 2.1 for public clients, with PKCE and a bound resource. */

import { hash } from 'node:crypto'
import { isIP } from 'node:net'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { IssuedTokens, Tokens } from '../../account/tokens/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { type HttpClient, isLoopbackHost } from '../../ports/web.ts'
import { isSameSecret } from '../../util/bytes.ts'
import { clientKey } from '../../util/client-key.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { OnAccess } from '../host.ts'
import { allowsRedirect, createClients, MAX_CLIENT_ID, register } from './clients.ts'
import { OAuthError } from './errors.ts'
import { pageFor, pageHeaders } from './page.ts'
import { oauthPaths, SCOPE } from './paths.ts'
import { type Answered, type Authorization, createRequests, type Requests } from './requests.ts'

interface ServerDeps {
  tokens: Pick<Tokens, 'grants' | 'revoke'>
  onAccess: OnAccess
  createClient(): HttpClient & { close(): void }
}
interface Exchange {
  readonly request: FastifyRequest
  readonly reply: FastifyReply
  /** The origin that the request was sent to. */
  readonly issuer: string
  readonly resource: string
}
export interface AuthorizationServer {
  readonly requests: Requests
  handle(name: keyof typeof oauthPaths, exchange: Exchange): Promise<unknown>
}

const GRANT_TYPES = ['authorization_code', 'refresh_token']
/** Registrations and new requests from one network address. */
export const ATTEMPTS_PER_MINUTE = 30
const MAX_FIELD = 2000

function optional(form: URLSearchParams, name: string, limit = MAX_FIELD): string | undefined {
  const [value, second] = form.getAll(name)
  if (second !== undefined || (value ?? '').length > limit)
    throw new OAuthError('invalid_request', `${name} is repeated or too long.`)
  return value || undefined
}
function required(form: URLSearchParams, name: string, limit?: number): string {
  const value = optional(form, name, limit)
  if (value === undefined) throw new OAuthError('invalid_request', `${name} is missing.`)
  return value
}
function formOf({ body }: FastifyRequest): URLSearchParams {
  if (body instanceof URLSearchParams) return body
  throw new OAuthError('invalid_request', 'Send a form (application/x-www-form-urlencoded).')
}
/** Clients from before RFC 8707 name no resource. Their tokens are bound all the same. */
function checkResource(form: URLSearchParams, resource: string): void {
  if (form.getAll('resource').some((one) => URL.parse(one)?.href.replace(/\/$/, '') !== resource))
    throw new OAuthError('invalid_target', `The only resource is ${resource}`)
}

/** Where the browser goes once the owner has answered. Nothing else leads there, so this is no open redirect. */
function redirectOf({ authorization: { redirect, state }, approval }: Answered, issuer: string): string {
  const url = new URL(redirect)
  const fields = { ...(approval ? { code: approval.code } : { error: 'access_denied' }), ...(state && { state }), iss: issuer }
  for (const [name, value] of Object.entries(fields)) url.searchParams.set(name, value)
  return url.href
}

export function createAuthorizationServer(
  context: ContextWith<'clock' | 'random'>,
  { tokens, createClient, onAccess }: ServerDeps,
): AuthorizationServer {
  const requests = createRequests(context)
  const clientOf = createClients(context.clock, createClient)
  const allow = createRateLimiter(context.clock, ATTEMPTS_PER_MINUTE, MINUTE)

  /** Some tunnels hide their visitors' addresses. A stranger could use up a shared count, so only the node's own limit applies there. */
  function countAttempt({ request: { ip }, reply }: Exchange, kind: 'register' | 'request'): void {
    if (!isIP(ip) || allow(clientKey(ip), kind)) return
    reply.header('retry-after', Math.ceil(allow.remainingMs(clientKey(ip)) / 1000))
    throw new VivimError('too-many-requests')
  }

  async function authorizationIn(query: URLSearchParams, resource: string): Promise<Authorization> {
    if (required(query, 'response_type') !== 'code')
      throw new OAuthError('unsupported_response_type', 'Only “code” is supported.')
    const challenge = required(query, 'code_challenge')
    if (optional(query, 'code_challenge_method') !== 'S256' || !/^[\w-]{43}$/.test(challenge))
      throw new OAuthError('invalid_request', 'PKCE with S256 is required.')
    checkResource(query, resource)
    const [redirect, state] = [required(query, 'redirect_uri'), optional(query, 'state')]
    const client = await clientOf(required(query, 'client_id', MAX_CLIENT_ID))
    if (!allowsRedirect(client, redirect)) throw new OAuthError('invalid_request', 'redirect_uri is not one of the app’s.')
    const { hostname: host } = new URL(redirect)
    if (host.length > 120) throw new OAuthError('invalid_request', 'The redirect’s host is too long to show.')
    const shown = { name: client.name || host, host, local: isLoopbackHost(host) }
    return { ...shown, client: client.id, redirect, challenge, resource, state }
  }

  /** The page's own secret is part of the key. So whoever wrote the page's URL cannot collect the code that the user approves. */
  async function progress(exchange: Exchange): Promise<object> {
    const { request, issuer, resource } = exchange
    const form = formOf(request)
    const [secret, query] = [required(form, 'secret'), required(form, 'query', 4 * MAX_FIELD)]
    const key = hash('sha256', JSON.stringify([issuer, secret, query]))
    if (!requests.get(key) && requests.isOpen()) {
      countAttempt(exchange, 'request')
      requests.add(key, await authorizationIn(new URLSearchParams(query), resource), clientKey(request.ip))
    }
    const found = requests.get(key)
    if (!found) return { state: 'closed' }
    const { name, host } = found.authorization
    if ('number' in found) return { state: 'waiting', name, host, number: found.number.replace(/\d{4}/, '$& ') }
    return found.issued ? { state: 'done' } : { state: 'answered', redirect: redirectOf(found, issuer) }
  }

  async function redeem(form: URLSearchParams, client: string, resource: string): Promise<IssuedTokens> {
    const [found, verifier] = [requests.withCode(required(form, 'code')), required(form, 'code_verifier')]
    const { authorization: asked, approval } = found ?? {}
    // A wrong attempt leaves the code valid, so that someone who only saw it cannot spoil it.
    const isBound =
      asked?.client === client &&
      asked.resource === resource &&
      (optional(form, 'redirect_uri') ?? asked.redirect) === asked.redirect &&
      /^[\w.~-]{43,128}$/.test(verifier) &&
      isSameSecret(hash('sha256', verifier, 'base64url'), asked.challenge)
    if (!found || !approval || !isBound)
      throw new OAuthError('invalid_grant', 'The code is unknown or expired, or its client, redirect or verifier differs.')
    if (found.issued) {
      const first = await found.issued
      await tokens.revoke(first.account, first.grant)
      throw new OAuthError('invalid_grant', 'The code was used before, so the access has ended.')
    }
    const { account, access, device, code } = approval
    const name = asked.name === asked.host ? asked.host : `${asked.name} (${asked.host})`
    found.issued = tokens.grants.create(account, { ...access, name }, { client, resource, ...(device && { device }) })
    const issued = await found.issued
    await onAccess(account, access)
    if (requests.withCode(code)) return issued
    await tokens.revoke(account, issued.grant)
    throw new OAuthError('invalid_grant', 'The approval was withdrawn.')
  }

  async function token({ request, resource }: Exchange): Promise<object> {
    const form = formOf(request)
    const type = required(form, 'grant_type')
    if (!GRANT_TYPES.includes(type)) throw new OAuthError('unsupported_grant_type', `Supported: ${GRANT_TYPES.join(', ')}.`)
    checkResource(form, resource)
    const client = required(form, 'client_id')
    const issuing =
      type === 'refresh_token'
        ? tokens.grants.refresh(required(form, 'refresh_token'), { client, resource })
        : redeem(form, client, resource)
    const { access, refresh, lifetimeMs } = await issuing.catch((error: unknown) => {
      const isRefusal = isVivimError(error) && error.status < 500
      throw isRefusal ? new OAuthError('invalid_grant', error.detail ?? error.code) : error
    })
    return { access_token: access, token_type: 'Bearer', expires_in: lifetimeMs / 1000, refresh_token: refresh }
  }

  const describeResource = ({ issuer, resource }: Exchange): object => ({
    resource,
    resource_name: 'VIVIM',
    authorization_servers: [issuer],
    scopes_supported: [SCOPE],
    bearer_methods_supported: ['header'],
  })
  const endpoints: Record<keyof typeof oauthPaths, (exchange: Exchange) => unknown> = {
    resource: describeResource,
    mcpResource: describeResource,
    server: ({ issuer }) => ({
      issuer,
      authorization_endpoint: issuer + oauthPaths.authorize.url,
      token_endpoint: issuer + oauthPaths.token.url,
      registration_endpoint: issuer + oauthPaths.register.url,
      revocation_endpoint: issuer + oauthPaths.revoke.url,
      scopes_supported: [SCOPE, 'offline_access'],
      response_types_supported: ['code'],
      response_modes_supported: ['query'],
      grant_types_supported: GRANT_TYPES,
      code_challenge_methods_supported: ['S256'],
      token_endpoint_auth_methods_supported: ['none'],
      revocation_endpoint_auth_methods_supported: ['none'],
      client_id_metadata_document_supported: true,
      authorization_response_iss_parameter_supported: true,
    }),
    register(exchange) {
      countAttempt(exchange, 'register')
      const { id, name, redirects } = register(exchange.request.body)
      exchange.reply.code(201)
      return {
        client_id: id,
        ...(name && { client_name: name }),
        redirect_uris: redirects,
        grant_types: GRANT_TYPES,
        response_types: ['code'],
        token_endpoint_auth_method: 'none',
      }
    },
    authorize({ request, reply }) {
      reply.headers(pageHeaders)
      return pageFor(request.headers['accept-language'])
    },
    progress,
    token,
    async revoke({ request }) {
      await tokens.grants.end(required(formOf(request), 'token'))
      return {}
    },
  }

  return {
    requests,
    async handle(name, exchange) {
      try {
        return await endpoints[name](exchange)
      } catch (error) {
        if (!(error instanceof OAuthError)) throw error
        exchange.reply.code(400)
        return { error: error.code, error_description: error.message }
      }
    },
  }
}
