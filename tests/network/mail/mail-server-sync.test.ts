/** The routes by which a laptop syncs with a server, on the built product. The tests are the steps of one story. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { fileFolder } from '../../kit/cleanup.ts'
import { connectedToMail, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailAuthority, mailRelay } from '../../kit/mail/relay.ts'
import { type Host, newInternet, withFiles } from '../../kit/network/internet.ts'
import type { Machine } from '../../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { setUpWith } from '../../kit/requires.ts'
import { startMcp, writeAgentSession } from '../../kit/services/agent-history.ts'

const NUMBER = /\d{4} \d{4} \d{4}/
const folder = fileFolder()
const slow = { timeout: 180_000 }
let laptop: ProcessNode
let server: Machine
let hosts: Record<'desk' | 'nas' | 'router', Host>

const at = (name: string): string => join(folder, name)
const clientOf = (machine: Machine) => socketClient(socketOf(machine), undefined)
const add = (machine: Machine, content: string) =>
  machine.done(['import', '-'], { input: JSON.stringify([{ role: 'user', content }]) })
/** Mail does not carry imported conversations, so finding one shows a direct connection. */
const finds = (machine: Machine, q: string) =>
  soon(async () => (await clientOf(machine).call('search.find', { q })).items.length).toBeGreaterThan(0)

setUpWith(['network', 'nat', 'mail'], async (cleanup) => {
  const internet = cleanup.use(newInternet())
  const relay = cleanup.use(await mailRelay({ host: internet.publicHost() }))
  relay.rules.rate = { perMinute: 6000, burst: 1000 }
  const home = internet.home()
  const nas = home.host()
  // This stands in for the system's mDNS resolver.
  writeFileSync(at('hosts'), `127.0.0.1 localhost\n${nas.address} nas.local\n`)
  hosts = { nas, router: home.router, desk: withFiles(home.host(), { '/etc/hosts': at('hosts') }) }
  const settings = { mail: true, network: 'internet', ipfs: false, publicStun: false, portMapping: false } as const
  laptop = cleanup.use(await userOn(await mailMachine([relay], hosts.desk), 'ada', [], settings))
  server = cleanup.use(await mailMachine([relay], nas))
  await connectedToMail(laptop, 1)
})

/** A NAS's reverse proxy, at the router's public address. */
async function startProxy(): Promise<void> {
  const { file, key } = await mailAuthority()
  const request = `req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=proxy -addext basicConstraints=CA:false -addext subjectAltName=IP:${hosts.router.address}`
  execFileSync('openssl', [...request.split(' '), '-CA', file, '-CAkey', key, '-keyout', at('key'), '-out', at('cert')], {
    stdio: 'ignore',
  })
  const script = `const [key, cert] = process.argv.slice(1).map((file) => fs.readFileSync(file))
    const upstream = () => tls.connect(8747, '${hosts.nas.address}', { rejectUnauthorized: false })
    tls.createServer({ key, cert }, (socket) => stream.pipeline(socket, upstream(), socket, () => {})).listen(443)`
  hosts.router.start([process.execPath, '-e', script, at('key'), at('cert')])
}
const dropOnLaptop = (match: string) =>
  execFileSync(
    'ip',
    hosts.desk.place(['nft', `table ip away {\n chain out { type filter hook output priority 0; ${match} drop; }\n}\n`]).slice(1),
  )

it('syncs a node that starts from the recovery phrase and a link', slow, async () => {
  await add(laptop.machine, 'Count the walnuts')
  writeFileSync(at('phrase'), (await laptop.call('account.phrase', {})).phrase)
  const { pairing, computerLink } = await laptop.call('pairings.create', {})
  const child = server.start(['serve', '--no-link', '--phrase-file', at('phrase'), '--join', computerLink ?? ''])
  onTestFinished(async () => void (child.kill() && (await once(child, 'exit'))))
  let log = ''
  child.stderr?.on('data', (text) => {
    log += text
  })
  await soon(() => log).toMatch(NUMBER)
  await laptop.call('pairings.confirm', { pairing, fingerprint: NUMBER.exec(log)?.[0] ?? '' })
  await soon(() => log).toContain('Your node runs')
  await finds(server, 'walnuts')
  await add(server, 'Roast the almonds')
  await finds(laptop.machine, 'almonds')
  expect((await laptop.call('devices.list', {})).items).toHaveLength(2)
})

it('reaches a home server by its .local name', slow, async () => {
  // Leave only the server's HTTPS port, as a container does.
  dropOnLaptop(`ip daddr ${hosts.nas.address} th dport != 8747`)
  server.start(['serve', '--home-server', 'nas.local:8747', '--public-url', `https://${hosts.router.address}`])
  await soon(async () => (await laptop.call('nodes.list', {})).items).toMatchObject([
    { url: 'https://nas.local:8747', state: 'live' },
  ])
  const via = (await laptop.call('servers.list', {})).items[0]?.id
  expect((await laptop.call('pairings.list', { via })).addresses).toContain('https://nas.local:8747')
  await soon(async () => JSON.stringify(await laptop.call('shares.web-address', {}))).toContain(hosts.router.address)
})

it('syncs a node that only an agent has started', slow, async () => {
  const { machine } = laptop
  const work = (prompt: string) => writeAgentSession(join(machine.folder, 'home'), 'claude-code', machine.folder, prompt)
  work('Find the bowl')
  await machine.done(['watch', 'add', 'claude-code'])
  await laptop.stop()
  work('Shell the hazelnuts')
  await add(server, 'Salt the cashews')
  await using mcp = await startMcp(machine, hosts.desk.place(machine.line(['mcp'])))
  await mcp.call('list_conversations')
  await finds(machine, 'cashews')
  await finds(server, 'hazelnuts')
})

it('syncs at the server’s web address when its LAN address does not answer', slow, async () => {
  await startProxy()
  dropOnLaptop(`ip daddr ${hosts.nas.address}`)
  await add(server, 'Chop the pecans')
  await laptop.start()
  await finds(laptop.machine, 'pecans')
  await soon(async () => (await laptop.call('nodes.list', {})).items).toMatchObject([{ state: 'live' }])
  await soon(() => hosts.desk.sockets().join()).toContain(`${hosts.router.address}:443`)
})
