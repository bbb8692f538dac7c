/** DNS, a certificate authority (pebble) and servers for a test internet. Each process sees them in a mount namespace of its own. */
import { execFile } from 'node:child_process'
import { appendFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Browser } from 'playwright-core'
import { launchChromiumAt } from '../browser/chromium.ts'
import { findProgram } from '../programs.ts'
import type { Host, Internet } from './internet.ts'
import { eventually } from './peers.ts'

/** Runs a program to its end, and returns its output. */
export async function run([program = '', ...args]: readonly string[], input = ''): Promise<string> {
  const running = promisify(execFile)(program, args, { maxBuffer: 64 << 20 })
  running.child.stdin?.on('error', () => {}).end(input)
  return (await running).stdout
}

export const curl = (host: Host, ...args: string[]): Promise<string> =>
  run(host.place(['curl', '-sS', '--noproxy', '*', '--max-time', '60', ...args]))

/** `domains` maps a domain, with all names below it, to its host. */
export async function publicWeb(internet: Internet, domains: Record<string, Host>) {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-web-'))
  const path = (name: string): string => join(folder, name)
  const services = internet.publicHost()
  const [cert, key, trusted] = [path('server.pem'), path('server.key'), path('trusted.pem')]
  await writeFile(path('resolv.conf'), `nameserver ${services.address}\n`)
  await run([
    ...['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=test'],
    ...[
      '-addext',
      'subjectAltName=DNS:ca.test,DNS:social.test,DNS:proxy.test,DNS:login.tailscale.com,DNS:*.tail0000.ts.net,DNS:*.trycloudflare.com,DNS:claude.ai,DNS:chatgpt.com',
      '-keyout',
      key,
      '-out',
      cert,
    ],
  ])
  await writeFile(trusted, await readFile(cert))

  /** The same host, with this DNS server and these authorities. */
  function connected(host: Host): Host {
    const mounts =
      'mount --bind "$0/resolv.conf" /etc/resolv.conf && mount --bind "$0/trusted.pem" /etc/ssl/certs/ca-certificates.crt'
    const wrap = (line: readonly string[]): string[] => [
      ...['sh', '-c', `${mounts} && NODE_EXTRA_CA_CERTS="$0/trusted.pem" exec "$@"`, folder],
      ...line,
    ]
    return { ...host, place: (line) => host.place(wrap(line)), start: (line, env) => host.start(wrap(line), env) }
  }

  // With `--local`, a query for IPv6 gets an empty answer. musl's resolver gives up on “no such name”.
  const records = Object.entries({ ...domains, 'ca.test': services }).flatMap(([name, host]) => [
    `--address=/${name}/${host.address}`,
    `--local=/${name}/`,
  ])
  services.start(['dnsmasq', '--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--local=/#/', ...records])
  const pebble = { listenAddress: ':443', managementListenAddress: ':15000', certificate: cert, privateKey: key, tlsPort: 443 }
  await writeFile(path('pebble.json'), JSON.stringify({ pebble }))
  services.start(['pebble', '-config', path('pebble.json'), '-dnsserver', `${services.address}:53`], {
    PEBBLE_VA_NOSLEEP: '1',
    PEBBLE_WFE_NONCEREJECT: '0',
  })
  const root = () => curl(connected(services), 'https://ca.test:15000/roots/0')
  await eventually(root).toContain('BEGIN CERTIFICATE')
  await writeFile(path('root.pem'), await root())
  await appendFile(trusted, await readFile(path('root.pem')))

  /** Ends TLS on port 443 for a name of the test certificate, and forwards to a loopback port. */
  async function proxyOn(host: Host, port: number): Promise<void> {
    const file = path(`Caddyfile-${host.address}`)
    await writeFile(file, `{\nadmin off\nauto_https off\n}\n:443 {\ntls ${cert} ${key}\nreverse_proxy 127.0.0.1:${port}\n}\n`)
    const env = { XDG_DATA_HOME: folder, XDG_CONFIG_HOME: folder }
    host.start([findProgram('caddy') ?? 'caddy', 'run', '--adapter', 'caddyfile', '--config', file], env)
  }

  return {
    acmeDirectory: 'https://ca.test/dir',
    connected,
    proxyOn,
    /** A browser that trusts pebble and the test servers, as real ones trust public authorities, and nothing of the node's. */
    async browserOn(host: Host): Promise<Browser> {
      const home = path(`browser-${host.address}`)
      const store = join(home, '.pki/nssdb')
      await mkdir(store, { recursive: true })
      await run(['certutil', '-d', `sql:${store}`, '-N', '--empty-password'])
      await run(['certutil', '-d', `sql:${store}`, '-A', '-t', 'C,,', '-n', 'pebble', '-i', path('root.pem')])
      await run(['certutil', '-d', `sql:${store}`, '-A', '-t', 'CP,,', '-n', 'servers', '-i', cert])
      return await launchChromiumAt(home, connected(host).place)
    },
    /** Runs snac2 at https://social.test, with the user bob. */
    async snacOn(host: Host) {
      const data = path('snac')
      await run(['snac', 'init', data], '127.0.0.1\n8001\nsocial.test\n\n\n')
      const password = /password is (\S+)/.exec(await run(['snac', 'adduser', data, 'bob']))?.[1]
      let log = ''
      connected(host)
        .start(['snac', 'httpd', data], { DEBUG: '1' })
        .stderr?.on('data', (piece) => (log += piece))
      await proxyOn(host, 8001)
      const admin = (page: string, ...args: string[]) =>
        curl(connected(host), '--fail', '-u', `bob:${password}`, ...args, `https://social.test/bob/admin${page}`)
      await eventually(() => admin('')).toContain('bob')
      return {
        follow: (who: string) => admin('/action', '-d', 'action=Follow', '--data-urlencode', `actor=${who}`),
        timeline: () => admin(''),
        log: (): string => log,
      }
    },
    /** Runs OpenSSH. Returns a folder for the client's PATH, whose `ssh` uses a test key in place of the user's. */
    async sshdOn(host: Host): Promise<string> {
      for (const name of ['host-key', 'user-key']) await run(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', path(name)])
      await writeFile(path('known_hosts'), `* ${await readFile(path('host-key.pub'), 'utf8')}`)
      const server = [
        `HostKey ${path('host-key')}`,
        `AuthorizedKeysFile ${path('user-key.pub')}`,
        'StrictModes no',
        'PidFile none',
      ]
      await writeFile(path('sshd_config'), [...server, 'GatewayPorts clientspecified', 'UsePAM yes', ''].join('\n'))
      const start = 'mount -t tmpfs none /run && mkdir /run/sshd && exec "$0" -D -e -f "$1"'
      host.start(['sh', '-c', start, findProgram('sshd') ?? 'sshd', path('sshd_config')])
      const client = `-F /dev/null -i ${path('user-key')} -o IdentitiesOnly=yes -o IdentityAgent=none -o UserKnownHostsFile=${path('known_hosts')}`
      await mkdir(path('bin'))
      await writeFile(path('bin/ssh'), `#!/bin/sh\nexec ${findProgram('ssh')} ${client} "$@"\n`, { mode: 0o755 })
      await eventually(() => host.sockets().join()).toContain(':22 ')
      return path('bin')
    },
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true, maxRetries: 5 }),
  }
}
