/**
 * Runs resources/deploy/compose.yaml in a real Docker engine, on a public host of a test's internet. The tests build on each other.
 * The images of Caddy and coturn are made from this machine's programs.
 */
import { execFile, execFileSync } from 'node:child_process'
import { chownSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { fakeDevices, recordConnections, seesAndHears, statsOf } from '../kit/browser/calls.ts'
import { launchChromiumAt } from '../kit/browser/chromium.ts'
import { press } from '../kit/browser/social-browser.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { soon, until } from '../kit/mail/nodes.ts'
import { type Host, type Internet, newInternet, withFiles } from '../kit/network/internet.ts'
import { type Docker, type DockerEngine, hasCgroupV1, startDocker } from '../kit/nodes/docker.ts'
import { currentImage, programImage } from '../kit/nodes/docker-images.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { leaveOut, requires, requiresPrograms } from '../kit/requires.ts'

const DOMAIN = 'vivim.example.org'
const slow = { timeout: 600_000 }
const folder = fileFolder()
const project = join(folder, 'deploy')
const cleanup = new AsyncDisposableStack()
let internet: Internet
let server: Host
let engine: DockerEngine
let relay: string
let nodeFolder: string
let secret: string
let turnUsers = 0

const compose: Docker = (...args) => engine.compose('--project-directory', project, ...args)
const setUp = async (...more: string[]) => JSON.parse(await compose('run', '--rm', '-T', 'setup', '--json', ...more))
const volume = (name: string): Promise<string> => engine.docker('volume', 'inspect', '--format={{.Mountpoint}}', `vivim_${name}`)
const clientOf = (account?: Did) => socketClient(join(nodeFolder, 'run/node.sock'), account)
const on = (host: Host, ...line: string[]): void => void execFileSync('ip', host.place(line).slice(1))
const withNames = (host: Host): Host => withFiles(host, { '/etc/resolv.conf': join(folder, 'resolv.conf') })

/** Sends packets through the TURN server to an echo at `peer`, as a new TURN user. Returns what coturn's test client printed. */
function throughTurn(host: Host, peer: string, ...more: string[]): Promise<string> {
  const line = [
    'turnutils_uclient',
    '-c',
    '-n',
    '2',
    '-u',
    `user${turnUsers++}`,
    '-W',
    secret,
    '-e',
    peer,
    ...more,
    server.address,
  ]
  return new Promise((resolve) => execFile('ip', host.place(line).slice(1), { timeout: 60_000 }, (_, output) => resolve(output)))
}

/** A signed-in browser at home, whose firewall allows only DNS, the node's HTTPS and the TURN port of one protocol. */
async function browserOf(account: Did, protocol: 'udp' | 'tcp'): Promise<Page> {
  const host = internet.home().host()
  const allowed = ['udp dport 53', 'tcp dport 443', `${protocol} dport 3478`].map(
    (to) => `ip daddr ${server.address} ${to} accept;`,
  )
  const chain = `type filter hook output priority 0; policy drop; oifname "lo" accept; ${allowed.join(' ')}`
  on(host, 'nft', `table inet only {\n chain outgoing { ${chain} }\n}\n`)
  const home = join(folder, protocol)
  mkdirSync(home)
  const place = (line: readonly string[]) => withNames(host).place([...line, ...fakeDevices, '--ignore-certificate-errors'])
  const context = await cleanup.use(await launchChromiumAt(home, place)).newContext({ locale: 'en' })
  await context.addInitScript(recordConnections)
  const page = await context.newPage()
  await page.goto(`https://${DOMAIN}${(await clientOf(account).call('links.create', {})).link}`)
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  return page
}

beforeEach(async (test) => {
  for (const requirement of ['network', 'nat', 'dnsmasq', 'chromium'] as const) await requires(test, requirement)
  if (!hasCgroupV1()) leaveOut(test, 'the test’s Docker engine needs cgroup v1')
  requiresPrograms(test, 'dockerd', 'docker-compose', 'debootstrap', 'iptables', 'caddy', 'turnutils_uclient')
  test.onTestFailed(async () => console.error(await compose('logs', '--no-color', '--tail=30').catch(String)))
})
afterAll(() => cleanup.disposeAsync(), 120_000)

it('starts neither the relay nor the node before the setup step', { timeout: 2_400_000 }, async () => {
  internet = cleanup.use(newInternet())
  server = internet.publicHost()
  const names = ['--no-resolv', '--no-hosts', '--local=/#/', `--host-record=${DOMAIN},${server.address}`]
  server.start(['dnsmasq', '--no-daemon', '--conf-file=/dev/null', ...names])
  writeFileSync(join(folder, 'resolv.conf'), `nameserver ${server.address}\n`)
  engine = cleanup.use(await startDocker(server, join(folder, 'engine'), '', {}))
  await engine.docker('tag', await currentImage(engine.docker, join(folder, 'build')), 'vivim')
  await programImage(engine.docker, folder, 'coturn/coturn:4.6', 'turnserver', [])
  await programImage(engine.docker, folder, 'caddy:2.11', 'caddy', [
    'ENV XDG_DATA_HOME=/data XDG_CONFIG_HOME=/config CADDY_OPTIONS=local_certs',
    'CMD ["run", "--config", "/etc/caddy/Caddyfile"]',
  ])

  cpSync(join(import.meta.dirname, '../../resources/deploy'), project, { recursive: true })
  mkdirSync(join(project, 'secrets'), { mode: 0o700 })
  writeFileSync(join(project, 'secrets/passphrase'), 'a passphrase for this test\n', { mode: 0o400 })
  chownSync(join(project, 'secrets/passphrase'), 10_001, 0)
  writeFileSync(join(project, '.env'), `VIVIM_DOMAIN=${DOMAIN}\n`)
  // The engine keeps volumes between runs.
  const removeAll = () => compose('down', '--volumes', '--timeout=0')
  await removeAll()
  cleanup.defer(async () => void (await removeAll()))

  await compose('up', '--detach')
  await soon(() => compose('logs', 'relay')).toContain('The relay has no members yet')
  await soon(() => compose('logs', 'node')).toContain('VIVIM_TURN_SECRET_FILE cannot be read')
})

it('connects the node to the relay after the setup step', slow, async () => {
  const answer = await setUp()
  relay = answer.relay
  await compose('up', '--detach', '--force-recreate')
  nodeFolder = await volume('node')
  const status = () => clientOf().call('network.status', {})
  await until(() => status().then(Boolean, () => false), 180_000)
  await soon(status).toMatchObject({ relays: [{ address: relay, state: 'connected', mailbox: true }] })
  expect(answer.members).toEqual([(await status()).peerId])
})

it('gives the TURN secret only to coturn and the node, and only in files', slow, async () => {
  secret = readFileSync(join(await volume('turn'), 'secret'), 'utf8')
  expect(secret).toMatch(/^[0-9a-f]{64}$/)
  const users = await engine.docker('ps', '--filter=volume=vivim_turn', '--format={{.Names}}')
  expect(users.split('\n').sort()).toEqual(['vivim-coturn-1', 'vivim-node-1'])
  const containers = (await compose('ps', '--quiet')).split('\n')
  expect((await engine.docker('inspect', ...containers)) + (await compose('logs'))).not.toContain(secret)
})

it('serves another node at the relay only once the setup step has added it', slow, async () => {
  const machine = cleanup.use(await newMachine(withNames(internet.home().host())))
  await using other = await userOn(machine, 'cy', [], { network: 'internet', portMapping: false, relays: [relay] })
  const status = () => other.call('network.status', {})
  await soon(status).toMatchObject({ relays: [{ state: 'refused', mailbox: false }] })

  const { peerId } = await status()
  expect(await setUp('--relay-allow', peerId)).toEqual({ relay, members: [expect.any(String), peerId] })
  await compose('restart', 'relay')
  await until(async () => (await status()).relays[0]?.mailbox === true, 180_000)
  expect(readFileSync(join(await volume('turn'), 'secret'), 'utf8')).toBe(secret)
})

it('completes a call between two browsers that can reach only the TURN server', slow, async () => {
  const ada = (await clientOf().call('account.get', {})).did
  const bo = (await clientOf().call('accounts.create', {})).did
  await clientOf(ada).call('profile.set', { handle: 'ada', name: 'Ada' })
  await clientOf(bo).call('profile.set', { handle: 'bo', name: 'Bo' })
  await clientOf(ada).call('people.follow', { who: bo })
  await clientOf(bo).call('people.follow', { who: ada })
  const [caller, called] = await Promise.all([browserOf(ada, 'udp'), browserOf(bo, 'tcp')])
  await caller.goto(`https://${DOMAIN}/people?id=${bo}`)
  await press(caller, 'Video call')
  await press(called.getByRole('region', { name: / with / }), 'Accept')
  for (const page of [caller, called]) {
    await seesAndHears(page)
    await page.getByText('Connected through a server').waitFor()
    expect((await statsOf(page)).candidates).toContain('relay')
  }
  await press(called, 'Hang up')
  await caller.getByText('Call ended').first().waitFor()
})

it('relays to a public address, but to no loopback, link-local or private one', slow, async () => {
  const [client, peer] = [internet.publicHost(), internet.publicHost()]
  const denied = ['127.9.9.9', '169.254.9.9', '10.9.9.9', '100.64.9.9', '172.16.9.9', '192.168.99.9', 'fd00::9']
  for (const address of denied) on(server, 'ip', 'address', 'add', address, 'dev', 'lo')
  server.start(['turnutils_peer', ...[...denied, '::1'].flatMap((address) => ['-L', address])])
  peer.start(['turnutils_peer', '-L', peer.address, '-L', peer.address6 ?? ''])
  const send = (addresses: string[]) => Promise.all(addresses.map((address) => throughTurn(client, address)))
  for (const output of await send([peer.address, peer.address6 ?? ''])) expect(output).toContain('tot_recv_msgs=2')
  for (const output of await send([...denied, '::1', '::ffff:10.9.9.9'])) expect(output).toContain('403 (Forbidden IP)')
})

it('refuses a TURN user who exceeds the quota, or lacks the secret', slow, async () => {
  const client = internet.publicHost()
  client.start(['turnutils_peer', '-L', client.address])
  expect(await throughTurn(client, client.address, '-m', '20')).toContain('error 486')
  expect(await throughTurn(client, client.address, '-W', 'another secret')).toContain('Cannot complete Allocation')
})
