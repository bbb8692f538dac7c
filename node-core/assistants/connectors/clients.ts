/**
 * Finds out an app's name and redirects. Its id is either the URL of its document, or what it registered, encoded. A registration
 * is stored nowhere, so strangers can fill nothing. It needs no signature, because anyone may register anything.
 */
import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import { HOUR } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Clock } from '../../ports/clock.ts'
import { type HttpClient, isLoopbackHost } from '../../ports/web.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { OAuthError } from './errors.ts'

export interface Client {
  readonly id: string
  /** Empty if it gave none. */
  readonly name: string
  readonly redirects: readonly string[]
}

export const MAX_CLIENT_ID = 1500
const MAX_NAME = 60
const MAX_DOCUMENT_BYTES = 16 << 10
const DOCUMENT_MS = 5000
const KEPT_DOCUMENTS = 100
const REGISTERED = 'vivim-client-'

/** Their documents answer 403 to some data centres, where a node would never get a first copy. */
const KNOWN_CLIENTS: readonly Client[] = [
  {
    id: 'https://claude.ai/oauth/mcp-oauth-client-metadata',
    name: 'Claude',
    redirects: ['https://claude.ai/api/mcp/auth_callback'],
  },
  {
    id: 'https://chatgpt.com/oauth/client.json',
    name: 'ChatGPT',
    redirects: ['https://chatgpt.com/connector_platform_oauth_redirect'],
  },
]

const metadata = z.object({
  client_id: z.string().optional(),
  client_name: z.string().nullish(),
  redirect_uris: z.array(z.string().max(500)).min(1).max(20),
  token_endpoint_auth_method: z.string().nullish(),
  token_endpoint_auth_methods_supported: z.array(z.string()).nullish(),
})

/** One line, without the characters that hide or reorder text. */
const plainName = (name: string): string =>
  [
    ...name
      .toWellFormed()
      .replace(/\p{Cf}/gu, '')
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .trim(),
  ]
    .slice(0, MAX_NAME)
    .join('')

function isSafeRedirect(text: string): boolean {
  const url = URL.parse(text)
  if (!url || text.includes('#') || url.username || url.password) return false
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLoopbackHost(url.hostname))
}

/** A program on the user's device listens on any free port (RFC 8252). Other redirects must match exactly. */
export function allowsRedirect({ redirects }: Client, redirect: string): boolean {
  const withoutPort = (text: string): string => text.replace(/^(http:\/\/(?:[\w.]+|\[::1\])):\d+(?=[/?]|$)/, '$1')
  return isSafeRedirect(redirect) && redirects.some((one) => withoutPort(one) === withoutPort(redirect))
}

function jsonOf(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(bytes).toString())
  } catch {
    return undefined
  }
}

/** Errors: `invalid_client_metadata`, `invalid_redirect_uri`. */
export function register(body: unknown): Client {
  const { data } = metadata.safeParse(body)
  if (!data) throw new OAuthError('invalid_client_metadata', 'Send JSON with one to twenty redirect_uris.')
  const [name, redirects] = [plainName(data.client_name ?? ''), data.redirect_uris.filter(isSafeRedirect)]
  if (redirects.length === 0) throw new OAuthError('invalid_redirect_uri', 'A redirect must use HTTPS, or HTTP on loopback.')
  const id = REGISTERED + Buffer.from(JSON.stringify({ client_name: name, redirect_uris: redirects })).toString('base64url')
  if (id.length > MAX_CLIENT_ID) throw new OAuthError('invalid_client_metadata', 'The redirects are too long.')
  return { id, name, redirects }
}

function clientIn(document: unknown, id: string): Client {
  const { data } = metadata.safeParse(document)
  if (data?.client_id !== id) throw new OAuthError('invalid_client', 'The app’s document is not valid, or has another client_id.')
  // ChatGPT prefers another method, but lists this one too.
  const methods = [data.token_endpoint_auth_method ?? 'none', ...(data.token_endpoint_auth_methods_supported ?? [])]
  if (!methods.includes('none')) throw new OAuthError('invalid_client', 'The app must support the authentication method “none”.')
  return { id, name: plainName(data.client_name ?? ''), redirects: data.redirect_uris }
}

/** Returns a function that finds a client by its id. Error: `invalid_client`. */
export function createClients(
  clock: Pick<Clock, 'now'>,
  createClient: () => HttpClient & { close(): void },
): (id: string) => Promise<Client> {
  const documents = new LRUCache<string, { client: Client; fetched: number }>(entryLimit(KEPT_DOCUMENTS))

  /** Undefined if the server does not answer with the document now. */
  async function download(url: string): Promise<Uint8Array | undefined> {
    const web = createClient()
    try {
      const options = { headers: { accept: 'application/json' }, limit: MAX_DOCUMENT_BYTES, timeout: DOCUMENT_MS }
      const response = await web.request(url, options)
      // Otherwise an open redirect on a trusted host would lend its name to a stranger's document.
      return response.status === 200 && response.url === url ? response.body : undefined
    } catch (error) {
      // One answer for every cause, so that a stranger learns nothing about the node's network.
      if (isVivimError(error)) return undefined
      throw error
    } finally {
      web.close()
    }
  }

  return async (id) => {
    if (id.startsWith(REGISTERED)) return { ...register(jsonOf(Buffer.from(id.slice(REGISTERED.length), 'base64url'))), id }
    const url = URL.parse(id)
    if (url?.protocol !== 'https:' || url.href !== id || url.pathname === '/')
      throw new OAuthError('invalid_client', 'client_id must be a registered id, or the HTTPS URL of the app’s document.')
    const kept = documents.get(id)
    if (kept && Math.abs(clock.now() - kept.fetched) < HOUR) return kept.client
    const bytes = await download(id)
    // The last good copy covers a provider's outage.
    const fallback = kept?.client ?? KNOWN_CLIENTS.find((known) => known.id === id)
    if (!bytes && fallback) return fallback
    if (!bytes) throw new OAuthError('invalid_client', 'The app’s document could not be fetched.')
    documents.delete(id)
    const client = clientIn(jsonOf(bytes), id)
    documents.set(id, { client, fetched: clock.now() })
    return client
  }
}
