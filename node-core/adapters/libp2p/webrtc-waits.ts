/** Predicts two waits of the native WebRTC library that nothing can interrupt. Either would block the process when it stops. */
import { createSocket } from 'node:dgram'
import { Resolver, TIMEOUT } from 'node:dns/promises'
import { once } from 'node:events'
import { isIP } from 'node:net'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { isObject } from '../../util/is-object.ts'

const LOOPBACK_MS = 200
const LOOKUP_MS = 2000

/** Closing a listener wakes its thread with a datagram on loopback. If a firewall drops that, the thread sleeps for up to a minute. */
export async function hasLoopbackUdp(): Promise<boolean> {
  const socket = createSocket('udp4')
  socket.bind(0, '127.0.0.1', () => socket.send('', socket.address().port, '127.0.0.1'))
  const arrived = once(socket, 'message').then(
    () => true,
    () => false,
  )
  // After a stall, timers run before sockets are read.
  const timeout = setTimeout(LOOPBACK_MS).then(() => setImmediate(false))
  return await Promise.race([arrived, timeout]).finally(() => socket.close())
}

/** A refusal counts as an answer, because the system may know the name from elsewhere, such as its hosts file. */
async function isAnswered(host: string): Promise<boolean> {
  if (isIP(host)) return true
  const resolver = new Resolver({ timeout: LOOKUP_MS / 4 })
  const answer = resolver.resolve4(host).then(
    () => true,
    (error: unknown) => !isObject(error) || error['code'] !== TIMEOUT,
  )
  return await Promise.race([answer, setTimeout(LOOKUP_MS, false, { ref: false })]).finally(() => resolver.cancel())
}

/** The library looks up a server's name in a thread, and waits for that thread when it is freed. */
export async function withoutSlowLookups<Server>(
  servers: readonly Server[],
  hostOf: (server: Server) => string,
): Promise<Server[]> {
  const answered = await Promise.all(servers.map((server) => isAnswered(hostOf(server))))
  return servers.filter((_, at) => answered[at])
}
