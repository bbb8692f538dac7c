/** One comparison with one contact: a digest, a summary if the digests differ, and then each topic's own requests. */
import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { MAX_SUMMARY_ENTRIES, summaryRequest } from './messages.ts'
import type { Topic } from './types.ts'

const SUMMARY_TIMEOUT_MS = 30_000
const EXCHANGE_TIMEOUT_MS = 10 * 60_000
const PAIRS = 20_000

type Entry = [topic: string, key: string, mark: string]
interface ExchangeDeps {
  delivery: Pick<Delivery, 'answer' | 'request'>
  topics(): readonly Topic[]
  /** Called when a peer's digest differs from this node's. */
  differs(account: Did, peer: Did): void
  stopping: AbortSignal
}
/** The state of an account's comparisons with one contact. */
export interface Pair {
  /** When the two last compared, by the monotonic clock. */
  compared?: number
  /** Whether this node has asked the peer since it started, and not only answered. */
  hasPulled?: boolean
  /** The digests of both sides after a complete exchange. The same difference is not searched twice. */
  settled?: string
  problem?: { error: string; time: number }
}

const digestOf = (entries: readonly Entry[]): string =>
  hash(
    'sha256',
    entries
      .map((entry) => JSON.stringify(entry))
      .sort()
      .join(),
    'base64url',
  )

export function createExchange(
  { clock, records }: ContextWith<'clock' | 'records'>,
  { delivery, topics, differs, stopping }: ExchangeDeps,
) {
  const pairs = new LRUCache<`${Did} ${Did}`, Pair>(entryLimit(PAIRS))
  const exclusive = createLocks()
  function pairOf(account: Did, peer: Did): Pair {
    const pair = pairs.get(`${account} ${peer}`) ?? {}
    pairs.set(`${account} ${peer}`, pair)
    return pair
  }

  async function summarize(account: Did, peer: Did): Promise<Entry[]> {
    await records(account).assertIndexed()
    const entries: Entry[] = []
    for (const topic of topics())
      for (const [key, mark] of (await topic.summarize?.(account, peer)) ?? []) entries.push([topic.name, key, mark])
    return entries.slice(0, MAX_SUMMARY_ENTRIES)
  }

  delivery.answer(summaryRequest, async ({ account, from, body }) => {
    if (!isDid(from) || from === account) throw new VivimError('forbidden')
    const entries = await summarize(account, from)
    if (digestOf(entries) === body.digest) {
      pairOf(account, from).compared = clock.monotonic()
      return null
    }
    if (!body.isAnswer) differs(account, from)
    return entries
  })

  async function run(account: Did, peer: Did, pair: Pair, { isAnswer = false, thorough = false }): Promise<void> {
    const within = (milliseconds: number): AbortSignal => AbortSignal.any([stopping, AbortSignal.timeout(milliseconds)])
    const own = await summarize(account, peer)
    const reply = await delivery
      .request(account, peer, summaryRequest, { digest: digestOf(own), isAnswer }, within(SUMMARY_TIMEOUT_MS))
      .catch((error: unknown) => {
        // Without a cause, this error comes from an older node that does not know the request. With one, its reply is malformed.
        if (!isVivimError(error, 'envelope-invalid')) throw error
        if (error.cause) throw new VivimError('summary-invalid', undefined, { cause: error })
      })
    pair.compared = clock.monotonic()
    pair.hasPulled = true
    if (reply === undefined) return
    const theirs = reply ?? own
    if (!thorough && pair.settled === digestOf(own) + digestOf(theirs)) return
    const signal = within(EXCHANGE_TIMEOUT_MS)
    let failure: VivimError | undefined
    for (const topic of topics()) {
      const summary = new Map(theirs.flatMap(([name, key, mark]) => (name === topic.name ? [[key, mark] as const] : [])))
      await topic.update(account, peer, summary, signal).catch((error: unknown) => {
        if (!isVivimError(error) || error.code === 'peer-unreachable') throw error
        failure ??= error
      })
    }
    if (failure) throw failure
    pair.settled = digestOf(reply ? await summarize(account, peer) : own) + digestOf(theirs)
  }

  return {
    pairOf,
    problems: (account: Did) =>
      [...pairs.entries()].flatMap(([key, { problem }]) =>
        problem && key.startsWith(account) ? { ...problem, who: key.slice(account.length + 1) } : [],
      ),
    /** Returns false if the peer did not answer or sent something invalid. That error is saved in `pair.problem`. */
    exchange: (account: Did, peer: Did, options: { isAnswer?: boolean; thorough?: boolean }): Promise<boolean> =>
      exclusive(`${account} ${peer}`, async () => {
        const pair = pairOf(account, peer)
        try {
          await withAllowance('incoming', () => run(account, peer, pair, options))
          delete pair.problem
          return true
        } catch (error) {
          if (!isVivimError(error)) throw error
          // `forbidden` is a block, which is not shown to the blocked person.
          const isFault =
            !error.retryable && error.status < 499 && !['forbidden', 'domain-blocked', 'network-off'].includes(error.code)
          if (isFault) pair.problem = { error: error.code, time: clock.now() }
          return false
        }
      }),
  }
}
