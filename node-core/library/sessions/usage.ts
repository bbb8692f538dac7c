/** Reads token counts from the fields that importers keep in `extra`. Pure. */
import { hash } from 'node:crypto'
import { type ModelTokens, tokenKinds, totalTokens } from '../../contract/api/library/sessions.ts'
import type { Message, Source } from '../../contract/content.ts'

type Counts = [input: number, output: number, cacheRead: number, cacheWrite: number]
/** Rows of a response's fingerprint and its counts, by model. A resumed or forked session repeats earlier responses. */
export type Usage = Map<string | null, number[]>
const ROW = 1 + tokenKinds.length

/** No response has more tokens. Larger numbers are damage, and would overflow the sums. */
const MAX_COUNT = 1e9
const MAX_MODEL_LENGTH = 200

export const valueAt = (value: unknown, ...path: string[]): unknown =>
  path.reduce((inner, key) => (typeof inner === 'object' && inner !== null ? Reflect.get(inner, key) : undefined), value)

/** Returns a function that adds up fields of `value`. Anything but a plausible count is 0. */
const countsIn =
  (value: unknown, most = MAX_COUNT) =>
  (...fields: string[]): number =>
    fields.reduce((sum, field) => {
      const found = valueAt(value, field)
      return typeof found === 'number' && Number.isInteger(found) && found > 0 && found <= most ? sum + found : sum
    }, 0)

/** OpenAI and Google include cached tokens in the input. */
const withoutCached = (input: number, output: number, cached: number, written = 0): Counts => [
  Math.max(0, input - cached - written),
  output,
  cached,
  written,
]

function anthropicCounts(usage: unknown): Counts {
  const of = countsIn(usage)
  return [of('input_tokens'), of('output_tokens'), of('cache_read_input_tokens'), of('cache_creation_input_tokens')]
}

const listAt = (value: unknown, ...path: string[]): readonly unknown[] => {
  const found = valueAt(value, ...path)
  return Array.isArray(found) ? found : []
}

function codexCounts(usage: unknown, most?: number): number[] {
  const of = countsIn(usage, most)
  const written = of('cache_write_input_tokens') || of('cache_creation_input_tokens')
  return [of('input_tokens'), of('output_tokens'), of('cached_input_tokens'), written]
}

function countsOf(source: Source, { extra }: Message): Counts {
  const raw = (path: string) => countsIn(valueAt(extra, 'raw', path))
  if (source === 'gemini-cli') {
    const of = raw('tokens')
    return withoutCached(of('input', 'tool'), of('output', 'thoughts'), of('cached'))
  }
  if (source === 'opencode') {
    const prefix = valueAt(extra, 'raw', 'info.tokens') ? 'info.' : ''
    const [of, cache] = [raw(`${prefix}tokens`), raw(`${prefix}tokens.cache`)]
    return [of('input'), of('output', 'reasoning'), cache('read'), cache('write')]
  }
  if (source === 'pi') {
    const of = raw('usage')
    return [of('input'), of('output'), of('cacheRead'), of('cacheWrite')]
  }
  if (extra?.['usageMetadata']) {
    const of = countsIn(extra['usageMetadata'])
    return withoutCached(of('promptTokenCount'), of('candidatesTokenCount', 'thoughtsTokenCount'), of('cachedContentTokenCount'))
  }
  return anthropicCounts(extra?.['usage'])
}

/** The thread at the start of a Codex session's forks. An older fork copies the header of each, the oldest last. */
export function rootThreadOf(key: string, extra: unknown): unknown {
  const copied = listAt(extra, 'lines').findLast((line) => valueAt(line, 'type') === 'session_meta')
  return valueAt(extra, 'rootThread') ?? valueAt(copied, 'payload', 'id') ?? valueAt(extra, 'forked_from_id') ?? key
}

/** The state that a reader carries from one turn to the next. */
export interface UsageState {
  /** Codex's running totals and model, for the main thread and each subagent. */
  threads: Map<string, { totals: number[]; model: string | undefined }>
  /** The first request of each response. A side question repeats responses under a request of its own. */
  requests: Map<unknown, unknown>
}

