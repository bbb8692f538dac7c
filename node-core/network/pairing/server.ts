/**
 * The first computer's side of a pairing by mail. It passes requests to its own HTTP server, as those of a remote peer.
 * Invariants: only someone who has seen a link gets any answer, and only an approved device gets any of the account's data.
 */
import { createHmac } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { decode } from '@ipld/dag-cbor'
import { LRUCache } from 'lru-cache'
import type { Pairings } from '../../account/devices/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { pairings as methods } from '../../contract/api/pairings.ts'
import { sync, type VectorClock } from '../../contract/api/sync.ts'
import { attempt } from '../../contract/attempt.ts'
import { catalogue, type ErrorCode, ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import type { PeerAddress } from '../../ports/peer-transport.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { TransportHost } from '../delivery/index.ts'
import type { Mail } from '../mail/index.ts'
import { formatComputerLink, parseComputerLink } from './link.ts'
import {
  type Answer,
  type Details,
  HOLD_MS,
  MAX_PIECES,
  openRequest,
  PIECE_BYTES,
  paths,
  type Request,
  splitAnswer,
} from './wire.ts'

/** Answers in an hour: for a link that the user has approved, for one that is open, and for all others together. Waiting for approval takes 90. */
const LIMITS = { confirmed: 3000, open: 120, invalid: 20 }
const KEPT_ANSWERS = { max: 500, maxSize: (MAX_PIECES + 1) * PIECE_BYTES, ttl: 180_000, ttlAutopurge: true }
const DECISION_POLL_MS = 100

interface ServerDeps {
  readonly delivery: Pick<TransportHost, 'card' | 'isHome'>
  readonly mail: Pick<Mail, 'introduce' | 'onIntroduction' | 'status'>
  readonly pairings: Pick<Pairings, 'extend' | 'find' | 'forgetBackupKey' | 'progress' | 'withdraw'>
  /** This node's HTTP server. */
  readonly own: PeerAddress
  details(account: Did): Promise<Details>
  /** The latest link with which this node has asked another computer. */
  usedLink(): string | undefined
  /** Called when a computer that has the account already claims a link. */
  onRejoining(account: Did): Promise<void>
  /** Called for each request that a computer makes for its first copy. */
  onCopying(account: Did, device: Did): Promise<void>
  /** Called when a computer has the log up to `events`, and has begun its own chain. */
  onCopied(account: Did, device: Did, events: VectorClock): Promise<void>
}
export interface PairingServer {
  /** Null unless this node collects the account's mail now. */
  linkFor(account: Did, secret: string, expires: number): Promise<string | null>
}

const refusal = (code: ErrorCode): Answer => ({ status: catalogue[code].status, body: Buffer.from(JSON.stringify({ code })) })

export function createPairingServer(
  { clock, instance, scheduler }: ContextWith<'clock' | 'instance' | 'scheduler'>,
  { delivery, mail, pairings, own, details, usedLink, onRejoining, onCopying, onCopied }: ServerDeps,
): PairingServer {
  const tasks = scheduler.scope('pairing by mail')
  const { signal } = tasks
  // The key outlives a restart, so that a link from before it gets a refusal instead of silence.
  const nodeSecret = instance.privateKey.export({ format: 'der', type: 'pkcs8' })
  const keysOf = (account: Did) => x25519Of(createHmac('sha256', nodeSecret).update(`vivim/v1/pair\0${account}`).digest())
  const mayAnswer = {
    confirmed: createRateLimiter(clock, LIMITS.confirmed),
    open: createRateLimiter(clock, LIMITS.open),
    invalid: createRateLimiter(clock, LIMITS.invalid),
  }
  /** A repeated request gets the same answer, because some work only once. */
  const answered = new LRUCache<string, Answer>({ ...KEPT_ANSWERS, sizeCalculation: ({ body }) => body.length + 1 })
  const running = new Set<string>()

  async function waitForDecision(ticket: string): Promise<void> {
    const isWaiting = (): boolean => attempt(() => pairings.progress(ticket))?.state === 'waiting'
    for (let waited = 0; waited < HOLD_MS && isWaiting(); waited += DECISION_POLL_MS)
      await setTimeout(DECISION_POLL_MS, undefined, { signal })
  }

  async function forward(account: Did, request: Request): Promise<Answer> {
    const { secret, path, token, body } = request
    if (!pairings.find(account, secret)) return refusal('pairing-invalid')
    if (!Object.values(paths).some((one) => one === path.split('?')[0])) return refusal('not-found')
    if (path === paths.progress) await waitForDecision(ticketIn(request))
    const answer = await (token === null
      ? own.post(path, Buffer.from(body ?? []).toString(), signal)
      : own.transport(async () => token).ask(path, body ?? undefined, signal)
    ).catch(() => refusal('unavailable'))
    if (answer.body.length > MAX_PIECES * PIECE_BYTES) return refusal('too-large')
    // Any holder of the link can get this far. Only the device itself can claim it again, or sync.
    if (answer.status !== 200 || ![paths.claim, paths.exchange, paths.fill].includes(path)) return answer
    pairings.extend(account, secret)
    const device = pairings.find(account, secret)?.device
    if (path === paths.claim && !request.isNew) await onRejoining(account)
    if (device && request.isNew) await onCopying(account, device)
    const events = path === paths.exchange ? clockIn(request) : undefined
    if (device && events?.[device]) {
      pairings.forgetBackupKey(account, secret)
      await onCopied(account, device, events)
    }
    return path === paths.claim ? { ...answer, details: await details(account) } : answer
  }

  async function reply(account: Did, request: Request): Promise<void> {
    const { id, replyTo } = request
    const answer = answered.get(id) ?? (await forward(account, request))
    answered.set(id, answer)
    for (const piece of splitAnswer(id, answer)) await mail.introduce(account, replyTo, piece)
  }

  mail.onIntroduction(async (account, bytes) => {
    const request = await openRequest(bytes, keysOf(account).privateKey)
    if (!request || running.has(request.id)) return
    if (request.path === paths.withdraw) return pairings.withdraw(ticketIn(request))
    const pairing = pairings.find(account, request.secret)
    // A copy of a data folder shares the mailbox and this key with the original. It leaves its own requests for the original.
    const link = !pairing && usedLink()
    if (link && parseComputerLink(link).secret === request.secret) throw new VivimError('unavailable')
    const kind = !pairing ? 'invalid' : pairing.isConfirmed ? 'confirmed' : 'open'
    if (!mayAnswer[kind](account, pairing ? request.secret : '')) return
    running.add(request.id)
    // If the answer cannot be sent, the other computer asks again.
    tasks.run(request.id, () =>
      reply(account, request)
        .catch(ignoreErrors())
        .finally(() => running.delete(request.id)),
    )
  })

  return {
    async linkFor(account, secret, expires) {
      const { state, named } = mail.status(account)
      const mailboxes = state === 'ready' && (await delivery.isHome(account)) ? (await delivery.card(account)).mail : undefined
      const link = { secret, key: keysOf(account).publicKey, named, expires }
      const isRestore = pairings.find(account, secret)?.restore
      return mailboxes ? formatComputerLink({ ...link, mail: mailboxes, ...(isRestore && { restore: true }) }) : null
    },
  }
}

const clockIn = ({ body }: Request): VectorClock | undefined =>
  attempt(() => sync['sync.exchange'].input.parse(decode(body ?? new Uint8Array())))?.vectorClock

const ticketIn = ({ body }: Request): string =>
  attempt(() => methods['pairings.progress'].input.loose().parse(JSON.parse(Buffer.from(body ?? []).toString())))?.ticket ?? ''
