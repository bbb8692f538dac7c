/** The Windows build of Node runs the headless package under Wine. Each test continues from the one before. */
import { spawn } from 'node:child_process'
import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { json } from 'node:stream/consumers'
import { afterAll, beforeEach, expect, it, vi } from 'vitest'
import { wordsIn, writeExport } from '../kit/exports/written-exports.ts'
import { addresses, type Network, newNetwork } from '../kit/network/network.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { hasWine, profile, startWindows, type Windows } from '../kit/nodes/wine.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

vi.setConfig({ testTimeout: 600_000, hookTimeout: 600_000 })
const longPoll = { timeout: 120_000, interval: 500 }
const flags = ['--port', '0', '--network', 'lan']
const data = `${profile}\\AppData\\Roaming\\vivim`
const documents = 'Documents\\Données d’été'
const cleanup = new AsyncDisposableStack()
let network: Network
let windows: Windows
let serving: Awaited<ReturnType<Windows['serve']>>
let word: string
let booted: Promise<void> | undefined

async function boot(): Promise<void> {
  network = cleanup.use(newNetwork())
  windows = cleanup.use(await startWindows((line) => network.at('node', line)))
  serving = await windows.serve(flags)
}
beforeEach(async (context) => {
  if (!soak) leaveOut(context, 'runs in the soak suite')
  if (!hasWine()) leaveOut(context, 'Wine is not set up: run resources/scripts/wine-debian.sh')
  await requires(context, 'network')
  booted ??= boot()
  await booted
})
afterAll(() => cleanup.disposeAsync())

const ask = async (...args: string[]) => (await windows.vivim([...args, '--json'])).json()
const hits = async (text: string, ...args: string[]): Promise<number> => (await ask('search', text, ...args)).total
/** Reads from the API through the named pipe, for what the CLI shows only in a terminal. */
async function getOverPipe(path: string) {
  const socketPath = `\\\\.\\pipe\\vivim-${await readFile(windows.pathOf(`${data}\\run\\pipe`), 'utf8')}`
  const request = JSON.stringify({ socketPath, path: `/api/v1/${path}`, host: 'localhost' })
  return (await windows.script(`require('node:http').get(${request}, (answer) => answer.pipe(process.stdout))`)).json()
}

it('stores the node’s keys in the Windows Credential Manager instead of a file', async () => {
  expect((await windows.script('console.log(process.platform, process.versions.node)')).stdout).toMatch(/^win32 24\./)
  expect(await readdir(windows.pathOf(data))).not.toContain('keychain.json')
  expect(JSON.stringify(await getOverPipe('status'))).toContain('Windows Credential Manager')
})

it('passes the self-test, except for what Wine lacks: QUIC’s sockets, and PowerShell for Codex’s hook', async () => {
  const parts: { part: string; state: string }[] = (await windows.vivim(['self-test', '--json'], { code: 1 })).json().parts
  const others = parts.filter(({ state }) => state !== 'ok').map(({ part, state }) => [part, state])
  // Wine's powershell.exe is a stub, which runs nothing.
  expect(Object.fromEntries(others)).toEqual({ QUIC: 'unavailable', hook: 'failed' })
})

it('imports a ChatGPT export from a Windows path with spaces and accents, and makes its messages searchable', async () => {
  await mkdir(windows.pathOf(documents))
  const { path, truth } = writeExport(windows.pathOf(documents), 'chatgpt', { seed: 1, conversations: 12 })
  // The generator damages one conversation, which gives exit code 3.
  const report = (await windows.vivim(['import', `${documents}\\chatgpt-1.zip`, '--json'], { code: 3 })).json()
  expect(report.messages.total).toBe(truth.messages)
  ;[word = ''] = await wordsIn(path)
  expect(await hits(word)).toBeGreaterThan(0)
  await windows.vivim(['import', '-'], { input: 'User: Qui dort là ?\r\n\r\nAssistant: Un écureuil.\r\n' })
  expect(await hits('écureuil')).toBeGreaterThan(0)
})

it('imports new messages as a watched Claude Code session file grows, and shares the session with “share --last”', async () => {
  const file = windows.pathOf(`.claude\\projects\\${profile.replaceAll(/[^a-zA-Z0-9]/g, '-')}\\session.jsonl`)
  // Editors built on VS Code write the drive letter in lower case.
  const session = { type: 'user', sessionId: 'session', cwd: profile.replace('C:', 'c:'), timestamp: '2026-01-01T00:00:00Z' }
  const line = (uuid: string, parentUuid: string | null, content: string): string =>
    `${JSON.stringify({ ...session, uuid, parentUuid, message: { role: 'user', content } })}\r\n`
  await mkdir(dirname(file), { recursive: true })
  await writeFile(file, line('a', null, 'When do walnuts ripen?'))
  await windows.vivim(['watch', 'add', 'claude-code'])
  await expect.poll(() => hits('walnuts'), longPoll).toBeGreaterThan(0)
  await appendFile(file, line('b', 'a', 'And hazelnuts?'))
  await expect.poll(() => hits('hazelnuts'), longPoll).toBe(1)

  await windows.vivim(['share', '--last', '--file', `${documents}\\séance.html`, '--yes'])
  expect(await readFile(windows.pathOf(`${documents}\\séance.html`), 'utf8')).toContain('And hazelnuts?')
})

