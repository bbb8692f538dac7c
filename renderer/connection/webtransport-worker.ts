/** The worker behind webtransport.ts. contract/http/page-policy.ts recognizes it by this file's name. */
import { webTransport } from '@libp2p/webtransport'
import { connect, type NodeStreams } from './libp2p-streams.ts'
import { chunksOf, streamOf } from './streams.ts'
import type { WorkerCommand } from './webtransport.ts'

let streams: NodeStreams | undefined

self.onmessage = async ({ data }: MessageEvent<WorkerCommand>) => {
  if ('address' in data) {
    streams = await connect(webTransport(), data.instance, data.address).catch(() => undefined)
    if (streams) self.postMessage(true)
    await streams?.closed
    self.postMessage(false)
  } else if (streams) {
    const done = new AbortController()
    const response = streamOf(streams.exchange(chunksOf(data.request), done.signal), () => done.abort())
    // A failure reaches the page through the stream.
    await response.pipeTo(data.response).catch(() => {})
  }
}
