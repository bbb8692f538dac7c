/**
 * A small internet made of network namespaces (Linux, as root): public hosts, and homes behind NAT routers. No interface
 * leads to the real network, so mDNS, UPnP and the public-looking addresses stay inside.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { withoutProxy } from './without-proxy.ts'

export interface Host {
  readonly address: string
  /** Only public hosts have one. */
  readonly address6?: string
  /** Wraps a command line so that it runs on this host. Pass it to `newMachine` as `place`. */
  place(line: readonly string[]): string[]
  /** Drops TCP and UDP packets that belong to no outgoing connection. */
  blockIncoming(): void
  /** Drops every UDP packet that arrives, also on loopback. */
  blockUdp(): void
  /** The open TCP and UDP sockets that are not on loopback, or all of them. */
  sockets(all?: boolean): string[]
  /** Starts a program that ends with the internet. */
  start(line: readonly string[], env?: NodeJS.ProcessEnv): ChildProcess
}
/** A container on a bridge network: it has an address of its own, behind its machine's NAT. */
export interface BridgedHost extends Host {
  readonly outerAddress: string
  /** Forwards TCP ports of the machine, each given as `OUTER:INNER`. */
  publish(ports: readonly string[]): void
}
export interface Home {
  readonly router: Host
  host(): Host
  bridgedHost(): BridgedHost
  /** Gives the router a new public address and forgets its connections, as after a reconnect. Returns the address. */
  renumber(): string
}
export interface Internet extends AsyncDisposable {
  publicHost(): Host
  /** A symmetric NAT picks a new port for each destination, which defeats hole punching. */
  home(nat?: 'cone' | 'symmetric'): Home
}

const INSTALLED_KUBO = '/opt/vivim-tools/kubo/bin/ipfs'
export const kuboProgram = existsSync(INSTALLED_KUBO) ? INSTALLED_KUBO : 'ipfs'

let namespaces = 0

const ip = (namespace: string, ...commands: string[]): void =>
  void execFileSync('ip', ['-n', namespace, '-batch', '-'], { input: commands.join('\n') })

/** Drops unsolicited packets as home routers do. If they reached the router itself, they would take the port of a punched hole. */
const firewall = (nat: string): string => `table ip home {
  chain outgoing { type nat hook postrouting priority 100; oifname "eth0" masquerade ${nat === 'symmetric' ? 'fully-random' : ''}; }
  chain incoming { type filter hook prerouting priority 0; iifname "eth0" ct status dnat accept; iifname "eth0" ct state new drop; }
}\n`

const HOST_FIREWALL = `table inet host {
  chain incoming { type filter hook input priority 0; iifname "eth0" meta l4proto { tcp, udp } ct state new drop; }
}\n`

const UDP_FIREWALL = `table inet udp_filter {
  chain incoming { type filter hook input priority 0; meta l4proto udp drop; }
}\n`

export function newInternet(): Internet {
  const names: string[] = []
  const children: ChildProcess[] = []
  const addSwitch = (name: string): void => ip(name, 'link add name switch type bridge mcast_snooping 0', 'link set switch up')

  function newNamespace(): string {
    const name = `vivim-net-${process.pid}-${namespaces++}`
    execFileSync('ip', ['netns', 'add', name])
    names.push(name)
    ip(name, 'link set lo up')
    return name
  }
  function newHost(uplink: string, address: string, gateway?: string): Host & { name: string } {
    const name = newNamespace()
    const port = `port${names.length}`
    ip(uplink, `link add name ${port} type veth peer name eth0 netns ${name}`, `link set ${port} master switch up`)
    // A public host has a /32, so that other public hosts do not count as its LAN.
    const route = gateway ? `via ${gateway}` : 'dev eth0'
    ip(
      name,
      'link set eth0 addrgenmode none',
      `addr add ${address}/${gateway ? 24 : 32} dev eth0`,
      'link set eth0 up',
      `route add default ${route}`,
    )
    const place = (line: readonly string[]): string[] => ['ip', 'netns', 'exec', name, ...line]
    // Node lists an interface only once the kernel reports its carrier.
    const untilUp = 'until ip link show eth0 | grep -q "state UP"; do sleep 0.05; done'
    execFileSync('ip', place(['sh', '-c', untilUp]).slice(1), { timeout: 30_000 })
    return {
      name,
      address,
      place,
      blockIncoming: () => void execFileSync('ip', place(['nft', HOST_FIREWALL]).slice(1)),
      blockUdp: () => void execFileSync('ip', place(['nft', UDP_FIREWALL]).slice(1)),
      sockets: (all = false) =>
        execFileSync('ip', place(['ss', '-Hantup']).slice(1), { encoding: 'utf8' })
          .split('\n')
          .filter((line) => line.includes('pid=') && (all || !line.includes('127.0.0.1'))),
      start(line, env) {
        const child = spawn('ip', place(line).slice(1), { env: { ...withoutProxy(), ...env } })
        child.stdout.resume()
        child.stderr.resume()
        children.push(child)
        return child
      },
    }
  }
  function addNat(router: Host & { name: string }, subnet: string, nat: string): void {
    addSwitch(router.name)
    ip(router.name, `addr add ${subnet}.1/24 dev switch`)
    const setup = ['sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward && nft "$0"', firewall(nat)]
    execFileSync('ip', router.place(setup).slice(1))
  }
  function newBridgedHost(machine: Host & { name: string }): BridgedHost {
    addNat(machine, '172.17.0', 'cone')
    const inner = newHost(machine.name, '172.17.0.2', '172.17.0.1')
    function publish(ports: readonly string[]): void {
      const rules = ports.map((pair) => `iifname "eth0" tcp dport ${pair.replace(':', ` dnat to ${inner.address}:`)};`)
      const table = `table ip published {\n chain ports { type nat hook prerouting priority -100; ${rules.join(' ')} }\n}\n`
      execFileSync('ip', machine.place(['nft', table]).slice(1))
    }
    return { ...inner, outerAddress: machine.address, publish }
  }
  const backbone = newNamespace()
  addSwitch(backbone)
  const newPublicHost = () => newHost(backbone, `11.0.0.${names.length}`)

  return {
    publicHost() {
      const host = newPublicHost()
      const address6 = `3000::${names.length}`
      ip(host.name, `addr add ${address6}/128 dev eth0 nodad`, 'route add 3000::/64 dev eth0')
      return { ...host, address6 }
    },
    home(nat = 'cone') {
      const router = newPublicHost()
      const subnet = `192.168.${names.length}`
      addNat(router, subnet, nat)
      let moves = 0
      return {
        router,
        host: () => newHost(router.name, `${subnet}.${names.length}`, `${subnet}.1`),
        bridgedHost: () => newBridgedHost(newHost(router.name, `${subnet}.${names.length}`, `${subnet}.1`)),
        renumber() {
          const address = router.address.replace('11.0.0.', `11.0.${++moves}.`)
          ip(router.name, 'addr flush dev eth0', `addr add ${address}/32 dev eth0`, 'route replace default dev eth0')
          return address
        },
      }
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(children.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'exit')))
      for (const name of names) execFileSync('ip', ['netns', 'del', name])
    },
  }
}

/** The same host with other files in /etc. */
export function withFiles(host: Host, replaced: Record<string, string>): Host {
  const mounts = Object.entries(replaced).map(([target, source]) => `mount --bind ${source} ${target} && `)
  const wrap = (line: readonly string[]) => ['sh', '-c', `${mounts.join('')}exec "$@"`, 'sh', ...line]
  return { ...host, place: (line) => host.place(wrap(line)), start: (line) => host.start(wrap(line)) }
}