it('installs a vivim.cmd that runs a search and returns the CLI’s exit code when called from cmd.exe', async () => {
  await windows.vivim(['setup', 'command', '--yes'])
  const command = 'AppData\\Local\\Microsoft\\WindowsApps\\vivim.cmd'
  const found = await windows.run(['cmd', '/c', command, 'search', 'hazelnuts', '--json'])
  expect(found).toMatchObject({ code: 0, stdout: expect.stringContaining('And hazelnuts?') })
  expect(await windows.run(['cmd', '/c', command, 'no-such-command'])).toMatchObject({ code: 2 })
})

// Wine 10 rejects socket options that QUIC's module needs, so this shows that the peer starts without it.
it('answers a Linux peer over TCP, WebSocket and WebRTC when QUIC cannot start under Wine', async () => {
  const status = await ask('peers')
  expect(status.diagnosis).toContainEqual(expect.objectContaining({ text: 'QUIC could not be started.' }))
  const transports = [/tcp\/\d+\/p2p/, /\/ws\//, /\/webrtc-direct/]
  const reachable = (status.addresses as string[]).filter((address) => address.includes(addresses.node))
  const targets = transports.map((pattern) => reachable.find((one) => pattern.test(one)) ?? expect.fail(JSON.stringify(status)))
  const [program = '', ...args] = network.at('phone', [process.execPath, join(import.meta.dirname, 'dial.child.ts'), ...targets])
  const { stdout } = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  expect(await json(stdout)).toEqual(transports.map(() => 'answered'))
})

it('exchanges a post and a reply with a Linux node over libp2p', async () => {
  const machine = await newMachine({ place: (line) => network.at('phone', line) })
  await using bo = await userOn(machine, 'bo', ['--network', 'lan'])
  await windows.vivim(['profile', 'set', '--handle', 'zoe'])
  await windows.vivim(['follow', await bo.invite()])
  await bo.call('people.follow', { who: (await ask('invite')).link })
  await expect.poll(async () => (await ask('people', 'followers')).items, longPoll).toHaveLength(1)
  await windows.vivim(['share', (await ask('capture', 'Plums ripen in August.')).id, '--to', bo.did, '--yes'])
  const post = await vi.waitUntil(async () => (await bo.call('feed.list', {})).items[0], longPoll)
  expect(JSON.stringify(await bo.call('posts.open', { post: post.id }))).toContain('Plums ripen')
  await machine.done(['reply', post.id, 'En été.'])
  await expect.poll(async () => JSON.stringify(await ask('feed', 'show', post.id)), longPoll).toContain('En été.')
})

it('finds as many search results as in the original after a library export is imported into a second data directory', async () => {
  await windows.vivim(['export', `${documents}\\tout.zip`])
  const other = ['--data', `${documents}\\importé`]
  await windows.vivim(['import', `${documents}\\tout.zip`, ...other])
  const expected = await hits(word)
  expect(expected).toBeGreaterThan(0)
  expect(await hits(word, ...other)).toBe(expected)
  expect(await hits('écureuil', ...other)).toBeGreaterThan(0)
})

it('restores a full and an incremental backup into a new directory', async () => {
  const [backups, phrase] = [`${documents}\\clé USB`, `${documents}\\phrase.txt`]
  await writeFile(windows.pathOf(phrase), `${(await getOverPipe('account/phrase')).phrase}\r\n`)
  await mkdir(windows.pathOf(backups))
  await windows.vivim(['backup', backups])
  await windows.vivim(['capture', 'Chestnuts fall in autumn.'])
  await windows.vivim(['backup', backups])
  const restored = ['--data', `${documents}\\restauré`]
  await windows.vivim(['restore', backups, '--phrase-file', phrase, ...restored])
  expect((await ask('list', ...restored)).items).toEqual((await ask('list')).items)
  expect(await hits('chestnuts', ...restored)).toBeGreaterThan(0)
  await windows.vivim(['doctor', ...restored])
})

it('still finds a just-saved text after the node is killed and restarted, and exits with code 0 on Ctrl-C', async () => {
  await windows.vivim(['capture', 'Quinces keep all winter.'])
  await serving.stop('SIGKILL')
  serving = await windows.serve(flags)
  expect(await hits('quinces')).toBeGreaterThan(0)
  expect(await serving.stop('SIGINT')).toMatchObject({ code: 0 })
  expect(await readdir(windows.pathOf(`${data}\\run`))).not.toContain('pipe')
})

it('still listens on TCP and reports “WebRTC and QUIC could not be started” when localhost does not resolve', async () => {
  // Z: is the root of Wine's own Debian, in this test's overlay.
  await windows.script(`require('node:fs').writeFileSync('Z:/etc/hosts', '')`)
  serving = await windows.serve(flags)
  const missing = expect.objectContaining({ text: 'WebRTC and QUIC could not be started.' })
  await expect.poll(async () => (await ask('peers')).diagnosis, longPoll).toContainEqual(missing)
  const listening = (await ask('peers')).addresses.join()
  expect(listening).toContain('/tcp/')
  expect(listening).not.toContain('/webrtc')
})
