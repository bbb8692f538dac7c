/**
 * Runs each request in the process that holds its account. A request with a token is routed before its body is read, so
 * uploads and streams pass through. An anonymous request is routed after its rate limit, by its path or body.
 * A process that is stopping starts no request: it forwards each one, so no request ever needs to be sent twice.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { json } from 'node:stream/consumers'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import { tokenProtocol } from '../../contract/http/live.ts'
import { asDid, type Did } from '../../contract/ids.ts'
import { HeldElsewhere } from '../../ports/cluster.ts'
import { commonHeaders } from '../headers.ts'
import type { Hop, Link } from './link.ts'
import { createTraffic } from './traffic.ts'

export interface AnonymousRequest {
  /** The route's pattern. */
  readonly route: string
  readonly params: unknown
  readonly query: unknown
  readonly body: unknown
}
type Upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer) => void

export interface Router {
  /** Adds the routing hooks. Call it after the host check, and before the routes are added. */
  attach(app: FastifyInstance, localSockets: WeakSet<Socket>): void
  /** Wraps the handler of WebSocket upgrades. `check` throws for a foreign host or origin. */
  upgrades(accept: Upgrade, check: (request: IncomingMessage) => void): Upgrade
  /** Returns true if it has answered the failed request, because the failure only meant that its account has moved. */
  recover(error: unknown, request: FastifyRequest, reply: FastifyReply): boolean
  /** Whether another process proxied the request. That process has checked its host and origin. */
  isProxied(request: IncomingMessage): boolean
  /** Whether an account of this cluster made the request. */
  isInternal(request: FastifyRequest): boolean
  /** Ends the streams, runs `handOver`, and keeps forwarding until requests no longer arrive. */
  stop(handOver: () => Promise<void>): Promise<void>
}
interface RouterDeps {
  link: Link
  /** The account that local callers address unless they name another. */
  first: Did
  /** Methods that concern no account, and methods that need a caller, as `VERB /path`. */
  nodeRoutes: ReadonlySet<string>
  accountRoutes: ReadonlySet<string>
  /** Routes whose answer stays open. */
  streamRoutes: ReadonlySet<string>
  ofToken(token: string): Promise<Did | undefined>
  ofAnonymous(request: AnonymousRequest): Promise<Did | undefined>
  /** A hold without an account delays the handover of every account during a stop, because its request may create an account. */
  hold(account: Did | undefined, cut: () => void): Promise<() => void>
  /** The address of another process that is ready, or null. */
  findSuccessor(): Promise<string | null>
  isServed(account: Did): boolean
  runTask(name: string, account: Did, input: unknown): Promise<unknown>
  /** Runs `work`, which may read from a replica while `isRunning`. */
  readPublicly(isRunning: () => boolean, work: () => void): Promise<void>
}

/** A lease can move while a request is on its way, and each process that is stopping adds two hops. */
const MAX_HOPS = 8
/** These concern no account, and have no rate limit that would bound the accounts that they open. */
const unlimitedRoutes = ['/*', '/healthz', '/readyz']
/** These routes report on the process that receives the request. */
const processRoutes = ['/healthz', '/readyz', '/metrics']
const publicReads = /^\/(actor\/|@|\.well-known\/webfinger)/

const bearerOf = ({ headers }: IncomingMessage): string | undefined =>
  /^Bearer ([\w.-]+)$/i.exec(headers.authorization ?? '')?.[1]
const routeOf = ({ method, routeOptions }: FastifyRequest): string => `${method === 'HEAD' ? 'GET' : method} ${routeOptions.url}`

