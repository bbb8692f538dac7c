/** One file over an ordered data channel: binary chunks, then "eof", which the receiver answers with "done". */

const CHUNK_BYTES = 64 * 1024
const READ_BYTES = 16 * CHUNK_BYTES
/** Chunks are moved into blobs of this size, which the browser can keep on disk. */
const BLOB_BYTES = 8 * 1024 * 1024

export interface TransferListener {
  progress(bytes: number): void
  /** The receiver gets the file. */
  done(file?: Blob): void
  failed(): void
}

/** The name is the sender's text. Paths and direction overrides, which can disguise an extension, are replaced. */
export const safeFileName = (name: string): string => name.replaceAll(/[\p{Cc}\p{Cf}/\\]/gu, '_')

export function sendFile(channel: RTCDataChannel, file: Blob, listener: TransferListener): void {
  let resume = (): void => {}
  async function send(): Promise<void> {
    for (let start = 0; start < file.size; start += READ_BYTES) {
      const block = await file.slice(start, start + READ_BYTES).arrayBuffer()
      for (let at = 0; at < block.byteLength; at += CHUNK_BYTES) channel.send(block.slice(at, at + CHUNK_BYTES))
      if (channel.bufferedAmount > READ_BYTES)
        await new Promise<void>((resolve) => {
          resume = resolve
        })
      listener.progress(Math.max(0, start + block.byteLength - channel.bufferedAmount))
    }
    channel.send('eof')
  }
  channel.bufferedAmountLowThreshold = READ_BYTES
  channel.addEventListener('bufferedamountlow', () => resume())
  channel.addEventListener('open', () => void send().catch(listener.failed))
  channel.addEventListener('message', ({ data }) => (data === 'done' ? listener.done() : listener.failed()))
}

/** Fails unless exactly the announced number of bytes arrives. */
export function receiveFile(channel: RTCDataChannel, size: number, listener: TransferListener): void {
  const blobs: Blob[] = []
  let chunks: ArrayBuffer[] = []
  let bytes = 0
  let stored = 0
  channel.binaryType = 'arraybuffer'
  channel.addEventListener('message', function onMessage({ data }: MessageEvent<unknown>) {
    if (data instanceof ArrayBuffer && data.byteLength > 0 && bytes + data.byteLength <= size) {
      chunks.push(data)
      bytes += data.byteLength
      if (bytes % READ_BYTES < data.byteLength) listener.progress(bytes)
      if (bytes - stored < BLOB_BYTES) return
      blobs.push(new Blob(chunks))
      chunks = []
      stored = bytes
      return
    }
    channel.removeEventListener('message', onMessage)
    if (data !== 'eof' || bytes !== size) return listener.failed()
    channel.send('done')
    // Without a media type, the file cannot be opened as a page of this origin.
    listener.done(new Blob([...blobs, ...chunks], { type: 'application/octet-stream' }))
  })
}
