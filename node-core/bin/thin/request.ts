/** One request over the local socket. It needs neither the contract's schemas nor Node's HTTP client, which are slow to load. */
import { connect, type Socket } from 'node:net'
import { attempt } from '../../contract/attempt.ts'
import { errorOf, ignoreErrors, VivimError } from '../../contract/errors.ts'
import { checkLocal, localAddress } from '../../http/listeners/local.ts'
import type { Place } from '../client/place.ts'

export interface Connection {
  readonly address: string
  readonly socket: Socket
}

/** Undefined if no node listens. Error: `forbidden` if the socket may belong to another user. */
export async function connectToNode(place: Place): Promise<Connection | undefined> {
  const address = localAddress(place)
  if (!(await checkLocal(address).then(() => true, ignoreErrors('unavailable')))) return undefined
  const socket = connect({ path: address })
  return await new Promise((resolve) =>
    socket.once('connect', () => resolve({ address, socket })).on('error', () => resolve(undefined)),
  )
}

interface Request {
  readonly path: string
  /** Posted as JSON. */
  readonly body?: object
  readonly account?: string | undefined
  readonly signal: AbortSignal
}

/** Returns the answer's JSON text. With HTTP/1.0 it is not chunked, and ends with the connection. Errors: the node's, `unavailable`. */
export async function send({ socket }: Connection, { path, body, account, signal }: Request): Promise<string> {
  const json = body ? JSON.stringify(body) : ''
  const head = [
    `${body ? 'POST' : 'GET'} ${path} HTTP/1.0`,
    'host: localhost',
    ...(account ? [`vivim-account: ${account}`] : []),
    ...(body ? ['content-type: application/json', `content-length: ${Buffer.byteLength(json)}`] : []),
  ]
  const chunks: Buffer[] = []
  const cancel = (): void => void socket.destroy()
  signal.addEventListener('abort', cancel)
  if (signal.aborted) cancel()
  if (!socket.destroyed)
    await new Promise((resolve) => {
      socket.on('data', (chunk: Buffer) => chunks.push(chunk)).once('close', resolve)
      socket.write(`${head.join('\r\n')}\r\n\r\n${json}`)
    })
  signal.removeEventListener('abort', cancel)
  if (signal.aborted) throw new VivimError('cancelled')

  const response = Buffer.concat(chunks)
  const end = response.indexOf('\r\n\r\n')
  const headers = response.toString('latin1', 0, end)
  const length = Number(/^content-length: (\d+)/im.exec(headers)?.[1] ?? 0)
  if (end < 0 || response.length < end + 4 + length) throw new VivimError('unavailable', 'The connection to the node was lost.')
  const text = response.toString('utf8', end + 4)
  if (/^HTTP\/1\.\d 2/.test(headers)) return text
  throw problemIn(text)
}

/** The error that a problem document describes. */
export function problemIn(text: string): VivimError {
  const { code = 'internal', detail = '' } = attempt(() => JSON.parse(text)) ?? {}
  return errorOf({ code: String(code), text: String(detail) })
}
