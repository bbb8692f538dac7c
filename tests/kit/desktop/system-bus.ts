/** A minimal D-Bus server that answers property queries with values that the test sets. */
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodeMessage } from '../../../main/lifetime/dbus.ts'

export interface SystemBus extends AsyncDisposable {
  readonly address: string
  /** Properties by name, for any service. */
  readonly properties: Record<string, boolean>
}

export async function startSystemBus(properties: Record<string, boolean>): Promise<SystemBus> {
  const folder = mkdtempSync(join(tmpdir(), 'vivim-bus-'))
  const path = join(folder, 'bus')
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket))
    serve(socket, properties)
  }).listen(path)
  await once(server, 'listening')
  return {
    address: `unix:path=${path}`,
    properties,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy()
      await new Promise((resolve) => server.close(resolve))
      rmSync(folder, { recursive: true })
    },
  }
}

function serve(socket: Socket, properties: Readonly<Record<string, boolean>>): void {
  const begin = 'BEGIN\r\n'
  let read = Buffer.alloc(0)
  let greeted = false
  socket.on('data', (bytes) => {
    read = Buffer.concat([read, bytes])
    if (!greeted) {
      const at = read.indexOf(begin)
      if (at < 0) return void (read.includes('AUTH') && socket.write('OK 1234\r\n'))
      greeted = true
      read = read.subarray(at + begin.length)
    }
    for (let message = decodeMessage(read); message; message = decodeMessage(read)) {
      const call = read.subarray(0, message.size)
      read = read.subarray(message.size)
      const name = Object.keys(properties).find((one) => call.includes(`${one}\0`))
      socket.write(answerTo(call.readUInt32LE(8), name === undefined ? false : properties[name] === true))
    }
  })
}

/** A reply to the call with that serial number, holding a boolean in a variant. */
function answerTo(serial: number, value: boolean): Buffer {
  const number = (one: number): Buffer => Buffer.from(Uint32Array.of(one).buffer)
  const fields = Buffer.concat([Buffer.from([5, 1, 0x75, 0]), number(serial), Buffer.from([8, 1, 0x67, 0, 1, 0x76, 0])])
  const body = Buffer.concat([Buffer.from([1, 0x62, 0, 0]), number(value ? 1 : 0)])
  const head = Buffer.concat([Buffer.from([0x6c, 2, 0, 1]), number(body.length), number(1), number(fields.length)])
  return Buffer.concat([head, fields, Buffer.alloc(-fields.length & 7), body])
}
