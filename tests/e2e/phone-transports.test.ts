/** A phone behind a tunnel that can read its traffic, and the same phone when the tunnel is down. */
import { randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import type { Browser, Page } from 'playwright-core'
import { beforeEach, expect, it } from 'vitest'
import { encryptedMediaType, encryptedPath } from '../../node-core/contract/http/encrypted-requests.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium, launchChromiumAt } from '../kit/browser/chromium.ts'
import { makeDevice, noteOnFirst, openHeld } from '../kit/browser/phone.ts'
import { writeOwnExport } from '../kit/exports/own-export.ts'
import { importSamples, notesOn } from '../kit/exports/sample-conversations.ts'
import { recordingProxy } from '../kit/network/recording-proxy.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { loopbackRelay } from '../kit/nodes/peer-nodes.ts'
import { type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

beforeEach((test) => requires(test, 'chromium'))

const phoneContext = (browser: Browser) => browser.newContext({ viewport: { width: 390, height: 844 }, hasTouch: true })
const connection = (page: Page) => page.locator('section', { hasText: 'This device’s connection' }).last()

/** Uploads an export that spans several frames, and waits until the node has imported it. */
async function importOnPhone(page: Page, origin: string, machine: Machine, http: PlainHttp, title: string): Promise<void> {
  const parts = [{ type: 'text' as const, text: randomBytes(300_000).toString('base64').replaceAll('+', ' ') }]
  const messages = [{ id: 'q', parent: null, role: 'user' as const, time: 2000, parts }]
  const file = await writeOwnExport(machine.folder, { key: title, title, created: 1000, messages })
  await page.goto(`${origin}/import`)
  await page.locator('input[type=file]').first().setInputFiles(file)
  await expect.poll(async () => JSON.stringify((await http.json('conversations.list')).items)).toContain(title)
}

it('with “Encrypt requests” on, a proxy between phone and node sees no token or content, and cannot replay a request', async () => {
  await using stack = new AsyncDisposableStack()
  const machine = stack.use(await newMachine())
  const ids = await importSamples(machine)
  const node = await machine.serve()
  const http = await signIn(node.link)
  const proxy = stack.use(await recordingProxy(node.origin))
  const page = await (await phoneContext(stack.adopt(await launchChromium(), (browser) => browser.close()))).newPage()

  const { link, pairing } = await http.json('pairings.create')
  await page.goto(`${proxy.origin}${link}`)
  await page.getByLabel('Encrypt requests').check()
  await page.getByRole('button', { name: 'Request access' }).click()
  const fingerprint = await page.locator('output').textContent()
  await http.json('pairings.confirm', { pairing, fingerprint })
  await page.getByText('About bread').first().waitFor()

  await page.goto(`${proxy.origin}/c/${ids.bread}`)
  await noteOnFirst(page, 'Written on the phone')
  await expect.poll(() => notesOn(http, ids.bread)).toEqual(['Written on the phone'])
  await importOnPhone(page, proxy.origin, machine, http, 'Uploaded in secret')

  // Only the event stream can tell the open page about this change.
  await page.goto(`${proxy.origin}/settings/devices`)
  await connection(page).getByText('HTTP with encrypted requests').waitFor()
  const { items } = await http.json('devices.list')
  const { did } = items.find((device: { fingerprint: string }) => device.fingerprint === fingerprint)
  await page.getByText(fingerprint ?? '').waitFor()
  await http.json('devices.rename', { device: did, name: 'Renamed elsewhere' })
  await page.getByText('Renamed elsewhere').first().waitFor()
  expect(await axeFindings(page)).toEqual([])

  const seen = proxy.transcript()
  const secrets = [link.split('=')[1], http.account, did, 'Bearer', 'accessToken', '/api/v1/', 'hydration', 'About bread']
  for (const secret of [...secrets, 'Written on', 'Uploaded in', 'Renamed']) expect(seen.includes(secret), secret).toBe(false)

  const answered = proxy.recorded.filter(({ url, received }) => url === encryptedPath && received.length > 0)
  expect(answered.length).toBeGreaterThan(10)
  for (const { sent } of answered) {
    const init = { method: 'POST', headers: { 'content-type': encryptedMediaType }, body: Buffer.concat(sent) }
    const replay = await fetch(`${node.origin}${encryptedPath}`, init)
    expect(await replay.json()).toMatchObject({ status: 409, detail: 'This request was already received.' })
  }
})

it('ends the session whose token a proxy has seen, and hides later requests, when a phone turns on “Encrypt requests”', async () => {
  await using stack = new AsyncDisposableStack()
  const node = await stack.use(await newMachine()).serve()
  const proxy = stack.use(await recordingProxy(node.origin))
  const context = await phoneContext(stack.adopt(await launchChromium(), (browser) => browser.close()))
  await makeDevice(context, proxy.origin, await signIn(node.link))
  const page = await context.newPage()
  await page.goto(`${proxy.origin}/settings/devices`)
  await connection(page).getByText('HTTP', { exact: true }).waitFor()
  const authorization = /Bearer [\w.-]+/.exec(proxy.transcript())?.[0] ?? ''
  const withSeenToken = async () => (await fetch(`${node.origin}/api/v1/devices`, { headers: { authorization } })).status
  expect(await withSeenToken()).toBe(200)

  await page.getByLabel('Encrypt requests').click()
  await expect.poll(withSeenToken).toBe(401)
  proxy.recorded.length = 0
  await page.reload()
  await page.getByText('Phone', { exact: true }).first().waitFor()
  expect(proxy.transcript()).not.toContain('/api/v1/')
})

async function freeUdpPort(): Promise<number> {
  await using socket = createSocket('udp4')
  await once(socket.bind(0, '127.0.0.1'), 'listening')
  return socket.address().port
}

/** Lets WebRTC use loopback, and keeps it from announcing the machine by mDNS. Only the last `--disable-features` counts. */
const withLoopbackWebRtc = (line: readonly string[]): string[] => [
  ...['/bin/sh', '-c'],
  'for a; do shift; case $a in --disable-features=*) a="$a,WebRtcHideLocalIpsWithMdns";; esac; set -- "$@" "$a"; done; ' +
    'exec "$0" "$@" --allow-loopback-in-peer-connection',
  ...line,
]

it.for(['directly', 'through a relay'])(
  'connects a phone to its restarted node over libp2p, by the route “%s”, when the node’s web address is unreachable',
  async (path, test) => {
    if (!soak && path !== 'directly') leaveOut(test, 'runs in the soak suite')
    if (process.platform !== 'linux' || process.arch !== 'x64') leaveOut(test, 'needs the packaged Chromium')
    await using stack = new AsyncDisposableStack()
    const machine = stack.use(await newMachine())
    const ids = await importSamples(machine)
    const tcp = '/ip4/127.0.0.1/tcp/0'
    const webRtc = `/ip4/127.0.0.1/udp/${await freeUdpPort()}/webrtc-direct`
    const relay = path === 'directly' ? undefined : stack.use(await loopbackRelay({ p2pListen: [tcp, webRtc] }))
    async function serve() {
      const node = await machine.serve(relay ? ['--p2p-listen', tcp, '--relay', relay.address] : ['--p2p-listen', webRtc])
      const http = await signIn(node.link)
      await expect.poll(async () => `${(await http.json('network.status')).addresses}`).toContain('/certhash/')
      return { node, http }
    }
    const first = await serve()
    const proxy = stack.use(await recordingProxy(first.node.origin))
    const browser = stack.adopt(await launchChromiumAt(machine.folder, withLoopbackWebRtc), (one) => one.close())
    const context = await phoneContext(browser)
    const device = await makeDevice(context, proxy.origin, first.http)
    const page = await openHeld(context, proxy.origin, 2)
    const scripts: string[] = []
    page.on('request', (request) => void scripts.push(request.url()))
    await page.goto(`${proxy.origin}/settings/devices`)
    await connection(page).getByText('Connects directly or through your relay').waitFor()
    const loadedLibp2p = () => scripts.some((url) => url.includes('/assets/libp2p-link-'))
    expect(loadedLibp2p()).toBe(false)

    proxy.fail()
    await first.node.stop()
    const { http, node } = await serve()
    await page.goto(`${proxy.origin}/settings/devices`)
    await connection(page).getByText('Peer-to-peer', { exact: true }).waitFor()
    expect(loadedLibp2p()).toBe(true)
    await page.goto(`${proxy.origin}/c/${ids.moon}`)
    await noteOnFirst(page, 'Sent without HTTPS')
    await expect.poll(() => notesOn(http, ids.moon)).toEqual(['Sent without HTTPS'])
    await importOnPhone(page, proxy.origin, machine, http, 'Uploaded over WebRTC')

    await page.goto(`${proxy.origin}/settings/devices`)
    let renames = 0
    async function renameAndWait() {
      const name = `Phone ${++renames}`
      await http.json('devices.rename', { device, name })
      await page.getByText(name, { exact: true }).first().waitFor()
    }
    await connection(page).getByText('Peer-to-peer', { exact: true }).waitFor()
    // `system/peer-link` checks that streams do not leak. The soak suite repeats that over WebRTC, with a request for each name.
    while (!relay && renames < (soak ? 35 : 1)) await renameAndWait()
    proxy.target = node.origin
    await expect.poll(() => renameAndWait().then(() => connection(page).getByText('HTTP', { exact: true }).count())).toBe(1)
  },
)

it('says so, and works from its cache without dialling, in a browser that forbids what webrtc-direct needs', async (test) => {
  if (process.platform !== 'linux' || process.arch !== 'x64') leaveOut(test, 'needs the packaged Chromium')
  await using stack = new AsyncDisposableStack()
  const machine = stack.use(await newMachine())
  await importSamples(machine)
  const node = await machine.serve(['--p2p-listen', `/ip4/127.0.0.1/udp/${await freeUdpPort()}/webrtc-direct`])
  const http = await signIn(node.link)
  await expect.poll(async () => `${(await http.json('network.status')).addresses}`).toContain('/certhash/')
  const proxy = stack.use(await recordingProxy(node.origin))
  const strict = (line: readonly string[]) =>
    withLoopbackWebRtc([...line, '--force-fieldtrials=WebRTC-NoSdpMangleUfrag/Enabled/'])
  const context = await phoneContext(stack.adopt(await launchChromiumAt(machine.folder, strict), (one) => one.close()))
  await makeDevice(context, proxy.origin, http)
  const page = await openHeld(context, proxy.origin, 2)
  await page.goto(`${proxy.origin}/settings/devices`)
  await connection(page).getByText('This browser does not allow direct connections').waitFor()
  const requested: string[] = []
  page.on('request', (request) => void requested.push(request.url()))
  proxy.fail()
  await page.goto(proxy.origin)
  await page.getByText('About bread').first().waitFor()
  expect(requested.join()).not.toContain('/assets/libp2p-link-')
})