export function createRouter(deps: RouterDeps): Router {
  const { link } = deps
  const proxied = new WeakMap<IncomingMessage, Hop>()
  const addressed = new WeakMap<IncomingMessage, Did>()
  const traffic = createTraffic()
  let isStopping = false
  let localSockets = new WeakSet<Socket>()
  let upgrade: Upgrade | undefined

  function nextHop(request: IncomingMessage, { address }: HeldElsewhere, byContent: boolean): [string, Hop] {
    const { socket } = request
    const before = proxied.get(request)
    const hops = (before?.hops ?? 0) + 1
    if (address === null || hops > MAX_HOPS) throw new VivimError('unavailable', 'The account is moving to another process.')
    const { remoteAddress, localAddress } = socket
    const encrypted = 'encrypted' in socket && socket.encrypted === true
    const client = before ?? { remoteAddress, localAddress, encrypted, local: localSockets.has(socket), internal: false }
    return [address, { ...client, byContent, hops }]
  }

  /** Makes a proxied request look as it did to the first process. A connection carries one request at a time. */
  function restoreClient(request: IncomingMessage, hop: Hop): void {
    proxied.set(request, hop)
    for (const name of ['remoteAddress', 'localAddress', 'encrypted'] as const)
      Object.defineProperty(request.socket, name, { value: hop[name], configurable: true })
    if (hop.local) localSockets.add(request.socket)
    else localSockets.delete(request.socket)
  }

  /** Returns the holder if it is another process. An unknown account is left for the handler to refuse. */
  async function hold(
    account: Did | undefined,
    connection: ServerResponse | Duplex,
    cut: () => void,
  ): Promise<HeldElsewhere | undefined> {
    try {
      const release = await deps.hold(account, cut)
      if (connection.destroyed) release()
      else connection.once('close', release)
    } catch (error) {
      if (error instanceof HeldElsewhere) return error
      if (!isVivimError(error, 'not-found')) throw error
    }
    return undefined
  }

  function proxy(request: FastifyRequest, reply: FastifyReply, holder: HeldElsewhere, byContent: boolean): void {
    const { raw: response } = reply.hijack()
    const { body: parsed } = request
    const body = !byContent ? undefined : Buffer.isBuffer(parsed) ? parsed : Buffer.from(JSON.stringify(parsed) ?? '')
    const send = async (): Promise<void> => {
      // The client may have left while its request waited.
      if (response.destroyed) return
      const [address, hop] = nextHop(request.raw, holder, byContent)
      await link.proxy(address, request.raw, response, hop, body)
    }
    send().catch((error: unknown) => refuse(response, error))
  }

  /** Returns true if the request runs here. */
  async function place(request: FastifyRequest, reply: FastifyReply, account: Did | undefined, byContent: boolean) {
    // Do not hold the account twice. During a stop, the second hold would wait for this same request to finish.
    if (addressed.has(request.raw) && [undefined, addressed.get(request.raw)].includes(account)) return true
    const holder = await hold(account, reply.raw, () => (reply.raw.headersSent || isStopping) && reply.raw.destroy())
    if (holder) proxy(request, reply, holder, byContent)
    else if (account && deps.isServed(account)) addressed.set(request.raw, account)
    return !holder
  }

  /** Routes a request before its body is read. Returns true if it continues here. */
  async function placeByCaller(request: FastifyRequest, reply: FastifyReply): Promise<boolean> {
    const account = await callerOf(request)
    if (account) return await place(request, reply, account, false)
    const successor = isStopping && !localSockets.has(request.raw.socket) && (await deps.findSuccessor())
    if (successor) proxy(request, reply, new HeldElsewhere(successor), false)
    return !successor
  }

  async function callerOf(request: FastifyRequest): Promise<Did | undefined> {
    const token = bearerOf(request.raw)
    if (token) return await deps.ofToken(token)
    if (!localSockets.has(request.raw.socket) || deps.nodeRoutes.has(routeOf(request))) return undefined
    if (!deps.accountRoutes.has(routeOf(request))) return undefined
    request.headers['vivim-account'] ??= deps.first
    return asDid(request.headers['vivim-account'])
  }

  async function routeUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer, accept: Upgrade): Promise<void> {
    const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((one) => one.trim())
    const token = bearerOf(request) ?? offered.find((one) => one.startsWith(tokenProtocol))?.slice(tokenProtocol.length)
    // WAMP authenticates after the upgrade, so its clients name the account in the URL.
    const account = token
      ? await deps.ofToken(token)
      : asDid(URL.parse(request.url ?? '', 'http://node')?.searchParams.get('account'))
    const holder = account && (await hold(account, socket, () => socket.destroy()))
    if (!holder) return accept(request, socket, head)
    const [address, hop] = nextHop(request, holder, false)
    await link.proxyUpgrade(address, request, socket, head, hop)
  }

  async function answerTask(request: IncomingMessage): Promise<object> {
    const { name, account, input } = (await json(request)) as { name: string; account: Did; input: unknown }
    return { result: await deps.runTask(name, account, input) }
  }

  return {
    isProxied: (request) => proxied.has(request),
    isInternal: ({ raw }) => proxied.get(raw)?.internal === true,
    async stop(handOver) {
      isStopping = true
      traffic.endStreams()
      await handOver()
      if (await deps.findSuccessor()) await traffic.untilQuiet()
      traffic.endStreams()
    },
    attach(app, sockets) {
      localSockets = sockets
      app.addHook('onRequest', (request, reply, done) => {
        if (isStopping) reply.raw.setHeader('connection', 'close')
        if (processRoutes.includes(request.routeOptions.url ?? '')) return done()
        if (deps.streamRoutes.has(routeOf(request))) traffic.addStream(reply.raw)
        else traffic.addRequest(reply.raw)
        if (proxied.get(request.raw)?.byContent) return done()
        placeByCaller(request, reply).then((here) => here && done(), done)
      })
      app.addHook('preHandler', (request, reply, done) => {
        const { params, query, body, method, routeOptions } = request
        const route = routeOptions.url ?? ''
        if (deps.accountRoutes.has(routeOf(request)) || unlimitedRoutes.includes(route)) return done()
        const run = async (): Promise<void> => {
          const account = await deps.ofAnonymous({ route, params, query, body })
          if (!(await place(request, reply, account, true))) return
          if (!account || method !== 'GET' || !publicReads.test(route)) return done()
          await deps.readPublicly(() => !reply.raw.writableEnded && !reply.raw.destroyed, done)
        }
        run().catch(done)
      })
      link.serve({
        request(request, response, hop) {
          restoreClient(request, hop)
          app.routing(request, response)
        },
        upgrade(request, socket, head, hop) {
          restoreClient(request, hop)
          upgrade?.(request, socket, head)
        },
        task: (request, response) =>
          void answerTask(request)
            .catch((error: unknown) => ({ problem: toProblem(error) }))
            .then((answer) => response.end(JSON.stringify(answer))),
      })
    },
    upgrades(accept, check) {
      upgrade = (request, socket, head) => {
        socket.on('error', () => socket.destroy())
        traffic.addStream(socket)
        Promise.resolve(request)
          .then(check)
          .then(() => routeUpgrade(request, socket, head, accept))
          .catch((error: unknown) => refuseUpgrade(socket, error))
      }
      return upgrade
    },
    recover(error, request, reply) {
      if (reply.raw.headersSent) return false
      if (error instanceof HeldElsewhere && request.caller.kind !== 'session' && deps.nodeRoutes.has(routeOf(request))) {
        proxy(request, reply, error, true)
        return true
      }
      // Sessions leave memory when their account closes. That must not sign the client out.
      const account = addressed.get(request.raw)
      if (!account || deps.isServed(account) || !isVivimError(error, 'session-expired')) return false
      refuse(reply.hijack().raw, new VivimError('unavailable', 'The account is moving to another process.'))
      return true
    },
  }
}

function problemOf(error: unknown): { status: number; headers: Record<string, string>; body: string } {
  const problem = toProblem(error)
  const body = JSON.stringify(problem)
  const headers = {
    ...commonHeaders,
    ...(problem.status === 503 && { 'retry-after': '1' }),
    'content-type': 'application/problem+json',
    'content-length': String(Buffer.byteLength(body)),
    'connection': 'close',
  }
  return { status: problem.status, headers, body }
}

function refuse(response: ServerResponse, error: unknown): void {
  const { status, headers, body } = problemOf(error)
  if (response.headersSent) response.destroy()
  else response.writeHead(status, headers).end(body)
}

function refuseUpgrade(socket: Duplex, error: unknown): void {
  const { status, headers, body } = problemOf(error)
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
  socket.end(`HTTP/1.1 ${status} Refused\r\n${lines.join('')}\r\n${body}`)
}
