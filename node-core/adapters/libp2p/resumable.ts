/** Opens and accepts resumable streams, which carry any other protocol across a relay that limits its connections. */
import { randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { backoff } from '../../contract/backoff.ts'
import { VivimError } from '../../contract/errors.ts'
import { closeLink, ResumableStream, resetFrame } from './resumable-stream.ts'

export const RESUMABLE_PROTOCOL = '/vivim/resumable/1.0.0'

/** Each connection starts with the stream's id and a protocol name padded with spaces. The name is empty when resuming. */
const ID_BYTES = 16
const GREETING_BYTES = ID_BYTES + 48
const GREETING_TIMEOUT_MS = 10_000
/** Connections in a row that may fail, or end soon without moving any data. Other streams may have used them up. */
const MAX_FAILED_DIALS = 3
const MAX_FRUITLESS_LINKS = 40
const LASTING_LINK_MS = 10_000
const RETRY_DELAYS = { first: 20, most: 1000 }
const RESUME_WAIT_MS = 45_000
const MAX_STREAMS = 512
const MAX_STREAMS_PER_PEER = 64

const lost = (cause?: unknown): VivimError => new VivimError('peer-unreachable', 'The connection was lost.', { cause })

/** `first` and the results of `reopen` are streams of {@link RESUMABLE_PROTOCOL}. */
export function openResumable(protocol: string, first: Duplex, reopen: () => Promise<Duplex>): Duplex {
  const stream = new ResumableStream()
  const id = randomBytes(ID_BYTES)

  async function nextLink(): Promise<Duplex> {
    for (let failures = 1; ; failures++) {
      try {
        return await reopen()
      } catch (error) {
        if (failures >= MAX_FAILED_DIALS || stream.destroyed) throw error
        await delay(failures * 250, undefined, { ref: false })
      }
    }
  }
  async function run(): Promise<void> {
    let fruitless = 0
    for (let link = first; ; link = await nextLink()) {
      const [progress, started] = [stream.progress, performance.now()]
      // Until the other side has answered, it may not know the stream.
      const name = stream.isKnownToPeer ? '' : protocol
      link.write(Buffer.concat([id, Buffer.from(name.padEnd(GREETING_BYTES - ID_BYTES))]))
      await stream.attach(link)
      if (stream.destroyed || stream.isComplete) return
      fruitless = stream.progress > progress || performance.now() - started > LASTING_LINK_MS ? 0 : fruitless + 1
      if (fruitless > MAX_FRUITLESS_LINKS) throw lost()
      if (fruitless > 0) await delay(backoff(RETRY_DELAYS, fruitless), undefined, { ref: false })
    }
  }
  run().catch((cause: unknown) => stream.destroy(lost(cause)))
  return stream
}

function readGreeting(link: Duplex, use: (id: string, protocol: string) => void): void {
  const timer = setTimeout(() => link.destroy(), GREETING_TIMEOUT_MS).unref()
  link.on('readable', function read() {
    const greeting: Buffer | null = link.read(GREETING_BYTES)
    if (greeting?.length !== GREETING_BYTES) return
    clearTimeout(timer)
    link.off('readable', read)
    use(greeting.toString('hex', 0, ID_BYTES), greeting.toString('latin1', ID_BYTES).trim())
  })
}

type Handler = (stream: Duplex, from: string) => void

/** Returns the handler of {@link RESUMABLE_PROTOCOL}. Only the peer that opened a stream can resume it. */
export function acceptResumable(handlers: ReadonlyMap<string, Handler>, stopped: AbortSignal): Handler {
  const open = new Map<string, { stream: ResumableStream; from: string; links: number }>()
  stopped.addEventListener('abort', () => {
    for (const { stream } of open.values()) stream.destroy(lost())
  })
  const hasRoom = (from: string): boolean =>
    open.size < MAX_STREAMS && [...open.values()].filter((one) => one.from === from).length < MAX_STREAMS_PER_PEER

  return (link, from) =>
    readGreeting(link, async (id, protocol) => {
      const key = `${from} ${id}`
      const handler = open.has(key) || !hasRoom(from) ? undefined : handlers.get(protocol)
      if (handler) open.set(key, { stream: new ResumableStream().once('close', () => open.delete(key)), from, links: 0 })
      const entry = open.get(key)
      if (!entry) return closeLink(link, resetFrame())
      const number = ++entry.links
      const detached = entry.stream.attach(link)
      handler?.(entry.stream, from)
      await detached
      if (entry.stream.destroyed) return
      setTimeout(() => entry.links === number && entry.stream.destroy(lost()), RESUME_WAIT_MS).unref()
    })
}
