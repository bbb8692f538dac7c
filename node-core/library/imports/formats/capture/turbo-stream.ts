/** Reads the conversation that ChatGPT embeds in a share page, in React Router's turbo-stream encoding. */

import { attempt } from '../../../../contract/attempt.ts'
import { captureLimits, listAt, parseOrUndefined, textAt, valueAt } from '../../../../contract/capture.ts'

const MAX_DEPTH = 100
const CALL = 'streamController.enqueue("'

/** The strings that the page's scripts pass to the stream, joined. */
function streamOf(html: string): string {
  return html
    .split(CALL)
    .slice(1)
    .map((rest) => {
      let end = 0
      while (end < rest.length && rest[end] !== '"') end += rest[end] === '\\' ? 2 : 1
      return parseOrUndefined(`"${rest.slice(0, end)}"`) ?? ''
    })
    .join('')
}

/**
 * Every value stands once in a flat table, and containers hold indexes. An object's key `_N` is the string at index N.
 * Values can be shared and can form cycles, so the expanded size is bounded. Returns undefined beyond that bound.
 */
function expand(table: readonly unknown[]): unknown {
  let room = captureLimits.bytes
  const at = (index: unknown, depth: number): unknown => {
    const value = typeof index === 'number' && index >= 0 ? table[index] : null
    room -= 16 + (typeof value === 'string' ? value.length : 0)
    if (room < 0 || depth > MAX_DEPTH) throw new RangeError('The page is too large.')
    if (typeof value !== 'object' || value === null) return value
    // A list that starts with a string is a promise, a date or the like.
    if (Array.isArray(value)) return typeof value[0] === 'string' ? null : value.map((one) => at(one, depth + 1))
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [at(Number(key.slice(1)), depth + 1), at(one, depth + 1)]),
    )
  }
  return attempt(() => at(0, 0))
}

/** A single answer (`/s/t_…`) or a research report (`/s/dr_…`) is a post, with the messages in its attachments. */
function postIn(route: unknown): object | undefined {
  const post = valueAt(route, 'postWithProfile', 'post')
  const messages = listAt(post, 'attachments')
    .flatMap((one) => listAt(one, 'messages'))
    .map((one, at) => ({ id: `message-${at}`, ...Object(one) }))
  return messages.length > 0 ? { conversation_id: textAt(post, 'id'), title: textAt(post, 'text'), messages } : undefined
}

export function chatgptShareIn(html: string): unknown {
  const table = listAt(parseOrUndefined(streamOf(html).split('\n', 1)[0]))
  const routes = Object.values(valueAt(expand(table), 'loaderData') ?? {})
  return routes.map((route) => valueAt(route, 'serverResponse', 'data') ?? postIn(route)).find(Boolean)
}
