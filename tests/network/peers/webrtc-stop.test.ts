/** The native WebRTC library has threads of its own, and a process cannot end while one of them waits for the network. */
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, it, type TestContext } from 'vitest'
import { type Host, newInternet, withFiles } from '../../kit/network/internet.ts'
import { stunOn } from '../../kit/network/peers.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { requires, requiresPrograms } from '../../kit/requires.ts'

/** The listener's thread sleeps for a minute from its start. */
const SLEEP_MS = 60_000

/** A computer whose name server refuses every query. `run` returns what the child prints there. */
async function setUp(test: TestContext) {
  for (const requirement of ['network', 'nat'] as const) await requires(test, requirement)
  const cleanup = new AsyncDisposableStack()
  test.onTestFinished(() => cleanup.disposeAsync())
  const [internet, { folder }] = [cleanup.use(newInternet()), cleanup.use(await newMachine({ bare: true }))]
  const [computer, server] = [internet.home().host(), internet.publicHost()]
  async function run(stun?: Host): Promise<string> {
    const files = { '/etc/resolv.conf': join(folder, 'resolv.conf'), '/etc/hosts': join(folder, 'hosts') }
    await writeFile(files['/etc/resolv.conf'], `nameserver ${server.address}\noptions timeout:30\n`)
    await writeFile(files['/etc/hosts'], stun ? `${stun.address} stun.example\n` : '')
    const child = withFiles(computer, files).start([process.execPath, join(import.meta.dirname, 'webrtc-stop.child.ts')])
    const outputs = [child.stdout, child.stderr].map((stream) => stream && text(stream))
    await once(child, 'exit')
    return (await Promise.all(outputs)).join('')
  }
  return { computer, server, run }
}

it('stops without waiting for the listener’s thread, where a firewall drops all UDP', { timeout: 120_000 }, async (test) => {
  const { computer, run } = await setUp(test)
  computer.blockUdp()
  const began = performance.now()
  expect(await run()).toMatch(/^v=0/)
  expect(performance.now() - began).toBeLessThan(SLEEP_MS)
})

it('frees WebRTC at a stop, although the name server does not answer', async (test) => {
  const { server, run } = await setUp(test)
  server.blockUdp()
  expect(await run()).toMatch(/^v=0/)
})

it('uses a STUN server whose name only the hosts file has', async (test) => {
  requiresPrograms(test, 'turnserver')
  const { server, run } = await setUp(test)
  stunOn(server)
  await expect.poll(() => server.sockets().join(), { timeout: 30_000 }).toMatch(/udp.*:3478/)
  expect(await run(server)).toContain('typ srflx')
})
