/** A way to a port on another machine's loopback address, for an app that was placed there: by a process that runs there. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import type { LaunchOptions } from './launched.ts'

const script = (port: string) => `
const there = require('node:net').connect(${port}, '127.0.0.1')
process.stdin.pipe(there).pipe(process.stdout)
there.on('error', () => undefined).on('close', () => process.exit())`

/** Answers the address by which `url` is reached from here; it lasts as long as the test's process. */
export async function forwardPort(url: string, place: NonNullable<LaunchOptions['place']>): Promise<string> {
  const [program = '', ...args] = place([process.execPath, '-e', script(new URL(url).port)])
  const server = createServer((socket) => {
    const { stdin, stdout } = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] })
    socket.pipe(stdin)
    stdout.pipe(socket)
    // either side may end first
    for (const one of [socket, stdin]) one.on('error', () => undefined)
  })
  server.listen(0, '127.0.0.1').unref()
  await once(server, 'listening')
  const here = new URL(url)
  here.port = String((server.address() as AddressInfo).port)
  return here.href
}