/** Give `add` a session's messages in order. `root` is from {@link rootThreadOf}. It changes the state that it is given. */
export function createUsageReader(
  source: Source,
  root?: unknown,
  { threads, requests }: UsageState = { threads: new Map(), requests: new Map() },
): { usage: Usage; add(message: Message): void } {
  const usage: Usage = new Map()

  function note(model: string | undefined, identity: unknown[], counts: Counts): void {
    if (counts.every((count) => count === 0)) return
    const name = model?.slice(0, MAX_MODEL_LENGTH) ?? null
    const rows = usage.getOrInsert(name, [])
    rows.push(hash('sha256', JSON.stringify([source, ...identity]), 'buffer').readUIntBE(0, 6), ...counts)
  }

  /** Codex reports running totals, and repeats its last report whenever the rate limits change. */
  function addCodex({ id, model, extra }: Message): void {
    const name = id.slice(0, id.lastIndexOf('/') + 1)
    const thread = threads.getOrInsert(name, { totals: [0, 0, 0, 0], model })
    thread.model = model ?? thread.model
    for (const line of listAt(extra, 'lines')) {
      if (valueAt(line, 'payload', 'type') !== 'token_count') continue
      const [total, last] = ['total_token_usage', 'last_token_usage'].map((field) => valueAt(line, 'payload', 'info', field))
      const totals = codexCounts(total, Number.MAX_SAFE_INTEGER)
      if (total && totals.join() === thread.totals.join()) continue
      const added = last
        ? codexCounts(last)
        : totals.map((sum, at) => Math.min(MAX_COUNT, Math.max(0, sum - (thread.totals[at] ?? 0))))
      if (total) thread.totals = totals
      // A fork copies reports under new timestamps. Only a first response can have the totals of an unrelated one.
      const isFirst = totals.join() === added.join()
      const origin = total ? isFirst && (name.slice(0, -1) || root) : valueAt(line, 'timestamp')
      const [input = 0, output = 0, cached = 0, written = 0] = added
      note(thread.model, [totals, added, origin], withoutCached(input, output, cached, written))
    }
  }

  return {
    usage,
    add(message) {
      if (source === 'codex') return addCodex(message)
      const { id, time, model, extra } = message
      const response = extra?.['messageId']
      if (!message.folded || !requests.has(response)) requests.set(response, extra?.['requestId'])
      const identity = response ? [response, requests.get(response)] : [id, time]
      note(model, identity, countsOf(source, message))
      // The response's own counts leave out an advisor's.
      for (const [at, step] of listAt(extra, 'usage', 'iterations').entries()) {
        const advisor = valueAt(step, 'model')
        if (valueAt(step, 'type') === 'advisor_message')
          note(typeof advisor === 'string' ? advisor : undefined, [...identity, at], anthropicCounts(step))
      }
    },
  }
}

/** Adds up the usage of sessions. Of the copies of a response the largest counts, because one may have been cut short. */
export function tokensOf(all: readonly Usage[]): ModelTokens[] {
  const sums = new Map<string | null, { tokens: ModelTokens; seen: Map<number | undefined, number[]> }>()
  for (const [model, rows] of all.flatMap((usage) => [...usage])) {
    const sum = sums.getOrInsertComputed(model, () => ({
      tokens: { model, input: 0, output: 0, cacheRead: 0, cacheWrite: 0 },
      seen: new Map(),
    }))
    for (let at = 0; at < rows.length; at += ROW) {
      const before = sum.seen.get(rows[at])
      const counts = tokenKinds.map((kind, n) => {
        const count = Math.max(rows[at + 1 + n] ?? 0, before?.[n] ?? 0)
        sum.tokens[kind] += count - (before?.[n] ?? 0)
        return count
      })
      sum.seen.set(rows[at], counts)
    }
  }
  return [...sums.values()].map(({ tokens }) => tokens).sort((a, b) => totalTokens(b) - totalTokens(a))
}
