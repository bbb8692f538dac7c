/** The shipped Caddyfile in real Caddy, with Chromium forced onto QUIC and a QUIC client that sends 0-RTT early data. */
import { execFile, spawn, spawnSync } from 'node:child_process'
import { hash, X509Certificate } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { promisify } from 'node:util'
import { chromium } from 'playwright-core'
import { afterAll, expect, it, type TestContext } from 'vitest'
import { freePort } from '../../../resources/cluster/service.ts'
import { chromiumProgram } from '../../kit/browser/chromium.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { findProgram } from '../../kit/programs.ts'
import { requires, requiresPrograms } from '../../kit/requires.ts'
import { eventually } from '../../kit/social/federated.ts'
import { shortExport } from '../../screens/conversations.ts'

const caddyfile = join(import.meta.dirname, '../../../resources/deploy/Caddyfile')
const cleanup = new AsyncDisposableStack()
afterAll(() => cleanup.disposeAsync())

/** Debian 12's own Caddy is too old, and may come first in the PATH. */
const caddy = [findProgram('caddy') ?? '', '/opt/vivim-tools/caddy/bin/caddy'].filter(existsSync).find((path) => {
  const [, minor] = /\b(?:v)?2\.(\d+)\./.exec(spawnSync(path, ['version'], { encoding: 'utf8' }).stdout) ?? []
  return Number(minor) >= 9
})

async function startSite() {
  const machine = cleanup.use(await newMachine())
  const port = await freePort()
  const host = `localhost:${port}`
  const node = await machine.serve(['--public-url', `https://${host}`, '--trusted-proxy', '127.0.0.1'])
  const env = {
    HOME: machine.folder,
    VIVIM_DOMAIN: host,
    VIVIM_UPSTREAM: new URL(node.origin).host,
    CADDY_OPTIONS: 'local_certs\nskip_install_trust\ndefault_bind 127.0.0.1\nauto_https disable_redirects',
  }
  const child = spawn(caddy ?? '', ['run', '--config', caddyfile], { env, stdio: ['ignore', 'ignore', 'pipe'] })
  const ended = once(child, 'close')
  cleanup.defer(async () => void (child.kill('SIGKILL') && (await ended)))
  let log = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => (log += text))
  const keyHash = await eventually(async () => {
    const socket = connect({ host: '127.0.0.1', port, servername: 'localhost', rejectUnauthorized: false })
    await once(socket, 'secureConnect').catch((cause: unknown) => Promise.reject(new Error(log, { cause })))
    const { publicKey } = new X509Certificate(socket.getPeerCertificate().raw)
    socket.destroy()
    return hash('sha256', publicKey.export({ type: 'spki', format: 'der' }), 'base64')
  })
  return { machine, node, host, port, keyHash, log: () => log }
}
let started: ReturnType<typeof startSite> | undefined
function site(test: TestContext): ReturnType<typeof startSite> {
  if (!caddy) requiresPrograms(test, 'caddy 2.9 or newer')
  started ??= startSite()
  return started
}

it('serves the app, the API, an upload and the event stream over HTTP/3', async (test) => {
  await requires(test, 'chromium')
  const { machine, node, host, keyHash } = await site(test)
  const { path, args } = await chromiumProgram(true)
  const quic = [
    `--origin-to-force-quic-on=${host}`,
    `--ignore-certificate-errors-spki-list=${keyHash}`,
    '--host-resolver-rules=MAP localhost 127.0.0.1',
  ]
  await using browser = await chromium.launch({ executablePath: path, args: [...args, ...quic] })
  const page = await browser.newPage({ serviceWorkers: 'block' })
  page.setDefaultTimeout(60_000)
  const session = await page.context().newCDPSession(page)
  const protocols = new Set<string | undefined>()
  session.on('Network.responseReceived', ({ response }) => response.url.includes(host) && protocols.add(response.protocol))
  await session.send('Network.enable')
  const authenticated = page.waitForRequest((request) => 'authorization' in request.headers())
  await page.goto(`https://${host}/${new URL(node.link).hash}`)
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()

  const { authorization = '' } = (await authenticated).headers()
  // Whitespace makes the upload span many QUIC packets.
  const body = `${shortExport()}${' '.repeat(2 << 20)}`
  const result = await page.evaluate(
    async ({ authorization, body }) => {
      const stream = await fetch('/api/v1/events/stream', { headers: { authorization } })
      const headers = { authorization, 'content-type': 'application/octet-stream' }
      const upload = await fetch('/api/v1/imports?name=conversations.json', { method: 'POST', headers, body })
      const reader = stream.body?.pipeThrough(new TextDecoderStream()).getReader()
      let events = ''
      // The stream never ends, so a proxy that buffered it would hang here.
      while (reader && !events.includes('import')) events += (await reader.read()).value ?? 'import stream ended'
      return { uploaded: upload.ok, events }
    },
    { authorization, body },
  )
  expect(result).toEqual({ uploaded: true, events: expect.stringMatching(/^data:.*import/m) })
  await eventually(async () => expect((await machine.done(['search', 'Lisbon'])).stdout).toContain('Lisbon'))
  expect([...protocols]).toEqual(['h3'])
})

