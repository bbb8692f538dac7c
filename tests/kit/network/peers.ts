/** The built product and other servers, started on hosts of a test internet (`internet.ts`). */

import type { ChildProcess } from 'node:child_process'
import { execFile, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect } from 'vitest'
import { newMachine } from '../nodes/machine.ts'
import { type Home, type Host, kuboProgram } from './internet.ts'

export const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 60_000, interval: 200 })

/** The first match of `pattern` in a program's output. Rejects if the program ends first. */
export const printed = (child: ChildProcess, pattern: RegExp): Promise<string> =>
  new Promise((resolve, reject) => {
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (chunk: Buffer) => {
        output += chunk.toString()
        const match = pattern.exec(output)
        if (match) resolve(match[0])
      })
    child.once('close', (code) => reject(new Error(`The program ended with ${code}:\n${output}`)))
  })

/** Runs `vivim serve --role relay`. `address` is its IPv4 TCP address. */
export async function relayOn(host: Host, args: readonly string[] = []) {
  const machine = await newMachine({ place: host.place, bare: true })
  let child: ChildProcess
  function start(): Promise<string> {
    child = machine.start(['serve', '--role', 'relay', '--port', '0', '--json', ...args], { passphraseFile: null })
    return printed(child, /^\{"url".*\}$/m)
  }
  const stop = async (): Promise<unknown> => child.kill() && (await once(child, 'exit'))
  const { addresses }: { addresses: string[] } = JSON.parse(await start())
  const address = addresses.find((one) => /^\/ip4\/.*\/tcp\/\d+\/p2p/.test(one)) ?? ''
  return { machine, address, addresses, start, stop, [Symbol.asyncDispose]: machine[Symbol.asyncDispose] }
}

/** Runs coturn as a STUN server on port 3478. */
export function stunOn(host: Host): void {
  host.start([
    'turnserver',
    '-n',
    '--stun-only',
    '--no-cli',
    '--no-tls',
    '--no-dtls',
    '--log-file=stdout',
    '--pidfile=',
    '--db=:memory:',
    '-L',
    host.address,
  ])
}

/** Runs kubo as a circuit relay and IPFS DHT server, without bootstrap peers or telemetry. `sockets` add to TCP. */
export async function kuboOn(
  host: Host,
  sockets: readonly string[] = [],
): Promise<{ address: string; knownAddresses(): Promise<string>; freeze(): void } & AsyncDisposable> {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-kubo-'))
  const env = { ...process.env, IPFS_PATH: folder, IPFS_TELEMETRY: 'off' }
  const run = (...args: string[]) => promisify(execFile)('ip', host.place([kuboProgram, ...args]).slice(1), { env })
  await run('init', '-p', 'test,autoconf-off')
  const listen = `/ip4/${host.address}/tcp/4001`
  const config = JSON.parse(await readFile(join(folder, 'config'), 'utf8'))
  config.Addresses.Swarm = [listen, ...sockets.map((socket) => `/ip4/${host.address}/${socket}`)]
  config.Routing = { Type: 'dhtserver' }
  config.Internal = { Libp2pForceReachability: 'public' }
  await writeFile(join(folder, 'config'), JSON.stringify(config))
  const daemon = host.start([kuboProgram, 'daemon'], env)
  await printed(daemon, /Daemon is ready/)
  return {
    address: `${listen}/p2p/${config.Identity.PeerID}`,
    freeze: () => void daemon.kill('SIGSTOP'),
    knownAddresses: async () => (await run('swarm', 'addrs')).stdout,
    async [Symbol.asyncDispose]() {
      daemon.kill('SIGKILL')
      await rm(folder, { recursive: true, force: true, maxRetries: 5 })
    },
  }
}

const UPNP_CHAINS = `table inet filter {
  chain miniupnpd {}
  chain prerouting_miniupnpd {}
  chain postrouting_miniupnpd {}
  chain prerouting { type nat hook prerouting priority -100; jump prerouting_miniupnpd; }
}\n`

/** Runs miniupnpd on a home's router, as version 1 or 2 of the Internet Gateway Device. */
export async function upnpOn({ router }: Home, version: 1 | 2) {
  const nft = (...args: string[]): string => execFileSync('ip', router.place(['nft', ...args]).slice(1), { encoding: 'utf8' })
  nft(UPNP_CHAINS)
  const folder = await mkdtemp(join(tmpdir(), 'vivim-upnp-'))
  const settings = [
    'ext_ifname=eth0',
    'listening_ip=switch',
    'ipv6_disable=yes',
    'secure_mode=yes',
    `force_igd_desc_v1=${version === 1 ? 'yes' : 'no'}`,
    'uuid=5c1f0a52-7d3e-4b8a-9a41-2f6e8d0c3b17',
  ]
  await writeFile(join(folder, 'conf'), `${settings.join('\n')}\n`)
  const daemon = router.start(['miniupnpd', '-d', '-f', join(folder, 'conf'), '-P', join(folder, 'pid')])
  let output = ''
  daemon.stderr?.on('data', (chunk) => {
    output += chunk
  })
  await printed(daemon, /HTTP listening/)
  return {
    output: () => output,
    rules: () => nft('list', 'table', 'inet', 'filter'),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  }
}
