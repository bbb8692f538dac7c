/** An exchange with a contact who is online: a digest first, and the summary only if something may be missing. */

import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import type { Answering } from './answering.ts'
import type { Exchange } from './exchange.ts'
import { MAX_SUBJECTS, marksRequest, pack, page, pageRequest, unpack } from './messages.ts'
import type { Problems } from './problems.ts'
import type { Mark, Topic } from './types.ts'

const MARKS_TIMEOUT_MS = 30_000
const EXCHANGE_TIMEOUT_MS = 10 * MINUTE
/** Bounds one exchange. The next one continues. */
const MAX_PAGES = 500
const PAIRS = 20_000

interface LiveDeps {
  delivery: Pick<Delivery, 'answer' | 'repair' | 'request'>
  exchange: Exchange
  answering: Answering
  problems: Problems
  topicsFor(account: Did, peer: Did): Promise<readonly Topic[]>
  stopping: AbortSignal
}
/** The state of an account's comparisons with one contact. */
interface Pair {
  /** When the two last compared, by the monotonic clock. */
  compared?: number
  /** Both digests and the unconfirmed messages after a complete exchange. The same difference is not searched twice. */
  settled?: string
}
interface LiveOptions {
  /** Sends a summary even if the marks are equal. */
  thorough?: boolean
  detail?: number
}
export type Live = ReturnType<typeof createLive>

const digestOf = (entries: readonly unknown[]): string =>
  hash(
    'sha256',
    entries
      .map((entry) => JSON.stringify(entry))
      .sort()
      .join(),
    'base64url',
  )

export function createLive({ clock, records }: ContextWith<'clock' | 'records'>, deps: LiveDeps) {
  const { delivery, exchange, problems } = deps
  const pairs = new LRUCache<string, Pair>(entryLimit(PAIRS))
  const exclusive = createLocks()
  const within = (milliseconds: number): AbortSignal => AbortSignal.any([deps.stopping, AbortSignal.timeout(milliseconds)])
  function pairOf(account: Did, peer: Did): Pair {
    const pair = pairs.get(account + peer) ?? {}
    pairs.set(account + peer, pair)
    return pair
  }

  async function marksFor(account: Did, peer: Did): Promise<Mark[]> {
    await records(account).assertIndexed()
    const marks: Mark[] = []
    for (const topic of await deps.topicsFor(account, peer))
      for (const [key, mark] of (await topic.marks?.(account, peer)) ?? []) marks.push([topic.name, key, mark])
    return marks.slice(0, MAX_SUBJECTS)
  }

  delivery.answer(marksRequest, async ({ account, from, body }) => {
    if (!isDid(from) || from === account) throw new VivimError('forbidden')
    const marks = await marksFor(account, from)
    if (digestOf(marks) === body.digest) {
      pairOf(account, from).compared = clock.monotonic()
      return null
    }
    return marks
  })

  async function fetchPages(account: Did, peer: Did, detail: number): Promise<void> {
    const signal = within(EXCHANGE_TIMEOUT_MS)
    const origin = { account, peer, time: clock.now(), isLive: true }
    const own = pack(await exchange.summarize(account, peer, { help: [], detail }))
    let failure: VivimError | undefined
    for (let number = 0; number < MAX_PAGES; number++) {
      const next = unpack(page, await delivery.request(account, peer, pageRequest, number === 0 ? own : null, signal))
      failure = (await exchange.take(origin, next)) ?? failure
      if (!next.isLast) continue
      // What the contact refuses of this node's answer is for their side to report.
      if (next.summary) await deps.answering.send({ ...origin, time: clock.now() }, next.summary, false).catch(ignoreErrors())
      if (failure) throw failure
      return
    }
    throw new VivimError('too-large')
  }

  async function compare(account: Did, peer: Did, { thorough = false, detail = 0 }: LiveOptions): Promise<void> {
    const pair = pairOf(account, peer)
    const own = await marksFor(account, peer)
    const reply = await delivery
      .request(account, peer, marksRequest, { digest: digestOf(own), isAnswer: false }, within(MARKS_TIMEOUT_MS))
      .catch((error: unknown) => {
        // Without a cause, this error comes from another program that does not know the request. With one, its reply is malformed.
        if (!isVivimError(error, 'envelope-invalid')) throw error
        if (error.cause) throw new VivimError('summary-invalid', undefined, { cause: error })
      })
    pair.compared = clock.monotonic()
    if (reply === undefined) return
    const theirs = reply ?? own
    const unconfirmed = await delivery.repair.unconfirmed(account, peer)
    const stateWith = (marks: Mark[]): string => [marks, theirs, unconfirmed].map(digestOf).join()
    if (!thorough && ((!reply && unconfirmed.length === 0) || pair.settled === stateWith(own))) return
    await fetchPages(account, peer, detail)
    pair.settled = stateWith(await marksFor(account, peer))
  }

  return {
    comparedAt: (account: Did, peer: Did): number => pairOf(account, peer).compared ?? -Infinity,
    /** Returns false if the peer did not answer or sent something invalid. */
    compare: (account: Did, peer: Did, options: LiveOptions): Promise<boolean> =>
      exclusive(account + peer, async () => {
        try {
          await withAllowance('incoming', () => compare(account, peer, options))
          problems.clear(account, peer)
          return true
        } catch (error) {
          if (!isVivimError(error)) throw error
          problems.note(account, peer, error)
          return false
        }
      }),
  }
}
