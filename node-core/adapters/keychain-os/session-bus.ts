/**
 * Probes the D-Bus session bus with a timeout. The keyring library connects synchronously and hangs forever on an
 * unresponsive socket.
 */
import { connect } from 'node:net'
import { VivimError } from '../../contract/errors.ts'

/** Resolves if the bus at `addresses` (`DBUS_SESSION_BUS_ADDRESS`) authenticates this user. Error: `keychain-unavailable`. */
export async function probeSessionBus(addresses: string | undefined, timeoutMs: number): Promise<void> {
  const path = socketOf(addresses)
  if (path === undefined)
    throw new VivimError('keychain-unavailable', 'There is no session bus configured (DBUS_SESSION_BUS_ADDRESS).')
  try {
    await greet(path, timeoutMs)
  } catch (cause) {
    throw new VivimError('keychain-unavailable', 'The session bus is not responding.', { cause })
  }
}

/** The first Unix socket in the list. Abstract names get Node's NUL prefix. */
export function socketOf(addresses: string | undefined): string | undefined {
  for (const address of addresses?.split(';') ?? []) {
    const found = /^unix:(?:.*,)?(path|abstract)=([^,]+)/.exec(address)
    if (found?.[2]) return `${found[1] === 'abstract' ? '\0' : ''}${decodeURIComponent(found[2])}`
  }
  return undefined
}

/** SASL EXTERNAL handshake: send NUL and the hex-encoded uid, then expect `OK`. */
function greet(path: string, timeoutMs: number): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const socket = connect({ path })
  socket.setTimeout(timeoutMs, () => socket.destroy(new Error('timed out')))
  socket.once('connect', () =>
    socket.write(`\0AUTH EXTERNAL ${Buffer.from(String(process.getuid?.() ?? 0)).toString('hex')}\r\n`),
  )
  socket.once('data', (answer) => (answer.toString('latin1').startsWith('OK ') ? resolve() : reject(new Error('refused'))))
  socket.once('error', reject)
  socket.once('close', () => reject(new Error('closed')))
  return promise.finally(() => socket.destroy())
}
