/** Creates HTTP and HTTPS servers, and a port that serves both. */
import { chmod } from 'node:fs/promises'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createSecureServer, type Server as SecureServer } from 'node:https'
import { createServer as createNetServer, type Server as NetServer, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { createSecureContext } from 'node:tls'
import { toProblem, VivimError } from '../../contract/errors.ts'
import type { Tls, TlsPair } from '../../ports/tls.ts'
import { errorLogFields, type Logger, toVivimError } from '../problems.ts'
import { closeAfterBody } from './closing.ts'
import { prepareLocal } from './local.ts'

export type Handler = (request: IncomingMessage, response: ServerResponse) => void

/**
 * Requests have no timeout because uploads can be slow. Headers and idle sockets do.
 * A phone's share sheet puts the shared text into the URL, where a Japanese character takes nine bytes.
 */
const limits = { requestTimeout: 0, headersTimeout: 30_000, keepAliveTimeout: 30_000, maxHeaderSize: 256 * 1024 } as const

const withClosing =
  (handler: Handler, stopping: AbortSignal): Handler =>
  (request, response) => {
    if (stopping.aborted) response.setHeader('connection', 'close')
    closeAfterBody(request, response)
    handler(request, response)
  }

export const newServer = (handler: Handler, stopping: AbortSignal): Server => createServer(limits, withClosing(handler, stopping))

/** Listens on a local socket ({@link localAddress}). Errors: `cannot-listen`, `forbidden`. */
export async function listenLocally(address: string, handler: Handler, stopping: AbortSignal, logger: Logger): Promise<Server> {
  const server = newServer(handler, stopping).on('clientError', refuseMalformed)
  await prepareLocal(address)
  await listening(server, logger, address, () => server.listen(address))
  if (!address.startsWith('\\\\')) await chmod(address, 0o600)
  return server
}

/** Gives running requests `grace` milliseconds to finish. */
export async function closeServers(servers: readonly (Server | SecureServer | SharedPort)[], grace = 2000): Promise<void> {
  const closed = servers.map((server) => new Promise((resolve) => server.close(resolve)))
  for (const server of servers) if ('closeIdleConnections' in server) server.closeIdleConnections()
  const timer = setTimeout(() => {
    for (const server of servers) server.closeAllConnections()
  }, grace).unref()
  await Promise.all(closed)
  clearTimeout(timer)
}

const tlsLimits = { minVersion: 'TLSv1.2' } as const

/** Like {@link newServer}, over TLS. Follows certificate renewals. */
export function newSecureServer(handler: Handler, stopping: AbortSignal, tls: Tls): SecureServer {
  const contextOf = ({ byName }: TlsPair) => byName && createSecureContext({ ...byName, ...tlsLimits })
  let named = contextOf(tls.pair)
  const options = { ...tls.pair, ...tlsLimits, ...limits }
  const server = createSecureServer(
    { ...options, SNICallback: (_name, done) => done(null, named) },
    withClosing(handler, stopping),
  )
  tls.onChange((pair) => {
    server.setSecureContext({ ...pair, ...tlsLimits })
    named = contextOf(pair)
  })
  return server
}

/** Timeout for a connection's first byte, in milliseconds. */
const FIRST_BYTE_TIMEOUT_MS = 30_000
const handshake = 0x16

export interface SharedPort extends NetServer {
  /** Includes connections that no HTTP server tracks yet: those before their first byte or in a TLS handshake. */
  closeAllConnections(): void
}

/**
 * Shares one port between servers. `choose` picks a server for each connection, given whether it starts with a TLS
 * handshake. That server then owns the connection.
 */
export function newSharedPort(choose: (socket: Socket, encrypted: boolean) => Server | SecureServer): SharedPort {
  const sockets = new Set<Socket>()
  const port = createNetServer((socket) => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
    const gone = () => socket.destroy()
    socket.on('error', gone)
    socket.setTimeout(FIRST_BYTE_TIMEOUT_MS, gone)
    socket.once('data', (first: Buffer) => {
      socket.off('error', gone)
      socket.setTimeout(0)
      socket.removeAllListeners('timeout')
      socket.pause()
      socket.unshift(first)
      choose(socket, first[0] === handshake).emit('connection', socket)
      // The TLS handshake does not start until the socket resumes.
      process.nextTick(() => socket.resume())
    })
  })
  return Object.assign(port, {
    closeAllConnections() {
      for (const socket of sockets) socket.destroy()
    },
  })
}

/** Resolves once `server` is listening, or throws `cannot-listen` naming `place`. Later accept errors are logged. */
export function listening(server: Server | NetServer, logger: Logger, place: string, start: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const failed = (cause: Error) =>
      reject(
        new VivimError('cannot-listen', `${place}: ${reasons[codeOf(cause)] ?? 'rejected by the operating system'}.`, { cause }),
      )
    server.once('error', failed)
    server.once('listening', () => {
      server.off('error', failed)
      server.on('error', (error) =>
        logger.error(errorLogFields('listener', '', toVivimError(error)), 'failed to accept a connection'),
      )
      resolve()
    })
    start()
  })
}

const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'address not available on this machine',
  ENOTFOUND: 'address not available on this machine',
  EAI_AGAIN: 'address not available on this machine',
  EACCES: 'permission denied',
}
const codeOf = (cause: Error): string => ('code' in cause && typeof cause.code === 'string' ? cause.code : '')

/** Responds with 400 to malformed HTTP, which never reaches a route. */
export function refuseMalformed(error: NodeJS.ErrnoException, socket: Duplex): void {
  // Browsers open spare connections. They would take an answer to the timeout for the answer to their next request.
  if (!socket.writable || error.code === 'ERR_HTTP_REQUEST_TIMEOUT') return void socket.destroy()
  const tooLong = 'The address or the headers are too long. If you shared a text, copy it and paste it under Import instead.'
  const body = JSON.stringify(
    toProblem(new VivimError('bad-request', error.code === 'HPE_HEADER_OVERFLOW' ? tooLong : undefined)),
  )
  socket.end(
    `HTTP/1.1 400 Bad Request\r\ncontent-type: application/problem+json\r\ncontent-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
  )
}
