/** A test client for a live connection. */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import WebSocket from 'ws'
import { livePath, liveProtocols, tokenProtocol } from '../../../node-core/contract/http/live.ts'

export interface LiveOptions {
  token?: string
  /** Where the token is sent. */
  by?: 'header' | 'subprotocol'
  protocol?: string
  path?: string
  headers?: Record<string, string>
  /** Whether pings are answered. */
  autoPong?: boolean
}
export interface LiveMessage {
  type: string
  id?: number
  eventId?: string
  // biome-ignore lint/suspicious/noExplicitAny: a test reads what it expects.
  payload: any
}

/** Opens a connection. If the upgrade is refused, throws the response's `{status, code}`. */
export async function openLive(port: number, options: LiveOptions = {}) {
  const { token, by = 'header', protocol = liveProtocols.json, path = livePath, headers = {}, autoPong = true } = options
  const offered = [protocol, ...(token !== undefined && by === 'subprotocol' ? [tokenProtocol + token] : [])]
  const bearer = token !== undefined && by === 'header' ? { authorization: `Bearer ${token}` } : {}
  const socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, offered, { headers: { ...bearer, ...headers }, autoPong })
  const received: LiveMessage[] = []
  let events: (() => void) | undefined
  socket.on('message', (data: Buffer, binary) => {
    if (!binary) received.push(JSON.parse(data.toString()))
    events?.()
  })
  const closed = once(socket, 'close').then(([code, reason]) => ({ code: code as number, reason: String(reason) }))
  await new Promise<void>((resolve, reject) => {
    socket.once('open', resolve)
    socket.once('error', reject)
    socket.once('unexpected-response', async (_request, response: IncomingMessage) => {
      let text = ''
      for await (const part of response) text += part
      reject(Object.assign(new Error('refused'), { status: response.statusCode, code: JSON.parse(text).code }))
    })
  })
  socket.on('error', () => {})
  return {
    socket,
    /** Received messages that the test has not read yet. */
    received,
    closed,
    send: (type: string, payload: unknown, id?: number) =>
      socket.send(JSON.stringify({ type, ...(id === undefined ? {} : { id }), payload })),
    /** The next message. */
    async next(): Promise<LiveMessage> {
      for (;;) {
        const first = received.shift()
        if (first) return first
        await new Promise<void>((resolve) => {
          events = resolve
        })
      }
    },
    [Symbol.dispose]: () => socket.terminate(),
  }
}
