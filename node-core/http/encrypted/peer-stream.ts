/** Serves one API request from a browser on a libp2p stream. */
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type Bytes, byteReader, readMessage, requestHead, writeMessage } from '../../contract/framed-http.ts'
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
    const request = await readMessage(byteReader(active(stream)), requestHead)
    clearTimeout(headTimer)
    // The browser resets the stream once it has read the response.
    await pipeline(active(writeMessage(await inner(request, peer, done.signal))), stream, { end: false })
  } catch {
    stream.destroy()
  }
}
