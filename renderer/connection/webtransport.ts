/**
 * Reaches the node through a relay that speaks WebTransport. The page's content policy allows no connection to another host, so
 * this peer runs in a worker with its own policy (contract/http/page-policy.ts).
 */
import type { Did } from '../../node-core/contract/ids.ts'
import type { NodeStreams } from './libp2p-streams.ts'
import { chunksOf, streamOf } from './streams.ts'

/** The worker posts true once it is connected, and false when the dial fails or the connection ends. */
export type WorkerCommand =
  | { readonly instance: Did; readonly address: string }
  | { readonly request: ReadableStream<Uint8Array>; readonly response: WritableStream<Uint8Array> }

export async function connectByWebTransport(instance: Did, address: string): Promise<NodeStreams> {
  const worker = new Worker(new URL('./webtransport-worker.ts', import.meta.url), { type: 'module' })
  const post = (command: WorkerCommand, transfer: Transferable[] = []) => worker.postMessage(command, transfer)
  const ended = new AbortController()
  const closed = new Promise((resolve) => ended.signal.addEventListener('abort', resolve))
  const close = () => {
    worker.terminate()
    ended.abort(new TypeError('The WebTransport connection has ended.'))
  }
  await new Promise((resolve) => {
    worker.onmessage = ({ data }) => (data === true ? resolve(undefined) : close())
    worker.onerror = close
    void closed.then(resolve)
    post({ instance, address })
  })
  ended.signal.throwIfAborted()
  return {
    exchange(frames, done) {
      const request = streamOf(frames)
      const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
      post({ request, response: writable }, [request, writable])
      return chunksOf(readable.pipeThrough(new TransformStream(), { signal: AbortSignal.any([done, ended.signal]) }))
    },
    closed,
    close,
  }
}
