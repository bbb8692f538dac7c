/** A cluster behind the shipped nginx recipe on a public host, and a user with only a mailbox behind a symmetric NAT. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { programPath } from '../../../resources/cluster/service.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { connectedToMail, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailAuthority, mailRelay } from '../../kit/mail/relay.ts'
import { type Host, newInternet } from '../../kit/network/internet.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { requires, requiresPrograms } from '../../kit/requires.ts'
import { postgresForTests } from '../../kit/services/postgres.ts'
import { befriend, chatTextsOf, shareChatAndRevoke, writeTo } from '../../kit/social/both-ways.ts'

const postgres = postgresForTests()

async function startNginx(host: Host, folder: string): Promise<void> {
  const { file, key } = await mailAuthority()
  const request = `req -newkey rsa:2048 -nodes -subj /CN=host -addext subjectAltName=IP:${host.address} -keyout privkey.pem -out fullchain.pem`
  execFileSync('openssl', [...request.split(' '), '-CA', file, '-CAkey', key], { cwd: folder, stdio: 'pipe' })
  const recipe = readFileSync(join(import.meta.dirname, '../../../resources/deploy/nginx.conf'), 'utf8')
  const site = recipe.replaceAll('/etc/letsencrypt/live/vivim.example.org', folder)
  writeFileSync(join(folder, 'nginx.conf'), `daemon off; master_process off; pid pid; events {} http {\n${site} }`)
  host.start([programPath('nginx'), '-p', folder, '-c', 'nginx.conf', '-e', 'stderr'])
}

it('lets a cluster account and a user behind a NAT share, chat and revoke in both directions', {
  timeout: 400_000,
}, async (test) => {
  for (const requirement of ['network', 'nat', 'mail'] as const) await requires(test, requirement)
  requiresPrograms(test, 'nginx')
  await using cleanup = new AsyncDisposableStack()
  const folder = testFolder()
  const internet = cleanup.use(newInternet())
  const server = internet.publicHost()
  await startNginx(server, folder)

  // The database is outside the test's internet, so the processes reach it through a Unix socket.
  const shared = await postgres.clusterSettings()
  const port = Number(new URL(shared.databaseUrl).port)
  const bridge = createServer((socket) => pipeline(socket, connect({ port, host: '127.0.0.1', noDelay: true }), socket, () => {}))
  await once(bridge.listen(join(folder, `.s.PGSQL.${port}`)), 'listening')
  cleanup.defer(() => void bridge.close())
  async function startProcess(port: number): Promise<string> {
    const machine = cleanup.use(await newMachine(server))
    const databaseUrl = `${shared.databaseUrl}?host=${folder}`
    await changeSettings(machine.data, {
      ...shared,
      databaseUrl,
      publicUrl: `https://${server.address}`,
      trustedProxies: ['127.0.0.1'],
    })
    const child = machine.start(['serve', '--no-link', '--port', String(port)])
    let output = ''
    child.stderr?.on('data', (piece) => (output += piece))
    await soon(() => output).toContain('Your node runs')
    return socketOf(machine)
  }
  // nginx reaches only the second process, so every poll is passed on to the first.
  await startProcess(4746)
  const socket = await startProcess(4747)
  const { did } = await socketClient(socket, undefined).call('accounts.create', {})
  const hosted = { did, call: socketClient(socket, did).call }
  await hosted.call('profile.set', { handle: 'hosted' })

  const relay = cleanup.use(await mailRelay({ host: internet.publicHost() }))
  const machine = await mailMachine([relay], internet.home('symmetric').host())
  const home = cleanup.use(await userOn(machine, 'home', [], { stunServers: [`${relay.ip}:3478`] }))
  await machine.done(['connect', '--no-ipfs', '--mail-relay', relay.name])
  await connectedToMail(home, 1)

  await befriend(hosted, home)
  await shareChatAndRevoke(hosted, home)
  await home.stop()
  await writeTo(hosted, home, 'While you were away')
  await home.start()
  await soon(() => chatTextsOf(home)).toContain('While you were away')
})
