/** The built node as an operator runs it: configured by variables, with its output logged. */
import { spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { authorityAt, trustOnly } from '../../node-core/adapters/peer-http/authority.ts'
import { httpPeer } from '../../node-core/adapters/peer-http/transport.ts'
import { commandOptions } from '../../node-core/app/command-options.ts'
import { signUp } from '../kit/nodes/hosting.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { requires } from '../kit/requires.ts'

let machine: Machine
let http: PlainHttp
let origin: string
let output = ''
beforeAll(async () => {
  machine = await newMachine()
  Object.assign(machine.environment, { VIVIM_PORT: '0', VIVIM_LOCAL_TLS: 'true', VIVIM_PASSPHRASE_FILE: machine.passphraseFile })
  const { stdout, stderr } = machine.start(['serve', '--no-link'], { passphraseFile: null })
  for (const stream of [stdout, stderr]) stream?.on('data', (text) => (output += text))
  await vi.waitFor(() => expect(output).toContain('Write down your recovery phrase'), longPoll)
  const link = (await machine.done(['link'])).stdout.trim()
  origin = new URL(link).origin
  http = await signIn(link)
})
afterAll(() => machine[Symbol.asyncDispose]())

it('records a failed import, backup and sign-in in the log and in /metrics, without logging content or sign-in links', async () => {
  writeFileSync(join(machine.folder, 'walnut.json'), '{"walnut":1}')
  await machine.vivim(['import', 'walnut.json'])
  await machine.vivim(['backup', machine.data])
  await signIn(`${origin}/#link=${'A'.repeat(43)}`).catch(() => undefined)
  const metrics = await (await fetch(`${origin}/metrics`)).text()
  for (const operation of ['import', 'backup', 'sign-in']) {
    await expect.poll(() => output).toContain(`"operation":"${operation}","code":`)
    expect(metrics).toMatch(new RegExp(`vivim_operations_total{operation="${operation}",result="(?!ok)[a-z-]+"} 1`))
  }
  expect(metrics).toMatch(/vivim_storage_database_bytes [1-9].*vivim_storage_full 0.*vivim_sync_lag_events 0/s)
  expect(output).not.toMatch(/walnut|did:key|#link=/)
})

it('logs a sign-up without the invite’s note or the account', async () => {
  const { code } = (await machine.done(['hosting', 'invite', '--note', 'walnut', '--json'])).json()
  const { did } = await signUp(origin, code)
  await expect.poll(() => output).toContain('"operation":"sign-up"')
  expect(output).not.toMatch(/walnut|did:key/)
  await machine.done(['hosting', 'delete', did, '--yes'])
})

it('adds a shell-quoted --data option to the CLI commands that it suggests when the node has a custom data directory', async (test) => {
  await requires(test, 'terminal')
  expect((await http.json('status.get')).commandOptions).toBe(` --data ${machine.data}`)
  const awkward = "/srv/it's $HOME"
  const options = commandOptions({ dataDirectory: awkward, platform: 'linux' })
  expect(spawnSync('sh', ['-c', `printf '%s|'${options}`]).stdout.toString()).toBe(`--data|${awkward}|`)

  const phrase = (data: string) => atTerminal(machine.line(['account', 'phrase'], { data }), machine.environment)
  expect((await phrase(machine.data)).screen).toContain(`${http.account}\nData directory: ${machine.data}`)
  const other = join(machine.folder, 'other')
  expect(await phrase(other)).toMatchObject({ code: 1, screen: expect.stringContaining(`no account in ${other}`) })
  expect(existsSync(other)).toBe(false)
})

it.each([
  { declared: { 'content-length': 300 << 20 }, sent: 1 },
  { declared: {}, sent: (16 << 20) + 1 },
])(
  'answers 413 to an oversized sync request after receiving $sent bytes, without waiting for the rest of the body',
  async ({ declared, sent }) => {
    const headers = { 'authorization': `Bearer ${http.token}`, 'content-type': 'application/cbor', ...declared }
    const unfinished = request(`${origin}/api/v1/sync`, { method: 'POST', headers })
    unfinished.write(Buffer.alloc(sent))
    const [response] = await once(unfinished, 'response')
    unfinished.destroy()
    expect(response.statusCode).toBe(413)
  },
)

it('strips Unicode bidirectional overrides from CLI text output, and escapes them in JSON output', async () => {
  const text = 'invoice \u202egpj.exe'
  const { id } = await http.json('library.capture', { text, title: text })
  for (const args of [['list'], ['show', id], ['search', 'invoice']]) {
    const { stdout } = await machine.done(args)
    expect(stdout).toContain('gpj.exe')
    expect(stdout).not.toContain('\u202e')
  }
  expect((await machine.done(['list', '--json'])).stdout).toContain('invoice \\u202egpj.exe')
})

it('serves a local TLS certificate that is accepted by BoringSSL, the TLS library of Electron', async (test) => {
  await requires(test, 'boringssl')
  const secure = origin.replace('http:', 'https:')
  const { certificate = new Uint8Array() } = (await authorityAt(secure, test.signal)) ?? {}
  const root = join(machine.folder, 'root.pem')
  writeFileSync(root, new X509Certificate(certificate).toString())
  const connect = (...args: string[]) =>
    spawnSync('bssl-tool', ['client', '-connect', new URL(origin).host, '-root-certs', root, ...args], {
      input: '',
      timeout: 20_000,
    }).stderr.toString()
  expect(connect()).toContain('CERTIFICATE_VERIFY_FAILED')
  expect(connect('-server-name', trustOnly(secure, certificate).servername ?? '')).toContain('Connected.')
  expect((await httpPeer(secure, certificate).post('/api/v1/sync', '{}', test.signal)).status).toBe(401)
})
