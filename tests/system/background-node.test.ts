/** The node in the background, on the built product: the one that agents start, `vivim start`, and the service. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, readlinkSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { signalFiles } from '../../node-core/bin/client/place.ts'
import { liveHolder } from '../../node-core/bin/client/stop.ts'
import { attempt } from '../../node-core/contract/attempt.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { startMcp, writeAgentSession } from '../kit/services/agent-history.ts'

const slow = { timeout: 180_000 }
const holderOf = ({ data }: Machine) => liveHolder(data)
const addSession = ({ folder }: Machine, prompt: string) => writeAgentSession(join(folder, 'home'), 'claude-code', folder, prompt)

async function machineWithSession(): Promise<Machine> {
  const machine = await newMachine()
  addSession(machine, 'Count the walnuts')
  await machine.done(['watch', 'add', 'claude-code'])
  return machine
}

/** The processes whose command line serves this machine's data directory. */
const nodesOf = ({ data }: Machine): string[] =>
  readdirSync('/proc').filter((pid) => {
    const words = attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')) ?? []
    return words.includes('serve') && words.includes(data)
  })

it('gives ten agents that start at once one node, which has nothing of theirs and no port', slow, async (context) => {
  if (process.platform !== 'linux') leaveOut(context, 'reads /proc')
  await using machine = await machineWithSession()
  machine.environment['ANTHROPIC_API_KEY'] = 'made-up-key'
  const input = '{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"list_conversations"}}\n'
  // Each command resolves only once its pipes have closed.
  const replies = await Promise.all(Array.from({ length: 10 }, () => machine.done(['mcp'], { input })))
  expect(replies.filter((reply) => reply.json().result.isError)).toEqual([])

  const { pid, background } = (await holderOf(machine)) ?? {}
  expect([background, nodesOf(machine)]).toEqual(['agents', [String(pid)]])
  expect(readFileSync(`/proc/${pid}/environ`, 'utf8')).not.toContain('made-up-key')
  expect(readlinkSync(`/proc/${pid}/cwd`)).toBe('/')
  const sockets = readdirSync(`/proc/${pid}/fd`).flatMap(
    (fd) => /^socket:\[(\d+)/.exec(attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? '')?.[1] ?? [],
  )
  const ofNetwork = ['tcp', 'tcp6', 'udp', 'udp6'].flatMap((name) =>
    attempt(() => readFileSync(`/proc/net/${name}`, 'utf8').split(/\s+/)),
  )
  expect(sockets.filter((inode) => ofNetwork.includes(inode))).toEqual([])
})

it('knows a session that has just ended, or says that it may not', slow, async () => {
  await using machine = await machineWithSession()
  await using mcp = await startMcp(machine)
  await expect.poll(() => mcp.call('list_conversations'), longPoll).toContain('walnuts')
  addSession(machine, 'Shell the hazelnuts')
  expect(await mcp.call('search', { query: 'hazelnuts' })).toMatch(/Shell the hazelnuts|"notCurrent"/)
  await expect(mcp.call('search', { query: 1 })).rejects.toThrow(/expected string.*query/s)
})

it('is used by commands until their settings differ from its own', slow, async () => {
  await using machine = await machineWithSession()
  await using mcp = await startMcp(machine)
  await expect.poll(() => mcp.call('list_conversations'), longPoll).toContain('walnuts')
  const first = await holderOf(machine)
  const reads = async () => {
    const [{ id }] = (await machine.done(['list', '--json'])).json().items
    const lines = [['list'], ['search', 'walnuts'], ['show', id], ['search', '--limit', '0', 'x'], ['show', 'a'.repeat(26)]]
    const results = []
    for (const line of lines) results.push({ ...(await machine.vivim(line)), json: null })
    return results
  }
  const forwarded = await reads()
  expect((await machine.done(['status', '--json'])).json()).toMatchObject({ running: false, background: 'agents' })
  expect([(await machine.vivim(['link'])).code, await holderOf(machine)]).toEqual([1, first])

  expect((await machine.done(['watch'])).stderr).toContain('while the node runs')
  await machine.done(['backup', join(machine.folder, 'backup')])
  expect(await holderOf(machine)).toEqual(first)
  await machine.done(['config', 'set', 'torOnly', 'true'])
  await machine.done(['watch'])
  await machine.done(['config', 'unset', 'torOnly'])
  expect([await reads(), await holderOf(machine)]).toEqual([forwarded, undefined])

  await mcp.call('list_conversations')
  await using serving = await machine.serve()
  expect(await mcp.call('list_conversations')).toContain('walnuts')
  expect((await holderOf(machine))?.pid).toBe(serving.child.pid)
  expect((await machine.vivim(['stop'])).stderr).toContain('Stop it there')
})

it('is replaced after a kill that left its socket and files, although its process id is in use again', slow, async () => {
  await using machine = await machineWithSession()
  await using mcp = await startMcp(machine)
  await mcp.call('list_conversations')
  process.kill((await holderOf(machine))?.pid ?? Number.NaN, 'SIGKILL')
  await expect.poll(() => holderOf(machine), longPoll).toBeUndefined()
  writeFileSync(join(machine.data, 'running'), `${process.pid}\nagents\nstandby\n`)
  await expect.poll(() => mcp.call('list_conversations'), longPoll).toContain('walnuts')
})

it('ends when its data folder is gone', slow, async (context) => {
  if (process.platform !== 'linux') leaveOut(context, 'reads /proc')
  await using machine = await machineWithSession()
  await using mcp = await startMcp(machine)
  await mcp.call('list_conversations')
  renameSync(machine.data, `${machine.data}-moved`)
  await expect.poll(() => nodesOf(machine), longPoll).toEqual([])
  expect(existsSync(machine.data)).toBe(false)
})

it('is started by nothing after “Lock everything”', slow, async () => {
  await using machine = await machineWithSession()
  writeFileSync(signalFiles(machine.data).locked, '')
  await using mcp = await startMcp(machine)
  await expect(mcp.call('list_conversations')).rejects.toThrow('VIVIM is locked')
  expect((await machine.vivim(['start', '--port', '0'])).stderr).toContain('VIVIM is locked')
  expect(await holderOf(machine)).toBeUndefined()
  rmSync(signalFiles(machine.data).locked)
  await mcp.call('list_conversations')
})

it('takes a passphrase from a pipe', slow, async (context) => {
  await requires(context, 'posix')
  await using machine = await machineWithSession()
  const line = machine.line(['start', '--port', '0'], { passphraseFile: '/dev/stdin' })
  const child = execFile('sh', ['-c', 'cat "$0" | "$@"', machine.passphraseFile, ...line], { env: machine.environment })
  expect((await once(child, 'close'))[0]).toBe(0)
  expect((await holderOf(machine))?.background).toBe('user')
})

it('needs the passphrase at “vivim start” once the user has typed one, as they were warned', slow, async (context) => {
  await requires(context, 'terminal')
  await using machine = await newMachine({ bare: true })
  const plain = { passphraseFile: null }
  const typing = (words: string[], ...answers: [string, string][]) =>
    atTerminal(machine.line(words, plain), machine.environment, answers)
  const passphrase = 'walnuts ripen in October'
  addSession(machine, 'Count the walnuts')
  await machine.done(['setup', '--yes'], plain)
  const changed = await typing(['account', 'passphrase'], ['New passphrase: ', passphrase], ['Repeat passphrase: ', passphrase])
  expect(changed).toEqual({ code: 0, screen: expect.stringMatching(/recall will need “vivim start”.*New passphrase/s) })

  await using mcp = await startMcp(machine, machine.line(['mcp'], plain))
  await expect(mcp.call('list_conversations')).rejects.toThrow(/passphrase/)
  const started = await typing(['start', '--port', '0'], ['Passphrase: ', 'hazelnuts'], ['Passphrase: ', passphrase])
  expect(started).toEqual({ code: 0, screen: expect.not.stringContaining('nuts') })
  expect(await mcp.call('list_conversations')).toContain('walnuts')
  const { pid } = (await holderOf(machine)) ?? {}
  for (const file of ['cmdline', 'environ']) expect(readFileSync(`/proc/${pid}/${file}`, 'utf8')).not.toContain(passphrase)
})

it('loads the HTTP server only when a command needs it', slow, async () => {
  await using machine = await machineWithSession()
  await machine.done(['setup', 'claude-code', '--yes'])
  await machine.done(['stop'])
  rmSync(signalFiles(machine.data).stop)
  const loaded = join(machine.folder, 'loaded')
  const hooks = `import { appendFileSync as add } from 'node:fs'; import { registerHooks } from 'node:module'
registerHooks({ load: (url, context, next) => (add(${JSON.stringify(loaded)}, url + '\\n'), next(url, context)) })`
  const [node = '', ...words] = machine.line(['serve', '--background', 'agents'])
  const child = execFile(node, ['--import', `data:text/javascript,${encodeURIComponent(hooks)}`, ...words], {
    env: machine.environment,
  })
  child.stdin?.end()
  await once(child.stdout ?? child, 'data')
  const hasLoaded = (code: string): boolean =>
    readFileSync(loaded, 'utf8')
      .split('\n')
      .some((url) => url.startsWith('file:') && readFileSync(new URL(url), 'utf8').includes(code))

  await using mcp = await startMcp(machine, machine.line(['mcp', '--write']))
  await expect.poll(() => mcp.call('search', { query: 'walnuts' }), longPoll).toContain('Count the walnuts')
  const input = JSON.stringify({ cwd: machine.folder })
  expect((await machine.done(['recall', '--hook', 'claude-code'], { input })).stdout).toContain('walnuts')
  const [{ id }] = (await machine.done(['list', '--json'])).json().items
  expect(await mcp.call('draft_share', { items: [id] })).toContain('Not sent')
  expect((await machine.done(['status', '--json'])).json()).toMatchObject({ background: 'agents' })
  expect(hasLoaded('function fastify(')).toBe(false)

  expect((await machine.done(['watch', '--json'])).json().items).not.toEqual([])
  expect([hasLoaded('function fastify('), (await holderOf(machine))?.pid]).toEqual([true, child.pid])
})

it('receives a friend’s post after “vivim start”, which “vivim open” shows in a browser', slow, async (context) => {
  await requires(context, 'chromium')
  await using ada = await userOn(await newMachine(), 'ada', undefined, { allowLoopbackPeers: true })
  await using bo = await userOn(await newMachine(), 'bo')
  await bo.call('people.follow', { who: await ada.invite() })
  await expect.poll(async () => (await ada.call('people.list', { relation: 'followers' })).items, longPoll).toHaveLength(1)
  await bo.stop()
  const { machine } = bo
  machine.environment['VIVIM_ALLOW_LOOPBACK_PEERS'] = 'true'
  const started = await machine.done(['start', '--json', '--port', new URL(bo.origin).port])
  expect(started.json()).toEqual({ url: bo.origin, started: true })

  const { id } = await ada.call('library.capture', { text: 'Apples are ripe.' })
  await ada.machine.done(['share', id, '--public', '--yes'])
  await expect.poll(async () => (await machine.done(['feed'])).stdout, longPoll).toContain('Apples')
  const { link, started: again } = (await machine.done(['open', '--json'])).json()
  expect([link.startsWith(`${bo.origin}/#link=`), again]).toEqual([true, false])
  await using browser = await launchChromium()
  const page = await browser.newPage()
  await page.goto(link)
  await page.locator('a[href="/feed"]').first().click()
  await page.getByRole('main').getByText('Apples are ripe.').first().waitFor()
  expect((await machine.done(['stop', '--json'])).json()).toEqual({ stopped: true })
  expect(await holderOf(machine)).toBeUndefined()
})

it('hands the browser a file with the link, and removes it once the browser has signed in', slow, async (context) => {
  if (process.platform !== 'linux') leaveOut(context, 'replaces xdg-open')
  await using machine = await newMachine({ bare: true })
  const browser = `const [link] = /http:[^"]+/.exec(require('fs').readFileSync(process.argv[2], 'utf8'))
const body = JSON.stringify({ secret: link.split('=')[1] })
fetch(new URL('/api/v1/auth/link', link), { method: 'POST', headers: { 'content-type': 'application/json' }, body })
  .then(({ status }) => require('fs').writeFileSync(__dirname + '/status', String(status)))`
  writeFileSync(join(machine.folder, 'xdg-open'), `#!${process.execPath}\n${browser}`, { mode: 0o700 })
  Object.assign(machine.environment, { PATH: machine.folder, DISPLAY: ':none' })
  await machine.done(['open', '--port', '0'], { passphraseFile: null })
  await expect.poll(() => attempt(() => readFileSync(join(machine.folder, 'status'), 'utf8')), longPoll).toMatch(/^20/)
  expect(readdirSync(join(machine.folder, 'home')).filter((name) => name.endsWith('.html'))).toEqual([])
})

it('as a service, takes over from the agents’ node, yields to “vivim serve”, returns, and stops with 0', slow, async () => {
  await using machine = await machineWithSession()
  await using mcp = await startMcp(machine)
  await mcp.call('list_conversations')
  const service = machine.start(['serve', '--service', '--port', '0'])
  let output = ''
  for (const stream of [service.stdout, service.stderr]) stream?.on('data', (text) => (output += text))
  const isServing = async () => (await holderOf(machine))?.pid === service.pid && (await machine.vivim(['link'])).code === 0
  await expect.poll(isServing, longPoll).toBe(true)
  await (await machine.serve()).stop()
  await expect.poll(isServing, longPoll).toBe(true)
  expect((await machine.done(['status'])).stdout).toContain('as a service')
  const exit = once(service, 'close')
  await machine.done(['stop'])
  expect([(await exit)[0], output]).toEqual([0, ''])
})

it('as a service, exits with 0 and the reason when it gets no keys', slow, async () => {
  await using machine = await machineWithSession()
  const { code, stderr } = await machine.vivim(['serve', '--service', '--port', '0'], { passphraseFile: null })
  expect([code, stderr]).toEqual([0, expect.stringContaining('passphrase is required')])
})