it('serves a GET sent as HTTP/3 0-RTT early data, but answers 425 to a POST sent the same way', async (test) => {
  requiresPrograms(test, 'gtlsclient')
  const { machine, host, port } = await site(test)
  const body = join(machine.folder, 'body.json')
  await writeFile(body, '{}')

  /** Delays the client's packets after the first flight, as a real network would, so that early data arrives first. */
  async function slowLink(): Promise<number> {
    const socket = cleanup.use(createSocket('udp4'))
    let client: number | undefined
    let answered = false
    socket.on('message', (packet, from) => {
      if (from.port !== port) client = from.port
      const pass = (): void => socket.send(packet, from.port === port ? client : port, '127.0.0.1')
      if (from.port === port && !answered) setTimeout(() => (answered = true), 500)
      if (from.port === port && !answered) setTimeout(pass, 500)
      else pass()
    })
    await once(socket.bind(0, '127.0.0.1'), 'listening')
    return socket.address().port
  }
  async function statusOf(path: string, ...options: string[]): Promise<number> {
    const state = [`--session-file=${join(machine.folder, 'session')}`, `--tp-file=${join(machine.folder, 'parameters')}`]
    const target = ['localhost', String(await slowLink()), `https://${host}${path}`]
    const words = [...state, '--no-quic-dump', '--exit-on-all-streams-close', ...options, ...target]
    const { stderr } = await promisify(execFile)(findProgram('gtlsclient') ?? '', words)
    return Number(/\[:status: (\d+)\]/.exec(stderr)?.[1] ?? expect.unreachable(stderr))
  }
  const write = ['/api/v1/circles', '--http-method=POST', `--data=${body}`] as const

  // The first connection has no session to resume, so its write reaches the node, which asks for a sign-in.
  expect(await statusOf(...write)).toBe(401)
  expect(await statusOf('/healthz')).toBe(200)
  expect(await statusOf(...write)).toBe(425)
  // Caddy passes this read on, and the node refuses it because it would use up a view.
  expect(await statusOf(`/s/${'a'.repeat(26)}/package`)).toBe(425)
  expect(await statusOf(...write, '--disable-early-data')).toBe(401)
})

it('Caddy’s log contains neither the client’s address nor the URL when a proxied request fails with 502', async (test) => {
  const { node, host, port, log } = await site(test)
  await node.stop()
  const socket = connect({
    host: '127.0.0.1',
    port,
    localAddress: '127.0.0.77',
    servername: 'localhost',
    rejectUnauthorized: false,
  } as never)
  cleanup.defer(() => void socket.destroy())
  socket.write(`GET /@quillon HTTP/1.1\r\nhost: ${host}\r\n\r\n`)
  await eventually(() => expect(log()).toContain('"status":502'))
  expect(log()).not.toMatch(/quillon|127\.0\.0\.77/)
})

it('answers 425 to a POST with the “Early-Data: 1” header, but serves a GET with that header', async () => {
  await using node = await socialNode()
  const headers = { 'early-data': '1' }
  const refused = await fetch(`${node.url}/inbox`, { method: 'POST', headers, body: '{}' })
  expect([refused.status, (await refused.json()).code]).toEqual([425, 'too-early'])
  expect((await fetch(`${node.url}/healthz`, { headers })).status).toBe(200)
})
