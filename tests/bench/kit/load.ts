/** A client that asks as fast as it is answered, on connections that it keeps: next to no work of its own. */
import { connect, type Socket } from 'node:net'

export interface Load {
  /**
   * Sends `count` requests, or as many as start `within` that many milliseconds, and returns the duration of each. `next`
   * gives a path to GET, or a path and JSON to POST.
   */
  run(count: number, next: () => string | { path: string; json: string }, within?: number): Promise<number[]>
  close(): void
}

const headEnd = Buffer.from('\r\n\r\n')

/** Opens `connections` to `origin`, each with one request under way at a time. An answer other than 200 is an error. */
export async function openLoad(origin: string, headers: Record<string, string>, connections: number): Promise<Load> {
  const { hostname, port } = new URL(origin)
  const lines = Object.entries({ host: `${hostname}:${port}`, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`)
  const tail = ` HTTP/1.1\r\n${lines.join('')}`
  const requestOf = (asked: string | { path: string; json: string }): string =>
    typeof asked === 'string'
      ? `GET ${asked}${tail}\r\n`
      : `POST ${asked.path}${tail}content-type: application/json\r\ncontent-length: ${Buffer.byteLength(asked.json)}\r\n\r\n${asked.json}`
  const sockets = await Promise.all(Array.from({ length: connections }, () => opened(hostname, Number(port))))
  return {
    async run(count, next, within = Number.POSITIVE_INFINITY) {
      const times: number[] = []
      const deadline = performance.now() + within
      let sent = 0
      await Promise.all(
        sockets.map(async (socket) => {
          for (let started = performance.now(); sent++ < count && started < deadline; started = performance.now()) {
            await answered(socket, requestOf(next()))
            times.push(performance.now() - started)
          }
        }),
      )
      return times
    },
    close() {
      for (const socket of sockets) socket.destroy()
    },
  }
}

const opened = (host: string, port: number): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true }, () => {
      resolve(socket)
    }).once('error', reject)
  })

/** Sends one request and counts its answer's bytes; reads nothing but the status and the length. */
function answered(socket: Socket, request: string): Promise<void> {
  return new Promise((resolve, reject) => {
    let head: Buffer = Buffer.alloc(0)
    /** Bytes of the body still to come; undefined before the head is there. */
    let left: number | undefined
    const done = (error?: Error) => {
      socket.off('data', onData).off('close', onClose)
      if (error) reject(error)
      else resolve()
    }
    const onClose = () => {
      done(new Error('The connection ended.'))
    }
    const onData = (bytes: Buffer) => {
      if (left === undefined) {
        head = head.length === 0 ? bytes : Buffer.concat([head, bytes])
        const end = head.indexOf(headEnd)
        if (end === -1) return
        const text = head.toString('latin1', 0, end)
        const length = /\r\ncontent-length: *(\d+)/i.exec(text)?.[1]
        if (!text.startsWith('HTTP/1.1 200') || length === undefined) return done(new Error(`Answered: ${text}`))
        left = Number(length) - (head.length - end - headEnd.length)
      } else left -= bytes.length
      if (left === 0) done()
    }
    socket.on('data', onData).once('close', onClose)
    socket.write(request)
  })
}
