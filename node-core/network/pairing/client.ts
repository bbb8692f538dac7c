/** The new computer's side of a pairing by mail. It carries the usual pairing and sync requests, so their checks are unchanged. */
import { addAbortListener } from 'node:events'
import { decode, encode } from '@ipld/dag-cbor'
import type { SignedEvent } from '../../contract/api/sync.ts'
import { throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { PeerAddress } from '../../ports/peer-transport.ts'
import { parseComputerLink } from './link.ts'
import { type MailboxDeps, openTemporaryMailbox } from './temporary-mailbox.ts'
import { type Answer, type Details, HOLD_MS, PIECE_BYTES, parsePiece, paths, type Request, sealRequest } from './wire.ts'

/** A request is sent again after each of these silences, and fails after the last. */
const SILENCES_MS = [15_000, 30_000, 45_000]

export interface MailChannel extends AsyncDisposable {
  readonly secret: string
  readonly peer: PeerAddress
  /** Available once the pairing is claimed. */
  details(): Details
}
interface Pending {
  readonly pieces: Map<number, Uint8Array>
  resolve(answer: Answer): void
  /** Starts the current silence again. */
  extend(): void
}
type Question = Pick<Request, 'path' | 'token'> & { body: Uint8Array | undefined }

/** Errors: `bad-request` for a damaged link, `peer-unreachable` if no relay works. Requests fail with `unavailable`. */
export async function openMailChannel(
  text: string,
  { isNew, silences = SILENCES_MS, ...deps }: MailboxDeps & { isNew: boolean; silences?: readonly number[] },
  opening: AbortSignal,
): Promise<MailChannel> {
  const link = parseComputerLink(text)
  const { secret } = link
  const pending = new Map<string, Pending>()
  const unsent: Request[] = []
  let details: Details | undefined
  let sealing = Promise.resolve()
  /** The answer to the claim, which holds its ticket. */
  let claimed: Uint8Array | undefined

  function receive(bytes: Uint8Array): void {
    const piece = parsePiece(bytes)
    const waiting = piece && pending.get(piece.id)
    if (!piece || !waiting) return
    for (const one of pending.values()) one.extend()
    if (piece.details) [details, claimed] = [piece.details, piece.bytes]
    if (waiting.pieces.set(piece.index, piece.bytes).size < piece.count) return
    const ordered = [...waiting.pieces].sort(([a], [b]) => a - b).map(([, part]) => part)
    waiting.resolve({ status: piece.status, body: Buffer.concat(ordered) })
  }
  const mailbox = await openTemporaryMailbox(deps, link, receive, opening)

  const requestOf = ({ body, ...question }: Question): Request => ({
    ...question,
    id: deps.random(16).toHex(),
    secret,
    isNew,
    replyTo: mailbox.replyTo,
    body: body ? new Uint8Array(body) : null,
  })
  /** Requests that are made together share a mail. */
  function send(request: Request): Promise<void> {
    if (unsent.push(request) === 1) sealing = sendUnsent()
    return sealing
  }
  async function sendUnsent(): Promise<void> {
    await new Promise(setImmediate)
    void mailbox.send(await Promise.all(unsent.splice(0).map((one) => sealRequest(one, link.key))))
  }
  const unanswered = (): VivimError =>
    !details && link.expires < deps.clock.now()
      ? new VivimError('pairing-invalid')
      : new VivimError('unavailable', 'The other computer does not answer. Keep VIVIM open on it, and try again.')

  async function ask(question: Question, signal: AbortSignal): Promise<Answer> {
    throwIfCancelled(signal)
    const request = requestOf(question)
    const { promise, resolve, reject } = Promise.withResolvers<Answer>()
    let timer: NodeJS.Timeout | undefined
    function attempt([silence, ...later]: readonly number[], hold = 0): void {
      if (silence === undefined) reject(unanswered())
      else {
        send(request).catch(reject)
        timer = setTimeout(() => attempt(later), silence + hold)
      }
    }
    using _listener = addAbortListener(signal, () => reject(new VivimError('cancelled')))
    pending.set(request.id, { pieces: new Map(), resolve, extend: () => void timer?.refresh() })
    attempt(silences, question.path === paths.progress ? HOLD_MS : 0)
    try {
      return await promise
    } finally {
      clearTimeout(timer)
      pending.delete(request.id)
    }
  }

  return {
    secret,
    details() {
      if (!details) throw new VivimError('unavailable', 'The other computer did not say how it is connected.')
      return details
    },
    peer: {
      post: (path, json, signal) => ask({ path, token: null, body: Buffer.from(json) }, signal),
      transport: (token) => ({
        async ask(path, given, signal) {
          const body = given && path === paths.exchange ? withoutImports(given, link.restore === true) : given
          const present = await token()
          const answer = await ask({ path, body, token: present }, signal)
          return answer.status === 401 ? await ask({ path, body, token: await token(present) }, signal) : answer
        },
        connect: () => Promise.reject(new VivimError('unavailable')),
      }),
    },
    async [Symbol.asyncDispose]() {
      // Otherwise the user could approve a computer that no longer waits.
      if (claimed && opening.aborted) await send(requestOf({ path: paths.withdraw, token: null, body: claimed }))
      await mailbox[Symbol.asyncDispose]()
    },
  }
}

/**
 * Leaves out imported content by setting an empty scope. Changes that do not fit in a mail wait for ordinary sync. A restored
 * server (`mustSendAll`) sends as many as fit instead, because its first event depends on all the others.
 */
function withoutImports(exchange: Uint8Array, mustSendAll: boolean): Uint8Array {
  const request = { ...decode<{ changes: SignedEvent[] }>(exchange), scope: {} }
  if (exchange.length <= PIECE_BYTES) return encode(request)
  return encode({ ...request, changes: mustSendAll ? fitting(request.changes) : [] })
}

/** The first events that fit in a mail. If even one is too large, it goes without its chunks, which follow with ordinary sync. */
function fitting(events: readonly SignedEvent[]): SignedEvent[] {
  let room = PIECE_BYTES / 2
  const end = events.findIndex((event) => {
    room -= encode(event).length
    return room < 0
  })
  if (end !== 0) return events.slice(0, end < 0 ? undefined : end)
  return events.slice(0, 1).map((event) => ({ ...event, chunks: event.chunks.map(() => null) }))
}
