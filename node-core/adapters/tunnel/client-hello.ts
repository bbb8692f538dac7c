/** Reads the server name and the offered protocols from a TLS ClientHello (RFC 8446, section 4.1.2), without consuming it. */
import type { Socket } from 'node:net'

export interface ClientHello {
  /** In lower case. */
  readonly serverName: string | undefined
  readonly protocols: readonly string[]
}

const HANDSHAKE_RECORD = 22
const CLIENT_HELLO = 1
const SERVER_NAME = 0
const ALPN = 16
const MAX_BYTES = 32 << 10
const TIMEOUT_MS = 10_000

/** Splits off a vector with a length prefix of `width` bytes. Throws if it is cut short. */
function vector(bytes: Buffer, width: number): [content: Buffer, rest: Buffer] {
  const end = width + bytes.readUIntBE(0, width)
  if (end > bytes.length) throw new RangeError('truncated ClientHello')
  return [bytes.subarray(width, end), bytes.subarray(end)]
}

function parseBody(body: Buffer): ClientHello {
  // Skip the version and random value, then the session id, cipher suites and compression methods.
  let rest = body.subarray(34)
  for (const width of [1, 2, 1]) rest = vector(rest, width)[1]
  const extensions = new Map<number, Buffer>()
  for (rest = vector(rest, 2)[0]; rest.length > 0;) {
    const [content, next] = vector(rest.subarray(2), 2)
    extensions.set(rest.readUInt16BE(), content)
    rest = next
  }
  const protocols: string[] = []
  for (let list = extensions.get(ALPN)?.subarray(2); list?.length;) {
    const [name, next] = vector(list, 1)
    protocols.push(name.toString('latin1'))
    list = next
  }
  const names = extensions.get(SERVER_NAME)
  return { serverName: names && vector(names.subarray(3), 2)[0].toString('latin1').toLowerCase(), protocols }
}

/** Returns undefined if more bytes are needed. Throws if they are not a ClientHello. It may span several records. */
export function parseClientHello(bytes: Buffer): ClientHello | undefined {
  const fragments: Buffer[] = []
  for (let at = 0; at < bytes.length;) {
    if (bytes[at] !== HANDSHAKE_RECORD || fragments.length >= 64) throw new RangeError('not a TLS handshake')
    if (at + 5 > bytes.length) break
    const end = at + 5 + bytes.readUInt16BE(at + 3)
    fragments.push(bytes.subarray(at + 5, end))
    const message = Buffer.concat(fragments)
    if (message.length >= 4) {
      const length = message.readUIntBE(1, 3)
      if (message[0] !== CLIENT_HELLO || length > MAX_BYTES) throw new RangeError('not a ClientHello')
      if (message.length >= 4 + length) return parseBody(message.subarray(4, 4 + length))
    }
    at = end
  }
  return undefined
}

/** Calls `then` with the socket paused and its bytes unread. Destroys a socket that is slow or does not speak TLS. */
export function peekClientHello(socket: Socket, then: (hello: ClientHello) => void): void {
  let bytes: Buffer = Buffer.alloc(0)
  const timer = setTimeout(() => socket.destroy(), TIMEOUT_MS).unref()
  const onData = (chunk: Buffer): void => {
    bytes = Buffer.concat([bytes, chunk])
    let hello: ClientHello | undefined
    try {
      hello = parseClientHello(bytes)
    } catch {
      socket.destroy()
    }
    if (!hello) return
    clearTimeout(timer)
    socket.off('data', onData).pause().unshift(bytes)
    then(hello)
  }
  socket.on('data', onData).once('close', () => clearTimeout(timer))
}
