/**
 * Fresh nodes on networks that stand between them and their relays. Each node's firewall lets it reach only its gateway, on which
 * HAProxy plays the VPN, the NAT64 router or the inspecting program, or Tinyproxy runs.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileFolder } from '../../kit/cleanup.ts'
import { connectedToMail, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { type Host, type Internet, newInternet, withFiles } from '../../kit/network/internet.ts'
import { run } from '../../kit/network/public-web.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { findProgram } from '../../kit/programs.ts'
import { requires, requiresPrograms, setUpWith } from '../../kit/requires.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

const folder = fileFolder()
const RELAY = 'relay.test'
const PASSWORD = 'hunter2hunter2'
let internet: Internet
let relayHost: Host
let relay: TestRelay
let friend: Promise<ProcessNode> | undefined
let shared: AsyncDisposableStack
let files = 0

setUpWith('mail', async (cleanup) => {
  shared = cleanup
})

async function file(text: string): Promise<string> {
  const path = join(folder, String(files++))
  await writeFile(path, text)
  return path
}
const listening = (host: Host, port: number) => soon(() => host.sockets().join()).toContain(`:${port} `)

async function haproxy(host: Host, sections: string[], port: number): Promise<void> {
  const defaults =
    'global\n maxconn 100\n nbthread 1\ndefaults\n mode tcp\n timeout connect 5s\n timeout client 5m\n timeout server 5m\n'
  host.start([findProgram('haproxy') ?? '', '-db', '-f', await file(`${defaults}${sections.join('\n')}\n`)])
  await listening(host, port)
}
/** Passes the mail ports of `address` on to the relay. */
const forward = (gateway: Host, address: string, bind = '', server = '') =>
  haproxy(
    gateway,
    [465, 993].map((port) => `listen p${port}\n bind ${address}:${port} ${bind}\n server relay ${relay.ip}:${port} ${server}`),
    993,
  )

async function dns(host: Host, answer: string): Promise<string> {
  host.start([
    'dnsmasq',
    '--no-daemon',
    '--conf-file=/dev/null',
    '--no-resolv',
    '--no-hosts',
    '--local=/#/',
    `--address=/${RELAY}/${answer}`,
  ])
  await listening(host, 53)
  return await file(`nameserver ${host.address}\n`)
}

async function userAt(host: Host, handle: string, environment: Record<string, string> = {}): Promise<ProcessNode> {
  const machine = await mailMachine([relay], host)
  Object.assign(machine.environment, environment)
  return await userOn(machine, handle, [], { mail: true })
}

/** Starts the relay and a friend on an ordinary network at the first call. Returns a gateway, and a host that can reach only it. */
async function network(test: Parameters<typeof requires>[0]) {
  for (const requirement of ['network', 'nat', 'dnsmasq'] as const) await requires(test, requirement)
  requiresPrograms(test, 'haproxy', 'tinyproxy')
  friend ??= (async () => {
    internet = shared.use(newInternet())
    relayHost = internet.publicHost()
    relay = shared.use(await mailRelay({ host: relayHost, domain: RELAY }))
    const host = internet.publicHost()
    const user = shared.use(await userAt(withFiles(host, { '/etc/hosts': await file(`${relay.ip} ${RELAY}\n`) }), 'friend'))
    await connectedToMail(user, 1)
    return user
  })()
  await friend
  const [gateway, host] = [internet.publicHost(), internet.publicHost()]
  const rules = `ip daddr ${gateway.address} accept; ip daddr 11.0.0.0/8 reject; ip6 daddr 3000::/64 reject;`
  await run(host.place(['nft', `table inet closed { chain out { type filter hook output priority 0; ${rules} }; }`]))
  return { gateway, host }
}

const doctor = async (user: ProcessNode): Promise<string> => (await user.machine.vivim(['doctor', 'network'])).stdout

async function exchangesMessages(user: ProcessNode): Promise<void> {
  const other = await friend
  if (!other) throw new Error('There is no friend yet.')
  await connectedToMail(user, 1)
  await user.call('invites.accept', { text: (await other.call('invites.create', {})).link })
  await soon(async () => (await user.call('invites.connections', {})).items).toMatchObject([{ state: 'connected' }])
  const { id } = await user.call('shares.create', { comment: 'From here', policy: { people: [other.did] } })
  await soon(() => feedIds(other)).toContain(id)
  await other.call('feed.reply', { id, text: 'Got it' })
  await soon(() => replyTexts(user, id)).toEqual(['Got it'])
}

