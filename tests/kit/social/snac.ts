/** A real snac2 server on loopback, with one user who acts through its Mastodon API. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from './federated.ts'
import type { Json } from './fediverse.ts'

export async function startSnac(user: string) {
  const probe = createServer().listen(0, '127.0.0.1')
  await once(probe, 'listening')
  const { port } = probe.address() as AddressInfo
  const host = `127.0.0.1:${port}`
  const folder = await mkdtemp(join(tmpdir(), 'vivim-snac-'))
  const data = join(folder, 'data')
  execFileSync('snac', ['init', data], { input: `127.0.0.1\n${port}\n${host}\n\n\n`, stdio: 'pipe' })
  const settings = join(data, 'server.json')
  const defaults = JSON.parse(await readFile(settings, 'utf8'))
  await writeFile(settings, JSON.stringify({ ...defaults, protocol: 'http', dbglevel: 1, num_threads: 8 }))
  const passwd = /password is (\S+)/.exec(execFileSync('snac', ['adduser', data, user], { stdio: 'pipe' }).toString())?.[1] ?? ''
  await once(probe.close(), 'close')
  const child = spawn('snac', ['httpd', data], { stdio: ['ignore', 'ignore', 'pipe'], env: { PATH: process.env['PATH'] } })
  const exited = once(child, 'exit')
  const log: string[] = []
  child.stderr.on('data', (piece) => log.push(String(piece)))
  let token: Promise<string> | undefined

  return {
    id: `http://${host}/${user}`,
    address: `${user}@${host}`,
    log: (): string => log.join(''),
    async api(method: string, path: string, body?: object): Promise<Json> {
      token ??= eventually(async () => {
        const form = {
          body: `${new URLSearchParams({ login: user, passwd })}`,
          headers: { 'content-type': 'application/x-www-form-urlencoded' },
        }
        return (await fetch(`http://${host}/oauth/x-snac-get-token`, { method: 'POST', ...form })).text()
      })
      const headers = { 'authorization': `Bearer ${await token}`, 'content-type': 'application/json' }
      const response = await fetch(`http://${host}/api/${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) })
      if (!response.ok) throw new Error(`snac answered ${response.status} to ${method} ${path}`)
      return JSON.parse((await response.text()) || '{}')
    },
    /** Submits a form of the web interface. */
    async submit(path: string, fields: Record<string, string>): Promise<void> {
      const headers = {
        'authorization': `Basic ${btoa(`${user}:${passwd}`)}`,
        'content-type': 'application/x-www-form-urlencoded',
      }
      await fetch(`http://${host}/${user}/admin/${path}`, {
        method: 'POST',
        headers,
        body: `${new URLSearchParams(fields)}`,
        redirect: 'manual',
      })
    },
    async [Symbol.asyncDispose](): Promise<void> {
      child.kill()
      await exited
      await rm(folder, { recursive: true, force: true })
    },
  }
}
