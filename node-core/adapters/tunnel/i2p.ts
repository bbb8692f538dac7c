/** An I2P server tunnel on an i2pd router of the node's own. Its SOCKS proxy carries requests to I2P addresses. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { appendFile, readFile, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { toBase32 } from '../../contract/ids.ts'
import type { TunnelProvider } from '../../ports/tunnel.ts'
import { makeFolder } from '../durable-file.ts'
import { directDialer } from '../web/connections.ts'
import type { Proxies } from '../web/proxies.ts'
import { runProgram } from './program.ts'

const HOST = '127.0.0.1'
const KEY_FILE = 'service.dat'
/** Two public keys and a certificate's header, whose last two bytes give its length. */
const DESTINATION_BYTES = 387
const UNUSED_SERVICES = ['http', 'httpproxy', 'sam', 'bob', 'i2cp', 'i2pcontrol', 'upnp', 'addressbook']

/** A key file starts with the destination, whose SHA-256 is the address. */
function addressOf(keys: Buffer): string {
  const destination = keys.subarray(0, DESTINATION_BYTES + keys.readUInt16BE(DESTINATION_BYTES - 2))
  return `http://${toBase32(createHash('sha256').update(destination).digest())}.b32.i2p`
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, HOST)
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

/** `directory` holds the router's state, the service's key, and an `i2pd.conf` that the user may edit. */
export const i2pProvider =
  (directory: string, proxies: Proxies): TunnelProvider =>
  async ({ endpoint, signal, connected }) => {
    const [conf, tunconf] = [join(directory, 'i2pd.conf'), join(directory, 'tunnels.conf')]
    await makeFolder(directory)
    await appendFile(conf, '', { mode: 0o600 })
    await writeFile(tunconf, `[vivim]\ntype = server\nhost = ${HOST}\nport = ${endpoint.port}\ninport = 80\nkeys = ${KEY_FILE}\n`)
    const port = await freePort()
    const ended = new AbortController()

    /** i2pd announces neither its address nor its readiness. */
    async function watch(): Promise<void> {
      for (;;) {
        await delay(500, undefined, { signal: ended.signal })
        const socket = await directDialer({ host: HOST, port, addresses: [HOST] }, ended.signal).catch(() => undefined)
        socket?.destroy()
        const keys = socket && (await readFile(join(directory, KEY_FILE)).catch(() => undefined))
        ended.signal.throwIfAborted()
        if (!keys || keys.length < DESTINATION_BYTES * 1.5) continue
        proxies.setOwn('i2p', port)
        return connected(addressOf(keys))
      }
    }
    watch().catch(() => {})
    const options = {
      conf,
      tunconf,
      datadir: directory,
      tunnelsdir: join(directory, 'tunnels.d'),
      log: 'stdout',
      'socksproxy.enabled': true,
      'socksproxy.address': HOST,
      'socksproxy.port': port,
      ...Object.fromEntries(UNUSED_SERVICES.map((service) => [`${service}.enabled`, false])),
    }
    try {
      await runProgram(
        {
          name: 'i2pd',
          args: Object.entries(options).map(([name, value]) => `--${name}=${value}`),
          install: 'Run “apt install i2pd” or “brew install i2pd”, or get it from https://i2pd.website.',
          onLine: (line) => !/\/(debug|info|warn|none) /.test(line),
          advice: () => `Check the settings in ${conf}, and that your i2pd is up to date.`,
        },
        signal,
      )
    } finally {
      ended.abort()
      proxies.setOwn('i2p', undefined)
    }
  }
