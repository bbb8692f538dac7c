/**
 * HTTP between the processes of a cluster. Connections use TLS with a key derived from the master key, so only a member can
 * connect, and a member is trusted to describe the client of a request that it proxies.
 */
import { once } from 'node:events'
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import { Agent, createServer, request as send } from 'node:https'
import type { AddressInfo } from 'node:net'
import { type Duplex, pipeline } from 'node:stream'
import { json } from 'node:stream/consumers'
import { type ConnectionOptions, connect } from 'node:tls'
import { errorOf, type Problem, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { HttpRequest, HttpResponse } from '../../ports/web.ts'
import { closeAfterBody } from '../listeners/closing.ts'
import { listening } from '../listeners/listener.ts'
import type { Logger } from '../problems.ts'

/** A request's client, as the first process saw it. */
export interface Hop {
  readonly remoteAddress: string | undefined
  readonly localAddress: string | undefined
  readonly encrypted: boolean
  /** The client used the local socket. */
  readonly local: boolean
  /** The client is an account of this cluster. */
  readonly internal: boolean
  /** The request was routed by its content, which overrides its token. */
  readonly byContent: boolean
  readonly hops: number
}
export interface LinkHandlers {
  request(request: IncomingMessage, response: ServerResponse, hop: Hop): void
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, hop: Hop): void
  task(request: IncomingMessage, response: ServerResponse): void
}
export type Link = ReturnType<typeof createLink>

const HEADER = 'vivim-forwarding'
const TIMEOUT_MS = 30_000
const MAX_HEADERS = 200
/** Node supports external pre-shared keys reliably only up to TLS 1.2. The suite has forward secrecy. */
const suite = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2' } as const
const PROBE_TIMEOUT_MS = 5000
const internalHop: Hop = {
  remoteAddress: '0.0.0.0',
  localAddress: undefined,
  encrypted: false,
  local: false,
  internal: true,
  byContent: false,
  hops: 0,
}
const perConnection = ['connection', 'keep-alive', 'expect', 'upgrade']

/**
 * Some versions of Node parse every header but report only the first thousand. A client could then hide a body's length, an
 * upgrade or the link's own header, and have the holder read the client's bytes as a member's request.
 */
function assertFewHeaders({ rawHeaders }: IncomingMessage): void {
  if (rawHeaders.length > 2 * MAX_HEADERS) throw new VivimError('bad-request', 'The request has too many headers.')
}

const holderAway = (cause: unknown): VivimError =>
  new VivimError('unavailable', 'The process that serves this account does not answer.', { cause })

function hostAndPort(address: string): { host: string; port: number } {
  const at = address.lastIndexOf(':')
  return { host: address.slice(0, at).replaceAll(/[[\]]/g, ''), port: Number(address.slice(at + 1)) }
}
const without = (headers: IncomingHttpHeaders, names: readonly string[]): IncomingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)))

