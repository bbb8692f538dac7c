/** WebSocket connections (`GET /ws` and `GET /wamp`): authenticated, limited in number and closed with their session. */
import { setMaxListeners } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { WebSocketServer } from 'ws'
import { toProblem, VivimError } from '../../contract/errors.ts'
import { liveHeartbeat, liveMessageBytes, livePath, liveProtocols, tokenProtocol, wampPath } from '../../contract/http/live.ts'
import { API_TOKEN_SESSION, type SessionId } from '../../contract/method.ts'
import type { Dispatch } from '../../dispatch/dispatch.ts'
import type { LiveCaller, LiveChannel } from '../../ports/live.ts'
import type { TokenCheck } from '../callers.ts'
import type { After } from '../events.ts'
import { errorLogFields, type Logger, toVivimError } from '../problems.ts'
import { apiChannels } from './channels.ts'
import { type Connection, openConnection } from './connection.ts'
import { serveLink } from './link.ts'

const wampProtocols = ['wamp.2.json', 'wamp.2.msgpack'] as const
const WAMP_MESSAGE_BYTES = 1 << 20
/** The workers of one program often share a token. */
const MAX_LINKS_OF_TOKEN = 1000
const MAX_ANONYMOUS = 64
const AUTHENTICATION_MS = 10_000

export interface LiveServerDeps {
  readonly dispatch: Dispatch
  readonly channels: readonly LiveChannel[]
  readonly sessions: TokenCheck
  /** Throws `foreign-host` or `foreign-origin`. */
  readonly check: (request: IncomingMessage) => void
  readonly stopping: AbortSignal
  readonly after: After
  readonly logger: Logger
  readonly limits: { readonly links: number; readonly linksOfSession: number }
}
export interface Live {
  /** For a server's `upgrade` event. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void
}

export function createLive({ channels, dispatch, sessions, check, stopping, after, logger, limits }: LiveServerDeps): Live {
  const byType = new Map([...apiChannels(dispatch), ...channels].map((channel) => [channel.type, channel]))
  const liveServer = newServer([liveProtocols.json, liveProtocols.cbor], liveMessageBytes)
  const wampServer = newServer(wampProtocols, WAMP_MESSAGE_BYTES)
  /** Authenticated connections by session, each with its heartbeat. */
  const bySession = new Map<SessionId, Map<Connection, (() => void) | undefined>>()
  const anonymous = new Set<Connection>()
  let count = 0
  let cancelTimer: (() => void) | undefined

  const onFault = (type: string, error: VivimError): void =>
    logger.error(errorLogFields(`live ${type}`, '', error), 'message failed')
  function beat(): void {
    for (const [session, connections] of bySession) {
      const lasts = sessions.lasts(session)
      for (const [connection, heartbeat] of connections) {
        if (!lasts) connection.end(new VivimError('session-expired'))
        else if (connection.ping()) heartbeat?.()
      }
    }
    cancelTimer = count > 0 ? after(liveHeartbeat, beat) : undefined
  }
  stopping.addEventListener(
    'abort',
    () => {
      cancelTimer?.()
      for (const connections of [anonymous, ...bySession.values()])
        for (const connection of connections.keys()) connection.end(new VivimError('unavailable'))
    },
    { once: true },
  )

  function assertRoom(session: SessionId): void {
    if (stopping.aborted) throw new VivimError('unavailable')
    const limit = session.startsWith(API_TOKEN_SESSION) ? MAX_LINKS_OF_TOKEN : limits.linksOfSession
    if (count >= limits.links || (bySession.get(session)?.size ?? 0) >= limit)
      throw new VivimError('too-many-requests', 'Too many live connections are open.')
  }

  /** Counts the connection, and closes it when its session ends. */
  function admit(connection: Connection, session: SessionId, ended: AbortSignal, heartbeat?: () => void): void {
    const connections = bySession.getOrInsertComputed(session, () => new Map())
    connections.set(connection, heartbeat)
    count++
    cancelTimer ??= after(liveHeartbeat, beat)
    const expire = (): void => connection.end(new VivimError('session-expired'))
    connection.onClose(() => {
      ended.removeEventListener('abort', expire)
      count--
      connections.delete(connection)
      if (connections.size === 0) bySession.delete(session)
    })
    setMaxListeners(0, ended)
    if (ended.aborted) expire()
    else ended.addEventListener('abort', expire, { once: true })
  }

