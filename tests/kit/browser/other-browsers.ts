/** Drives the system's Firefox (WebDriver BiDi) and WebKitGTK (WebDriver). Playwright needs its own patched builds of both. */
import { spawn } from 'node:child_process'
import { on, once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { vi } from 'vitest'
import WebSocket from 'ws'
import { freePort } from '../../../resources/cluster/service.ts'
import { longPoll } from '../nodes/paired-nodes.ts'

export interface Tab {
  goto(url: string): Promise<unknown>
  /** Evaluates an expression with a primitive value. */
  evaluate(expression: string): Promise<unknown>
}

/** Starts a driver on a free port, in its own process group, which `cleanup` ends. */
async function startDriver(line: (port: number) => string[], home: string, cleanup: AsyncDisposableStack): Promise<string> {
  const port = await freePort()
  const [program = '', ...args] = line(port)
  const env = { PATH: process.env['PATH'], HOME: home, TMPDIR: home, LANG: 'en_US.UTF-8', WEBKIT_DISABLE_COMPOSITING_MODE: '1' }
  const child = spawn(program, args, { env, detached: true, stdio: 'ignore' })
  const exited = once(child, 'exit')
  cleanup.defer(async () => {
    if (child.pid && child.exitCode === null) process.kill(-child.pid)
    await exited
  })
  await vi.waitFor(() => fetch(`http://127.0.0.1:${port}/status`), { ...longPoll, interval: 200 })
  return `127.0.0.1:${port}`
}

export async function webkit(home: string, cleanup: AsyncDisposableStack): Promise<Tab> {
  const host = await startDriver((port) => ['xvfb-run', '-a', 'WebKitWebDriver', `--port=${port}`], home, cleanup)
  async function post(path: string, body: object) {
    const response = await fetch(`http://${host}/session${path}`, { method: 'POST', body: JSON.stringify(body) })
    const { value } = await response.json()
    if (!response.ok) throw new Error(JSON.stringify(value))
    return value
  }
  const { sessionId } = await post('', { capabilities: {} })
  return {
    goto: (url) => post(`/${sessionId}/url`, { url }),
    evaluate: (expression) => post(`/${sessionId}/execute/sync`, { script: `return ${expression}`, args: [] }),
  }
}

/** Keeps Firefox from contacting its own services. */
const offlinePreferences = {
  'network.dns.disabled': true,
  'network.trr.mode': 5,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'datareporting.healthreport.uploadEnabled': false,
}

export async function firefox(home: string, cleanup: AsyncDisposableStack): Promise<Tab> {
  const { send, tabAt } = await firefoxSession(home, cleanup)
  return tabAt((await send('browsingContext.create', { type: 'tab' })).context)
}

/** `proxy` is a loopback port for all HTTPS traffic. With it, the browser's own window can be scripted too. */
export async function firefoxSession(home: string, cleanup: AsyncDisposableStack, proxy?: number) {
  await writeFile(
    join(home, 'user.js'),
    Object.entries(offlinePreferences).map(([name, value]) => `user_pref("${name}", ${value});\n`),
  )
  const host = await startDriver(
    (port) => [
      'firefox',
      '--headless',
      '--no-remote',
      '--profile',
      home,
      `--remote-debugging-port=${port}`,
      ...(proxy ? ['--remote-allow-system-access'] : []),
      'about:blank',
    ],
    home,
    cleanup,
  )
  const socket = await vi.waitFor(async () => {
    const opening = new WebSocket(`ws://${host}/session`)
    await once(opening, 'open')
    return opening
  }, longPoll)
  cleanup.defer(() => socket.terminate())
  let lastId = 0
  async function send(method: string, params: object) {
    const id = ++lastId
    socket.send(JSON.stringify({ id, method, params }))
    for await (const [data] of on(socket, 'message')) {
      const reply = JSON.parse(String(data))
      if (reply.id !== id) continue
      if (reply.error || reply.result.exceptionDetails) throw new Error(String(data))
      return reply.result
    }
  }
  const proxied = { acceptInsecureCerts: true, proxy: { proxyType: 'manual', sslProxy: `127.0.0.1:${proxy}` } }
  await send('session.new', { capabilities: proxy ? { alwaysMatch: proxied } : {} })
  const tabAt = (context: string): Tab => ({
    goto: (url) => send('browsingContext.navigate', { context, url, wait: 'complete' }),
    evaluate: async (expression) =>
      (await send('script.evaluate', { expression, target: { context }, awaitPromise: true })).result.value,
  })
  return { send, tabAt }
}