export function createLink(key: Buffer, logger: Logger) {
  const client: ConnectionOptions = {
    ...suite,
    pskCallback: () => ({ psk: key, identity: 'vivim' }),
    // The key authenticates the server, which has no certificate.
    checkServerIdentity: () => undefined,
  }
  const agent = new Agent({ ...client, keepAlive: true, timeout: 20_000, maxCachedSessions: 0, servername: '' })
  const server = createServer({
    ...suite,
    pskCallback: () => key,
    requestTimeout: 0,
    keepAliveTimeout: 60_000,
    maxHeaderSize: 32_768,
  })
  /** Everything in progress towards other processes, with its address. */
  const outgoing = new Map<ClientRequest | Duplex, string>()
  let own: string | undefined

  function track<T extends ClientRequest | Duplex>(stream: T, address: string): T {
    outgoing.set(stream, address)
    stream.once('close', () => outgoing.delete(stream))
    return stream
  }
  function start(address: string, options: Parameters<typeof send>[1]) {
    const request = track(send({ ...hostAndPort(address), agent, ...options }), address)
    const response = new Promise<IncomingMessage>((resolve, reject) => {
      request.once('response', resolve).on('error', (error) => reject(holderAway(error)))
    })
    return { request, response }
  }

  return {
    /** Proxies a request. `body` replaces one that was already read. Rejects with `unavailable` if nothing was sent back. */
    async proxy(address: string, from: IncomingMessage, to: ServerResponse, hop: Hop, body?: Buffer) {
      assertFewHeaders(from)
      const headers = body
        ? { ...without(from.headers, [...perConnection, 'transfer-encoding']), 'content-length': body.length }
        : without(from.headers, perConnection)
      const { request, response } = start(address, {
        method: from.method,
        path: from.url,
        headers: { ...headers, [HEADER]: JSON.stringify(hop) },
      })
      to.once('close', () => to.writableFinished || request.destroy())
      if (body) request.end(body)
      else from.pipe(request)
      const answer = await response
      // The holder may refuse an upload before it has read it.
      const close = answer.headers.connection === 'close' && !from.complete ? { connection: 'close' } : {}
      to.writeHead(answer.statusCode ?? 502, { ...without(answer.headers, [...perConnection, 'transfer-encoding']), ...close })
      if (answer.headers['content-length'] === undefined) to.flushHeaders()
      pipeline(answer, to, () => {})
    },

    /** Joins a client's socket to the holder, which answers the upgrade. */
    async proxyUpgrade(address: string, from: IncomingMessage, socket: Duplex, head: Buffer, hop: Hop) {
      assertFewHeaders(from)
      const holder = track(connect({ ...hostAndPort(address), ...client }), address).setNoDelay()
      await once(holder, 'secureConnect').catch((error: unknown) => Promise.reject(holderAway(error)))
      const headers = Object.entries({ ...from.headers, [HEADER]: JSON.stringify(hop) })
      holder.write(
        `${from.method} ${from.url} HTTP/1.1\r\n${headers.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n`,
        'latin1',
      )
      holder.write(head)
      pipeline(socket, holder, socket, () => {})
    },

    /** Sends a request for the public URL to this process, which routes it. Errors: `peer-unreachable`, `too-large`. */
    async requestSelf(url: URL, { body, headers, limit, timeout = TIMEOUT_MS, signal }: HttpRequest): Promise<HttpResponse> {
      if (!own) throw new VivimError('peer-unreachable', 'The node is not listening.')
      const hop: Hop = { ...internalHop, encrypted: url.protocol === 'https:' }
      const given = typeof headers === 'function' ? await headers(url) : headers
      const { request, response } = start(own, {
        method: body === undefined ? 'GET' : 'POST',
        path: url.pathname + url.search,
        headers: { ...given, host: url.host, [HEADER]: JSON.stringify(hop) },
        signal: AbortSignal.any([AbortSignal.timeout(timeout), ...(signal ? [signal] : [])]),
      })
      request.end(body)
      try {
        const answer = await response
        const bytes = Buffer.concat(await answer.toArray())
        if (bytes.length > limit) throw new VivimError('too-large')
        return { url: url.href, status: answer.statusCode ?? 502, headers: answer.headers, body: bytes }
      } catch (cause) {
        throw cause instanceof VivimError && cause.code === 'too-large'
          ? cause
          : new VivimError('peer-unreachable', undefined, { cause })
      }
    },

    /** The address of the first process that reports itself ready, or null. A process that is stopping is not ready. */
    firstReady(addresses: readonly string[]): Promise<string | null> {
      const probe = async (address: string): Promise<string> => {
        const headers = { [HEADER]: JSON.stringify(internalHop) }
        const { request, response } = start(address, { path: '/readyz', headers, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })
        request.end()
        if ((await response).resume().statusCode !== 200) throw new VivimError('unavailable')
        return address
      }
      return Promise.any(addresses.map(probe)).catch(() => null)
    },

    /** Runs an account's task in the process at `address`. */
    async callTask(address: string, name: string, account: Did, input: unknown): Promise<unknown> {
      const { request, response } = start(address, { method: 'POST', path: '/', signal: AbortSignal.timeout(TIMEOUT_MS) })
      request.end(JSON.stringify({ name, account, input }))
      const { result, problem } = (await json(await response)) as { result?: unknown; problem?: Problem }
      if (problem) throw errorOf({ code: problem.code, text: problem.detail ?? problem.title })
      return result
    },

    /** Ends everything that waits on a process whose lease has expired, so that its clients can try again. */
    keepOnly(addresses: ReadonlySet<string>): void {
      for (const [stream, address] of outgoing) if (!addresses.has(address)) stream.destroy(new Error('The lease expired.'))
    },

    serve(handlers: LinkHandlers): void {
      const hopOf = ({ headers }: IncomingMessage): Hop | undefined =>
        typeof headers[HEADER] === 'string' ? JSON.parse(headers[HEADER]) : undefined
      server.on('request', (request, response) => {
        closeAfterBody(request, response)
        const hop = hopOf(request)
        if (hop) handlers.request(request, response, hop)
        else handlers.task(request, response)
      })
      server.on('upgrade', (request, socket, head) => {
        const hop = hopOf(request)
        if (hop) handlers.upgrade(request, socket, head, hop)
        else socket.destroy()
      })
    },

    /** Returns the address that other processes use. Error: `cannot-listen`. */
    async listen(address: string): Promise<string> {
      await listening(server, logger, address, () => server.listen(hostAndPort(address)))
      own = address.replace(/\d+$/, String((server.address() as AddressInfo).port))
      return own
    },

    close(): void {
      server.close().closeAllConnections()
      for (const stream of outgoing.keys()) stream.destroy()
      agent.destroy()
    },
  }
}
