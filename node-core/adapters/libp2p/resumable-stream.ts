/**
 * A stream that outlives its connection. Public relays end a connection after 128 KiB or two minutes, so each side keeps
 * what the other has not confirmed, and sends it again over the next connection.
 *
 * A frame is a type byte and a 48-bit number. Positions count bytes from the start of the stream, and its end counts as one.
 */
import { Duplex } from 'node:stream'
import { VivimError } from '../../contract/errors.ts'

/** The first frame on each connection: the position up to which everything has arrived. */
const RESUME = 0
/** The number of bytes that follow. */
const DATA = 1
/** The position up to which the reader has taken the data. */
const ACK = 2
const END = 3
const RESET = 4

const HEADER_BYTES = 7
const PIECE_BYTES = 16 << 10
/** Unconfirmed bytes per direction. It bounds memory, and what a lost connection wastes. */
const WINDOW_BYTES = 64 << 10

const lost = (): VivimError => new VivimError('peer-unreachable', 'The connection was lost.')

function header(type: number, value: number): Buffer {
  const bytes = Buffer.alloc(HEADER_BYTES, type)
  bytes.writeUIntBE(value, 1, 6)
  return bytes
}
export const resetFrame = (): Buffer => header(RESET, 0)

export class ResumableStream extends Duplex {
  #link: Duplex | undefined
  #isResumed = false
  /** Whether the other side has ever answered. */
  isKnownToPeer = false
  /** Written bytes from position `#confirmed` on. */
  #unconfirmed: Buffer = Buffer.alloc(0)
  #confirmed = 0
  #sent = 0
  #endsAt = Infinity
  #onConfirmed: (() => void) | undefined
  #received = 0
  #acknowledged = 0
  #hasEnded = false

  constructor() {
    super({ highWaterMark: WINDOW_BYTES })
    // A reset may arrive before the owner listens. It then finds the stream destroyed.
    this.on('error', () => {})
  }

  /** Grows whenever data gets through in either direction. */
  get progress(): number {
    return this.#received + this.#confirmed
  }

  /** Continues over `link`. Resolves when that link is lost or replaced, or when the stream is over. */
  attach(link: Duplex): Promise<void> {
    this.#link?.destroy()
    if (this.destroyed && !link.destroyed) closeLink(link, resetFrame())
    if (this.destroyed || link.destroyed) return Promise.resolve()
    this.#link = link
    this.#isResumed = false
    link.write(Buffer.concat([header(RESUME, this.#received), header(ACK, this.#acknowledged)]))
    let pending: Buffer = Buffer.alloc(0)
    link.on('data', (chunk: Buffer) => {
      pending = Buffer.concat([pending, chunk])
      while (this.#link === link && pending.length >= HEADER_BYTES) {
        const [type, value] = [pending.readUInt8(), pending.readUIntBE(1, 6)]
        if (type === DATA && value > PIECE_BYTES) return void this.destroy(lost())
        const end = HEADER_BYTES + (type === DATA ? value : 0)
        if (pending.length < end) return
        if (!this.#handle(type, value, pending.subarray(HEADER_BYTES, end))) return void this.destroy(lost())
        pending = pending.subarray(end)
      }
      pending = this.#link === link ? pending : Buffer.alloc(0)
    })
    link.on('end', () => this.#link === link && link.destroy()).resume()
    return new Promise((resolve) =>
      link.once('close', () => {
        if (this.#link === link) this.#link = undefined
        resolve()
      }),
    )
  }

  /** Whether both directions are complete, so that only unread data keeps the stream open. */
  get isComplete(): boolean {
    return this.#hasEnded && this.#confirmed > this.#endsAt
  }

  /** Returns false if the stream must end: after a reset, or a frame that breaks the rules. */
  #handle(type: number, value: number, data: Buffer): boolean {
    if (type === RESET) return this.isComplete
    if (this.#isResumed === (type === RESUME)) return false
    if (type === DATA || type === END) {
      if (this.#hasEnded || this.#received + data.length > this.#acknowledged + WINDOW_BYTES) return false
      this.#hasEnded = type === END
      this.#received += this.#hasEnded ? 1 : data.length
      if (this.push(this.#hasEnded ? null : data) || this.#hasEnded) this.#acknowledge()
      return true
    }
    const written = this.#endsAt === Infinity ? this.#confirmed + this.#unconfirmed.length : this.#endsAt + 1
    if (type > RESET || value < this.#confirmed || value > (type === RESUME ? written : this.#sent)) return false
    if (type === RESUME) {
      this.#isResumed = true
      this.isKnownToPeer = true
      this.#sent = value
    } else {
      this.#unconfirmed = this.#unconfirmed.subarray(value - this.#confirmed)
      this.#confirmed = value
    }
    this.#flush()
    return true
  }

  #acknowledge(): void {
    if (this.#acknowledged === this.#received) return
    this.#acknowledged = this.#received
    this.#link?.write(header(ACK, this.#acknowledged))
  }

  #flush(): void {
    const limit = this.#confirmed + Math.min(WINDOW_BYTES, this.#unconfirmed.length)
    const link = this.#isResumed ? this.#link : undefined
    while (link && this.#sent < limit) {
      const start = this.#sent - this.#confirmed
      const piece = this.#unconfirmed.subarray(start, start + Math.min(PIECE_BYTES, limit - this.#sent))
      this.#sent += piece.length
      link.write(Buffer.concat([header(DATA, piece.length), piece]))
    }
    if (link && this.#sent === this.#endsAt) {
      this.#sent++
      link.write(header(END, 0))
    }
    const isReady = this.#endsAt === Infinity ? this.#unconfirmed.length < WINDOW_BYTES : this.#confirmed > this.#endsAt
    if (!isReady) return
    const done = this.#onConfirmed
    this.#onConfirmed = undefined
    done?.()
  }

  override _read(): void {
    this.#acknowledge()
  }
  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#unconfirmed = Buffer.concat([this.#unconfirmed, chunk])
    this.#onConfirmed = done
    this.#flush()
  }
  override _final(done: () => void): void {
    this.#endsAt = this.#confirmed + this.#unconfirmed.length
    this.#onConfirmed = done
    this.#flush()
  }
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const link = this.#link
    this.#link = undefined
    if (link) closeLink(link, this.isComplete ? undefined : resetFrame())
    done(error)
  }
}

/** Ends a link after its last frame, without waiting long for the other side. */
export function closeLink(link: Duplex, last: Buffer | undefined): void {
  const timer = setTimeout(() => link.destroy(), 5000).unref()
  link.once('close', () => clearTimeout(timer))
  link.end(last).resume()
}