it('gets a mailbox and exchanges messages behind a VPN that answers DNS from 198.18.0.0/15', async (test) => {
  const { gateway, host } = await network(test)
  await run(gateway.place(['ip', 'addr', 'add', '198.18.0.7/32', 'dev', 'eth0']))
  await forward(gateway, '198.18.0.7')
  await using user = await userAt(withFiles(host, { '/etc/resolv.conf': await dns(gateway, '198.18.0.7') }), 'vpn')
  await exchangesMessages(user)
  expect(await doctor(user)).toMatch(/came back.*A VPN answers/)
})

it('gets a mailbox and exchanges messages on a network with DNS64', async (test) => {
  const { gateway, host } = await network(test)
  const translated = `64:ff9b::${relay.ip}`
  await run(gateway.place(['ip', 'addr', 'add', `${translated}/128`, 'dev', 'eth0', 'nodad']))
  await run(host.place(['ip', 'route', 'add', '64:ff9b::/96', 'dev', 'eth0']))
  await forward(gateway, translated)
  await using user = await userAt(withFiles(host, { '/etc/resolv.conf': await dns(gateway, translated) }), 'dns64')
  await exchangesMessages(user)
  expect(await doctor(user)).toMatch(/came back.*DNS64/)
})

it('names the issuer where TLS is inspected, and exchanges messages once the system trusts it', async (test) => {
  const { gateway, host } = await network(test)
  const [root, rootKey, leaf, store] = [await file(''), await file(''), await file(''), await file('')]
  const request = ['openssl', 'req', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes']
  await run([...request, '-x509', '-subj', '/CN=Example Antivirus Root', '-keyout', rootKey, '-out', root])
  const names = ['-subj', `/CN=${RELAY}`, '-addext', `subjectAltName=DNS:${RELAY}`]
  await run([...request, '-CA', root, '-CAkey', rootKey, ...names, '-keyout', `${leaf}.key`, '-out', leaf])
  await forward(gateway, gateway.address, `ssl crt ${leaf}`, 'ssl verify none')
  const replaced = { '/etc/resolv.conf': await dns(gateway, gateway.address), '/etc/ssl/certs/ca-certificates.crt': store }
  await using user = await userAt(withFiles(host, replaced), 'inspected')
  expect(await doctor(user)).toContain('The certificate is from “Example Antivirus Root”, which is not trusted.')

  await writeFile(store, await readFile(root))
  await user.stop()
  await user.start()
  expect(await doctor(user)).toMatch(/came back.*“Example Antivirus Root”, which this computer trusts/)
  await exchangesMessages(user)
})

it('names a wrong password where only a proxy leads out, and exchanges messages on port 443 with the right one', async (test) => {
  const { gateway, host } = await network(test)
  const byProtocol = [
    `frontend shared\n bind ${relay.ip}:443\n tcp-request inspect-delay 5s\n tcp-request content accept if { req.ssl_hello_type 1 }`,
    ' use_backend imap if { req.ssl_alpn imap }\n use_backend smtp if { req.ssl_alpn smtp }',
    `backend imap\n server relay ${relay.ip}:993\nbackend smtp\n server relay ${relay.ip}:465`,
  ]
  await haproxy(relayHost, byProtocol, 443)
  const settings = await file(`Port 3128\nTimeout 600\nConnectPort 443\nBasicAuth ada ${PASSWORD}\n`)
  withFiles(gateway, { '/etc/hosts': await file(`${relay.ip} ${RELAY}\n`) }).start(['tinyproxy', '-d', '-c', settings])
  await listening(gateway, 3128)
  const proxy = `${gateway.address}:3128`
  const withoutDns = withFiles(host, { '/etc/resolv.conf': await file(`nameserver ${gateway.address}\n`) })
  await using user = await userAt(withoutDns, 'proxied', { HTTPS_PROXY: `http://ada:not${PASSWORD}@${proxy}` })
  const refused = await doctor(user)
  expect(refused).toContain(`The proxy ${proxy} needs a valid user name and password.`)
  expect(refused + user.output()).not.toContain(PASSWORD)

  await user.stop()
  user.machine.environment['HTTPS_PROXY'] = `http://ada:${PASSWORD}@${proxy}`
  await user.start()
  expect(await doctor(user)).toMatch(new RegExp(`came back.*through the proxy ${proxy}`))
  await exchangesMessages(user)
})
