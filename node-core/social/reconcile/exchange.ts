/** The three steps of an exchange, on any route: write a summary, answer one, and store an answer. */
import type { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { type Delivery, toCbor } from '../../network/delivery/index.ts'
import { MAX_SUBJECTS, type Page, type Summary } from './messages.ts'
import type { Answered, Asked, Topic } from './types.ts'

/** A page ends once it is this large. Compressed, it usually stays below the size that relays keep for only a week. */
const PAGE_BYTES = 192 * 1024
const MAX_REFUSED_PARTS = 20

/** Who sent a summary to whom, and when. */
export type Origin = Pick<Asked, 'account' | 'peer' | 'time' | 'isLive' | 'isRenewed'>
export type Exchange = ReturnType<typeof createExchange>

interface ExchangeDeps {
  delivery: Pick<Delivery, 'repair'>
  topicsFor(account: Did, peer: Did): Promise<readonly Topic[]>
  isRestored(account: Did): boolean
}

function parsed<T>(schema: z.ZodType<T>, value: unknown): T {
  const result = schema.safeParse(value)
  if (!result.success) throw new VivimError('summary-invalid')
  return result.data
}

export function createExchange(
  { random, records }: ContextWith<'random' | 'records'>,
  { delivery, topicsFor, isRestored }: ExchangeDeps,
) {
  async function summarize(account: Did, peer: Did, { help, detail }: Pick<Summary, 'help' | 'detail'>): Promise<Summary> {
    await records(account).assertIndexed()
    const holdings: Summary['holdings'] = {}
    for (const topic of await topicsFor(account, peer)) holdings[topic.name] = await topic.holds({ account, peer, help, detail })
    const parked = await delivery.repair.parkedFrom(account, peer)
    return { id: toBase32(random(16)), isRestored: isRestored(account), help, detail, holdings, parked }
  }

  /** Error: `summary-invalid`. */
  const holdingsIn = async ({ account, peer }: Origin, { holdings }: Summary): Promise<[Topic, unknown][]> =>
    (await topicsFor(account, peer)).flatMap((topic) =>
      topic.name in holdings ? [[topic, parsed(topic.holdings, holdings[topic.name])]] : [],
    )

  /** An answer without a summary of its own has no pages if nothing is missing. */
  async function* answer(origin: Origin, theirs: Summary, withSummary: boolean): AsyncGenerator<Page, undefined> {
    const { id, isRestored, help, detail } = theirs
    await records(origin.account).assertIndexed()
    const parts: Page['parts'] = []
    let [number, size] = [0, 0]
    for (const [topic, holdings] of await holdingsIn(origin, theirs))
      for await (const part of topic.supply({ ...origin, isRestored, help, detail }, holdings)) {
        size += toCbor(part).length
        if (parts.push([topic.name, part]) < MAX_SUBJECTS && size < PAGE_BYTES) continue
        yield { id, number: number++, parts: parts.splice(0), isLast: false }
        size = 0
      }
    const inReturn = { help: help.map(({ scope }) => ({ scope })), detail }
    const summary = withSummary ? await summarize(origin.account, origin.peer, inReturn) : undefined
    if (summary || parts.length > 0) yield { id, number, parts, isLast: true, summary }
  }

  /** Stores what it can, and returns the first error that a part caused. */
  async function take(answered: Answered, { parts }: Page): Promise<VivimError | undefined> {
    const errors: VivimError[] = []
    const topics = await topicsFor(answered.account, answered.peer)
    for (const [name, part] of parts) {
      const topic = topics.find((one) => one.name === name)
      try {
        if (topic) await withAllowance('incoming', () => topic.take(answered, parsed(topic.part, part)))
      } catch (error) {
        if (!isVivimError(error)) throw error
        if (errors.push(error) >= MAX_REFUSED_PARTS) break
      }
    }
    return errors[0]
  }

  return {
    summarize,
    answer,
    take,
    /** Error: `summary-invalid`. */
    validate: async (origin: Origin, theirs: Summary): Promise<void> => void (await holdingsIn(origin, theirs)),
    /** The summary of someone who has lost everything. */
    emptySummary: async ({ account, peer }: Origin, help: Summary['help']): Promise<Summary> => ({
      id: toBase32(random(16)),
      isRestored: true,
      help,
      detail: 0,
      holdings: Object.fromEntries((await topicsFor(account, peer)).map(({ name, nothing }) => [name, nothing])),
    }),
  }
}
