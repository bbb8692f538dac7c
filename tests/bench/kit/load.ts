/** A client that asks as fast as it is answered, on connections that it keeps: next to no work of its own. */
import { connect, type Socket } from 'node:net'
import { processorTime } from './stored.ts'

/** A path to GET, or a path with JSON to POST. `read` receives the response's body. */
export type Request = string | { path: string; json?: string; read?(body: Buffer): void }

export interface Load {
  /** Sends `count` requests, or as many as start `within` that many milliseconds, and returns the duration of each. */
  run(count: number, next: () => Request, within?: number): Promise<number[]>
  close(): void
}

const headEnd = Buffer.from('\r\n\r\n')

/** Opens `connections` to `origin`, each with one request under way at a time. An answer other than 200 is an error. */
export async function openLoad(origin: string, headers: Record<string, string>, connections: number): Promise<Load> {
  const { hostname, port } = new URL(origin)
  const lines = Object.entries({ host: `${hostname}:${port}`, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`)
  const tail = ` HTTP/1.1\r\n${lines.join('')}`
  function send(socket: Socket, request: Request): Promise<void> {
    const { path, json, read }: Exclude<Request, string> = typeof request === 'string' ? { path: request } : request
    const text =
      json === undefined
        ? `GET ${path}${tail}\r\n`
        : `POST ${path}${tail}content-type: application/json\r\ncontent-length: ${Buffer.byteLength(json)}\r\n\r\n${json}`
    return answered(socket, text, read)
  }
  const sockets = await Promise.all(Array.from({ length: connections }, () => opened(hostname, Number(port))))
  return {
    async run(count, next, within = Number.POSITIVE_INFINITY) {
      const times: number[] = []
      const deadline = performance.now() + within
      let sent = 0
      await Promise.all(
        sockets.map(async (socket) => {
          for (let started = performance.now(); sent++ < count && started < deadline; started = performance.now()) {
            await send(socket, next())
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

/** Loads a server for `seconds`. Returns requests per second, and the server's CPU microseconds per request. */
export async function measureLoad(
  server: { origin: string; pid: number; token: string },
  next: () => Request,
  { clients, seconds }: { clients: number; seconds: number },
): Promise<{ rate: number; cpu: number }> {
  const load = await openLoad(server.origin, { authorization: `Bearer ${server.token}` }, clients)
  const [started, cpu] = [performance.now(), processorTime(server.pid)]
  try {
    const { length } = await load.run(Number.POSITIVE_INFINITY, next, seconds * 1000)
    return { rate: (length * 1000) / (performance.now() - started), cpu: ((processorTime(server.pid) - cpu) * 1e6) / length }
  } finally {
    load.close()
  }
}

const opened = (host: string, port: number): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true }, () => {
      resolve(socket)
    }).once('error', reject)
  })

/** Sends one request and waits for the whole response. The body is only kept for `read`. */
function answered(socket: Socket, request: string, read?: (body: Buffer) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    let head: Buffer = Buffer.alloc(0)
    /** Bytes of the body still to come; undefined before the head is there. */
    let left: number | undefined
    const body: Buffer[] = []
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
        if (read) body.push(head.subarray(end + headEnd.length))
      } else {
        left -= bytes.length
        if (read) body.push(bytes)
      }
      if (left > 0) return
      read?.(Buffer.concat(body))
      done()
    }
    socket.on('data', onData).once('close', onClose)
    socket.write(request)
  })
}
