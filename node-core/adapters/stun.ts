/** Asks a STUN server for a binding (RFC 8489), to find out whether it can be reached. */
import { randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'

const ATTEMPTS = 5
const RETRY_MS = 800
const BINDING_REQUEST = Buffer.from('000100002112a442', 'hex')
const BINDING_SUCCESS = 0x0101

/** `server` is `host[:port]`. */
export function stunAnswers(server: string): Promise<boolean> {
  const url = URL.parse(`stun://${server}`)
  if (!url) return Promise.resolve(false)
  const socket = createSocket(url.hostname.startsWith('[') ? 'udp6' : 'udp4')
  const request = Buffer.concat([BINDING_REQUEST, randomBytes(12)])
  const { promise, resolve } = Promise.withResolvers<boolean>()
  let attempts = 0
  function ask(): void {
    if (++attempts > ATTEMPTS) resolve(false)
    else
      socket.send(request, Number(url?.port) || 3478, url?.hostname.replace(/^\[|\]$/g, ''), (error) => error && resolve(false))
  }
  socket.on('error', () => resolve(false))
  socket.on('message', (reply) => {
    if (reply.subarray(4, 20).equals(request.subarray(4)) && reply.readUInt16BE() === BINDING_SUCCESS) resolve(true)
  })
  const timer = setInterval(ask, RETRY_MS)
  ask()
  return promise.finally(() => {
    clearInterval(timer)
    socket.close()
  })
}
