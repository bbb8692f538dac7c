import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { busSocket, callBus, decodeMessage, encodeCall } from '../../main/lifetime/dbus.ts'
import { hasTrayHost, isMetered, isOnBattery } from '../../main/lifetime/linux.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { startSystemBus } from '../kit/desktop/system-bus.ts'
import { requires } from '../kit/requires.ts'

const folder = fileFolder()
const started: ChildProcess[] = []
afterAll(() => {
  for (const child of started) child.kill()
})
const nameHasOwner = (name: string) => ({
  destination: 'org.freedesktop.DBus',
  path: '/org/freedesktop/DBus',
  interface: 'org.freedesktop.DBus',
  member: 'NameHasOwner',
  arguments: [name],
})

it('extracts the Unix socket path from a D-Bus address, and returns undefined for an address without a socket', () => {
  expect(busSocket('unix:path=/run/user/1/bus')).toBe('/run/user/1/bus')
  expect(busSocket('tcp:host=x;unix:abstract=/tmp/dbus-%41,guid=1')).toBe('\0/tmp/dbus-A')
  for (const none of [undefined, '', 'tcp:host=x,port=1', 'unix:tmpdir=/tmp']) expect(busSocket(none)).toBeUndefined()
})

describe('a D-Bus call', () => {
  it('returns a real dbus-daemon’s answer to NameHasOwner, and undefined for an unknown method', async (test) => {
    await requires(test, 'dbus')
    const socket = join(folder, 'bus')
    const config = join(folder, 'bus.conf')
    writeFileSync(
      config,
      `<busconfig><type>session</type><listen>unix:path=${socket}</listen><policy context="default">
      <allow send_destination="*" eavesdrop="true"/><allow eavesdrop="true"/><allow own="*"/></policy></busconfig>`,
    )
    const daemon = spawn('dbus-daemon', [`--config-file=${config}`, '--nofork', '--print-address'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    started.push(daemon)
    await once(daemon.stdout, 'data')
    expect(await callBus(socket, nameHasOwner('org.freedesktop.DBus'), 5000)).toBe(true)
    expect(await callBus(socket, nameHasOwner('org.example.Nobody'), 5000)).toBe(false)
    expect(await callBus(socket, { ...nameHasOwner('x'), member: 'NoSuchMethod' }, 5000)).toBeUndefined()
    const address = `unix:path=${socket}`
    expect(await hasTrayHost(address)).toBe(false)
    expect(await isMetered(address)).toBeUndefined()
    expect(await isOnBattery(address)).toBe(false)
  })

  it('returns the system bus’s OnBattery property, and false when there is no bus', async (test) => {
    await requires(test, 'posix')
    await using bus = await startSystemBus({ OnBattery: true })
    expect(await isOnBattery(bus.address)).toBe(true)
    bus.properties['OnBattery'] = false
    expect(await isOnBattery(bus.address)).toBe(false)
    expect(await isOnBattery(`unix:path=${join(folder, 'none')}`)).toBe(false)
  })

  it('returns undefined when there is no reply or an invalid one', async (test) => {
    await requires(test, 'posix')
    expect(await callBus(join(folder, 'none'), nameHasOwner('x'), 1000)).toBeUndefined()
    for (const answer of ['HTTP/1.1 400 Bad Request\r\n\r\n', 'REJECTED EXTERNAL\r\n', `OK 1\r\n${'x'.repeat(40)}`, '']) {
      const path = join(folder, 'odd')
      const server = createServer((socket) => {
        socket.on('error', () => {})
        socket.resume().end(answer)
      }).listen(path)
      await once(server, 'listening')
      expect(await callBus(path, nameHasOwner('x'), 2000), answer).toBeUndefined()
      await new Promise((resolve) => server.close(resolve))
    }
  })

  it('is decoded from its complete bytes, while decoding any truncated copy returns undefined', () => {
    const bytes = encodeCall(nameHasOwner('org.example'), 7)
    for (let cut = 0; cut < bytes.length; cut++) expect(decodeMessage(bytes.subarray(0, cut))).toBeUndefined()
    expect(decodeMessage(bytes)).toEqual({ size: bytes.length, replyTo: undefined, value: undefined })
  })
})
