/** The built product behind NAT, with pebble, Chromium, snac2, OpenSSH and Caddy. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, expect, it, vi } from 'vitest'
import { type Host, newInternet } from '../../kit/network/internet.ts'
import { eventually, relayOn } from '../../kit/network/peers.ts'
import { curl, publicWeb } from '../../kit/network/public-web.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { requires, requiresPrograms } from '../../kit/requires.ts'

vi.setConfig({ testTimeout: 300_000 })
beforeEach(async (test) => {
  await requires(test, 'network')
  await requires(test, 'nat')
  requiresPrograms(test, 'pebble', 'dnsmasq', 'caddy', 'curl', 'openssl')
})

const status = (node: ProcessNode) => node.call('tunnel.status', {})
const httpStatus = (host: Host, ...args: string[]) => curl(host, '-o', '/dev/null', '-w', '%{http_code}', ...args)
const serialAt = async (host: Host, url: string) =>
  /Serial Number:(\S+)/.exec(await curl(host, '-w', '%{certs}', `${url}/healthz`))?.[1] ?? expect.unreachable('no certificate')

it('a node behind a relay tunnel is reachable over HTTPS by a browser that pairs with it and by a Fediverse follower', async (test) => {
  await requires(test, 'chromium')
  await requires(test, 'snac')
  await using internet = newInternet()
  const [server, social] = [internet.publicHost(), internet.publicHost()]
  await using web = await publicWeb(internet, { 'relay.test': server, 'social.test': social })
  const visitor = web.connected(internet.publicHost())
  await using relay = await relayOn(server, ['--ingress-domain', 'relay.test'])
  await using alice = await userOn(await newMachine(web.connected(internet.home().host())), 'alice', [], {
    acmeDirectory: web.acmeDirectory,
  })

  const up = await alice.machine.vivim(['tunnel', 'up', 'relay', '--relay', relay.address, '--json'])
  expect(up.json(), up.stdout).toMatchObject({
    state: 'up',
    reachability: 'reachable',
    federating: true,
    traits: { readers: 'nobody' },
  })
  const { url }: { url: string } = up.json()
  expect(url).toMatch(/^https:\/\/[a-z2-7]{20}\.relay\.test$/)
  expect(await httpStatus(visitor, `${url}/metrics`)).toBe('403')
  await expect(curl(visitor, '--tls-max', '1.2', url)).rejects.toThrow(/protocol version/)
  await expect(curl(visitor, 'https://nobody.relay.test')).rejects.toThrow(/\(35\)/)
  expect(await readFile(join(alice.machine.data, 'tunnel/certificate'), 'latin1')).not.toContain('PRIVATE KEY')
  // The node closes its side long before a slow visitor has read the response.
  const slow = await curl(visitor, '--limit-rate', '400k', '-H', 'connection: close', `${url}/api/v1/openapi.json`)
  expect(JSON.parse(slow).paths).toHaveProperty(['/api/v1/tunnel'])

  const { link, pairing } = (await alice.machine.done(['pair', '--json'])).json()
  expect(link.startsWith(`${url}/#pair=`)).toBe(true)
  {
    await using browser = await web.browserOn(visitor)
    const page = await (await browser.newContext({ locale: 'en', viewport: { width: 390, height: 844 } })).newPage()
    await page.goto(link)
    await page.getByLabel('Device name').fill('Phone on a train')
    await page.getByRole('button', { name: 'Request access' }).click()
    await page.getByRole('heading', { name: 'Compare the numbers' }).waitFor()
    const [claimed] = (await alice.call('pairings.list', {})).items
    await alice.call('pairings.confirm', { pairing, fingerprint: claimed?.device?.fingerprint ?? '', full: false })
    await page.getByRole('button', { name: 'Skip the introduction' }).click()
    await alice.call('library.capture', { text: 'Written at home' })
    await page.getByText('Written at home').first().waitFor()
  }

  const snac = await web.snacOn(social)
  test.onTestFailed(() => console.error(snac.log()))
  await snac.follow(`alice@${new URL(url).host}`)
  await eventually(async () => JSON.stringify(await alice.call('people.list', { relation: 'followers' }))).toContain(
    'social.test',
  )
  await alice.call('shares.create', { comment: 'Posted from behind a router', policy: { public: true } })
  await eventually(snac.timeline).toContain('Posted from behind a router')

  // Neither a restart of the node nor one of the relay changes the address or costs a certificate.
  const serial = await serialAt(visitor, url)
  expect(await alice.stop()).toBe(0)
  await relay.stop()
  await alice.start()
  await eventually(() => status(alice)).toMatchObject({ state: 'connecting', url, problem: { code: 'connection' } })
  expect(await alice.call('delivery.status', {})).toMatchObject({ publicUrl: url })
  await relay.start()
  await eventually(() => status(alice)).toMatchObject({ state: 'up', url, problem: null })
  await relay.stop()
  await relay.start()
  await eventually(() => serialAt(visitor, url)).toBe(serial)

  await alice.machine.done(['tunnel', 'down'])
  await expect(curl(visitor, url)).rejects.toThrow(/\(35\)/)
  expect(await alice.call('delivery.status', {})).toMatchObject({ publicUrl: null })
})

it('a node behind NAT is reachable over HTTPS through an SSH tunnel, with TLS ending at the SSH server or at the node', async (test) => {
  requiresPrograms(test, 'ssh', 'sshd')
  await using internet = newInternet()
  const server = internet.publicHost()
  await using web = await publicWeb(internet, { 'proxy.test': server })
  const visitor = web.connected(internet.publicHost())
  const bin = await web.sshdOn(server)
  const laptop = web.connected(internet.home().host())
  const place = (line: readonly string[]) => laptop.place(['sh', '-c', 'PATH="$0:$PATH" exec "$@"', bin, ...line])
  await using alice = await userOn(await newMachine({ ...laptop, place }), 'alice', [], { acmeDirectory: web.acmeDirectory })
  const up = (...args: string[]) => alice.machine.vivim(['tunnel', 'up', 'ssh', ...args])

  const refused = await up('nobody@proxy.test', '--url', 'https://proxy.test')
  expect([refused.code, refused.stdout]).toEqual([1, expect.stringMatching(/Permission denied.*works in a terminal/)])

  const direct = await up('root@proxy.test', '--url', 'https://alice.proxy.test', '--tls', 'node')
  expect(direct.stdout).toMatch(/leads to this node\n.*Only this node and its visitors/)
  expect(await httpStatus(visitor, 'https://alice.proxy.test/@alice')).toBe('200')

  expect((await up('root@proxy.test', '--url', 'https://proxy.test')).stdout).toContain('The operator of the SSH server can read')
  await web.proxyOn(server, 8080)
  await eventually(() => alice.call('tunnel.check', {})).toMatchObject({ state: 'up', reachability: 'reachable' })
  expect(await httpStatus(visitor, 'https://proxy.test/metrics')).toBe('403')

  // The server drops the connection.
  const [, session] =
    /127\.0\.0\.1:8080 .*pid=(\d+)/.exec(
      server.sockets(true).find((line) => line.includes('LISTEN') && line.includes(':8080')) ?? '',
    ) ?? []
  process.kill(Number(session))
  await eventually(() => server.sockets(true).join()).not.toContain(`pid=${session},`)
  await eventually(() => httpStatus(visitor, 'https://proxy.test/@alice')).toBe('200')

  // A node that is killed leaves no ssh behind to hold the port.
  await alice.kill()
  await eventually(() => server.sockets(true).filter((line) => /LISTEN.*:8080 /.test(line))).toEqual([])
  await alice.start()
  await eventually(() => httpStatus(visitor, 'https://proxy.test/@alice')).toBe('200')
})
