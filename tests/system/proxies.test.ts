/** The shipped recipes, and the usual mistakes, with a real nginx and Traefik in front of one node. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeEach, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { api } from '../../node-core/contract/api/index.ts'
import { livePath } from '../../node-core/contract/http/live.ts'
import { toRequest } from '../../node-core/contract/http/request.ts'
import { createService, freePort, programPath, type Service } from '../../resources/cluster/service.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { type Machine, newMachine, type Serving } from '../kit/nodes/machine.ts'
import { requiresPrograms } from '../kit/requires.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })
const RATE_LIMIT = 40
const run = promisify(execFile)
const folder = fileFolder()
const certificate = join(folder, 'fullchain.pem')
let machine: Machine
let node: Serving
let proxy: Service | undefined
let port: number
let plainPort: number
let url: string
const serve = (): Promise<Serving> => machine.serve(['--public-url', url, '--trusted-proxy', '127.0.0.1'])

beforeEach(async (context) => {
  requiresPrograms(context, 'nginx', 'openssl', 'curl')
  if (machine) return
  await run(
    'openssl',
    'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout privkey.pem -out fullchain.pem'.split(
      ' ',
    ),
    { cwd: folder },
  )
  port = await freePort()
  plainPort = await freePort()
  url = `https://localhost:${port}`
  machine = await newMachine()
  Object.assign(machine.environment, { NODE_EXTRA_CA_CERTS: certificate, VIVIM_RATE_LIMIT: String(RATE_LIMIT) })
  node = await serve()
})
afterAll(async () => {
  await proxy?.kill()
  await machine?.[Symbol.asyncDispose]()
})

/** A shipped file, with only its names, paths and ports replaced. */
const shipped = (name: string): string =>
  readFileSync(join(import.meta.dirname, '../../resources/deploy', name), 'utf8')
    .replaceAll(/\/etc\/(letsencrypt\/live\/vivim.example.org|traefik)/g, folder)
    .replaceAll('vivim.example.org', 'localhost')
    .replaceAll(/ *listen \[::\].*\n/g, '')
    .replace('listen 80', `listen 127.0.0.1:${plainPort}`)
    .replace(/(listen |"):?443/, (_, before) => `${before}127.0.0.1:${port}`)
    .replace('http://127.0.0.1:4747', node.origin)

const curl = async (...args: string[]): Promise<string> =>
  (await run('curl', ['--silent', '--noproxy', '*', '--cacert', certificate, ...args])).stdout
const statusOf = (path: string, ...args: string[]): Promise<string> =>
  curl('-o', '/dev/null', '-w', '%{http_code}', ...args, url + path)

async function start(program: string, ...args: string[]): Promise<void> {
  await proxy?.kill()
  proxy = createService({
    program: programPath(program),
    args,
    cwd: folder,
    logFile: join(folder, 'log'),
    ready: async () => (await statusOf('/healthz')) === '200',
  })
  await proxy.start()
}

/** Starts nginx with the recipe, or with only `lines` beside `proxy_pass`. */
function nginx(lines?: string): Promise<void> {
  const recipe = shipped('nginx.conf')
  const site =
    lines === undefined
      ? recipe
      : recipe.replace(/client_max_body_size.*/s, () => `location / { proxy_pass ${node.origin}; ${lines} } }`)
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join(' ')
  writeFileSync(join(folder, 'nginx.conf'), `daemon off; master_process off; pid pid; events {} http { ${paths}\n${site} }`)
  return start('nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'stderr')
}

function traefik(): Promise<void> {
  for (const name of ['traefik.yaml', 'vivim.yaml']) writeFileSync(join(folder, name), shipped(`traefik/${name}`))
  return start('traefik', '--configFile=traefik.yaml')
}

async function diagnosis(): Promise<string> {
  const { findings } = (await machine.done(['doctor', '--json'])).json() as { findings: { what: string }[] }
  return findings.flatMap(({ what }) => (/proxy/.test(what) ? what : [])).join('\n')
}

it.for(['nginx', 'traefik'] as const)(
  'signs in at the public URL, passes WebSockets and uploads, and hides /metrics with the recipe for %s',
  async (name, context) => {
    requiresPrograms(context, name)
    await { nginx, traefik }[name]()
    expect(await diagnosis()).toBe(`The proxy at ${url} passes on client addresses, WebSockets and uploads.`)
    const [origin, secret] = (await machine.done(['link', '--json'])).json().link.split('/#link=')
    expect(origin).toBe(url)
    const { accessToken } = JSON.parse(
      await curl(
        '--json',
        JSON.stringify({ secret }),
        '-H',
        `origin: ${url}`,
        url + toRequest(api['auth.link'], { secret }).target,
      ),
    )
    const socket = new WebSocket(url + livePath, {
      origin: url,
      ca: readFileSync(certificate),
      headers: { authorization: `Bearer ${accessToken}` },
    })
    await once(socket, 'open')
    socket.terminate()
    expect(await statusOf('/metrics')).toBe('403')
    expect((await fetch(`${node.origin}/metrics`)).status).toBe(200)
  },
)

it('redirects plain HTTP with the recipe for nginx', async () => {
  await nginx()
  expect(await curl('-o', '/dev/null', '-w', '%{redirect_url}', `http://localhost:${plainPort}/feed?a=1`)).toBe(
    'https://localhost/feed?a=1',
  )
})

it('opens the app for 2,000 Japanese characters from a share sheet, behind the recipe for nginx', async () => {
  await nginx()
  expect(await statusOf(`/import/paste?text=${encodeURIComponent('あ'.repeat(2000))}`, '-H', 'accept: text/html')).toBe('200')
})

it('announces the public address, and does not blame the proxy while no account has a profile', async () => {
  expect(node.output()).toContain(`Public address: ${url}`)
  const { checks } = (await machine.vivim(['doctor', 'network', '--json'])).json()
  expect(checks.at(-1)).toMatchObject({ route: 'web', status: 'off', remedy: expect.stringContaining('vivim profile set') })
})

it('names the missing WebSockets and the upload limit with Debian’s proxy_params', async () => {
  // Newer versions of that file drop the port, which only this test has.
  await nginx('include /etc/nginx/proxy_params; proxy_set_header X-Forwarded-Host $http_host;')
  expect(await diagnosis()).toMatch(/^.*WebSockets, so.*\n.*upload of 3 MB.*$/)
})

it.for([
  { version: '1.0', scraper: 200, named: /X-Forwarded-For.*X-Forwarded-Proto.*Host header/s },
  { version: '1.1', scraper: 403, named: /cannot be told from those of a local program/ },
])(
  'hides /metrics and limits the rate behind a proxy_pass without headers that speaks HTTP/$version',
  async ({ version, scraper, named }) => {
    await node.stop()
    node = await serve()
    await nginx(`proxy_http_version ${version};`)
    expect(await statusOf('/metrics')).toBe('403')
    expect((await fetch(`${node.origin}/metrics`)).status).toBe(scraper)
    expect(await diagnosis()).toMatch(named)
    expect(await curl(`${url}/.well-known/did.json?[1-${RATE_LIMIT + 1}]`)).toContain('too-many-requests')
  },
)
