/** Serves one API request from a browser on a libp2p stream. */
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type Bytes, byteReader, readMessage, requestHead, writeMessage } from '../../contract/http/framed-http.ts'
import type { InnerServer } from './inner-server.ts'

const HEAD_TIMEOUT_MS = 10_000
const IDLE_TIMEOUT_MS = 120_000

/** Any peer can open a stream, so requests are authenticated as usual. The peer id stands in for the client address. */
export async function servePeerStream(inner: InnerServer, stream: Duplex, peer: string): Promise<void> {
  const done = new AbortController()
  const timeout = (milliseconds: number) => setTimeout(() => stream.destroy(), milliseconds).unref()
  const [headTimer, idleTimer] = [timeout(HEAD_TIMEOUT_MS), timeout(IDLE_TIMEOUT_MS)]
  stream.once('close', () => {
    clearTimeout(headTimer)
    clearTimeout(idleTimer)
    done.abort()
  })
  async function* active(chunks: Bytes) {
    for await (const chunk of chunks) {
      idleTimer.refresh()
      yield chunk
    }
  }
  try {
    const reader = byteReader(active(stream))
    const { head, body } = await readMessage(reader, requestHead)
    clearTimeout(headTimer)
    async function* untilBrowserEnds() {
      yield* body
      // The browser resets the stream when it is done. Over WebRTC that can arrive as a plain end, which only a read detects.
      const close = () => stream.destroy()
      reader.read(1).then(close, close)
    }
    const request = { head, body: untilBrowserEnds() }
    await pipeline(active(writeMessage(await inner(request, peer, done.signal))), stream, { end: false })
  } catch {
    stream.destroy()
  }
}