  async function openLive(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { token } = parseUpgrade(request)
    if (token === undefined) throw new VivimError('unauthenticated')
    const { ended, ...caller } = await sessions.verify(token)
    assertRoom(caller.session)
    if (socket.destroyed) return
    liveServer.handleUpgrade(request, socket, head, (opened) => {
      const encoding = opened.protocol === liveProtocols.cbor ? 'cbor' : 'json'
      const connection = openConnection(opened, socket, encoding === 'cbor', after)
      admit(connection, caller.session, ended, serveLink({ connection, caller, encoding, channels: byType, dispatch, onFault }))
    })
  }

  /** WAMP clients authenticate after the upgrade, so until then they have a small pool and a deadline. */
  async function openWamp(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { token, offered } = parseUpgrade(request)
    if (!wampProtocols.some((protocol) => offered.includes(protocol)))
      throw new VivimError('bad-request', `Offer the subprotocol ${wampProtocols.join(' or ')}.`)
    const { serveWamp } = await import('./wamp.ts')
    if (stopping.aborted) throw new VivimError('unavailable')
    if (socket.destroyed) return
    wampServer.handleUpgrade(request, socket, head, (opened) => {
      const binary = opened.protocol === 'wamp.2.msgpack'
      const connection = openConnection(opened, socket, binary, after)
      // Dropping the oldest keeps idle strangers from locking clients out.
      if (anonymous.size >= MAX_ANONYMOUS) {
        const [oldest] = anonymous
        if (oldest && anonymous.delete(oldest)) oldest.end(new VivimError('too-many-requests'))
      }
      anonymous.add(connection)
      const cancelDeadline = after(AUTHENTICATION_MS, () => connection.end(new VivimError('unauthenticated')))
      const leavePool = (): void => {
        anonymous.delete(connection)
        cancelDeadline()
      }
      connection.onClose(leavePool)
      async function authenticate(ticket: string): Promise<LiveCaller> {
        const { ended, ...caller } = await sessions.verify(ticket)
        assertRoom(caller.session)
        connection.signal.throwIfAborted()
        leavePool()
        admit(connection, caller.session, ended)
        return caller
      }
      serveWamp({ connection, binary, dispatch, token, authenticate, onFault })
    })
  }

  async function open(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    if (stopping.aborted) throw new VivimError('unavailable')
    check(request)
    const path = request.url?.replace(/\?.*$/s, '')
    if (path === livePath) await openLive(request, socket, head)
    else if (path === wampPath) await openWamp(request, socket, head)
    else throw new VivimError('not-found')
  }
  return {
    upgrade(request, socket, head) {
      const gone = (): void => void socket.destroy()
      socket.on('error', gone)
      open(request, socket, head).then(
        () => socket.off('error', gone),
        (error: unknown) => refuse(socket, toVivimError(error)),
      )
    },
  }
}

/** Selects the first of `protocols` that a client offers. */
const newServer = (protocols: readonly string[], maxPayload: number): WebSocketServer =>
  new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload,
    // zlib costs memory per connection, and large payloads are already compressed.
    perMessageDeflate: false,
    handleProtocols: (offered) => protocols.find((one) => offered.has(one)) ?? false,
  })

function parseUpgrade({ headers }: IncomingMessage): { token: string | undefined; offered: string[] } {
  const offered = (headers['sec-websocket-protocol'] ?? '').split(',').map((one) => one.trim())
  const bearer = /^Bearer ([\w.-]+)$/i.exec(headers.authorization ?? '')?.[1]
  const token = offered.find((one) => one.startsWith(tokenProtocol))?.slice(tokenProtocol.length)
  return { token: bearer ?? token, offered }
}

/** Rejects an upgrade with an HTTP problem response. */
function refuse(socket: Duplex, error: VivimError): void {
  if (!socket.writable) return void socket.destroy()
  const body = JSON.stringify(toProblem(error))
  socket.end(
    `HTTP/1.1 ${error.status} ${error.code}\r\ncontent-type: application/problem+json\r\ncontent-length: ${Buffer.byteLength(body)}\r\n` +
      `cache-control: no-store\r\n${error.status === 401 ? 'www-authenticate: Bearer\r\n' : ''}connection: close\r\n\r\n${body}`,
  )
}
