/** Posting and reading as one person does: each request waits for the one before it. */
import type { Pds } from './baselines/pds.ts'
import { median, rounded } from './figures.ts'
import { openLoad, type Request } from './load.ts'
import type { Served } from './served.ts'
import { processorTime, quiet } from './stored.ts'

let written = 0
export const nextText = (): string => `Post ${written++}. `.padEnd(100, 'Ask the model for its sources, then read them. ')
export const publicPost = (): Request => ({
  path: '/api/v1/shares',
  json: JSON.stringify({ items: [], comment: nextText(), policy: { public: true } }),
})

/** Sends requests one at a time. Returns the median duration, and the server's CPU time for each, in milliseconds. */
export async function oneAtATime(
  server: Served | Pds,
  count: number,
  next: () => Request,
): Promise<{ ms: number; cpuMs: number }> {
  const load = await openLoad(server.origin, { authorization: `Bearer ${server.token}` }, 1)
  const before = processorTime(server.pid)
  const times = await load.run(count, next).finally(load.close)
  return { ms: rounded(median(times)), cpuMs: rounded(((processorTime(server.pid) - before) * 1000) / count) }
}

/** Follows a list's cursor once the server is at rest. Returns the figures of `oneAtATime`. */
export async function readPages(
  server: Served | Pds,
  pages: number,
  path: string,
  cursorOf: (page: unknown) => string | null,
): ReturnType<typeof oneAtATime> {
  // The background work that follows a start is no part of reading a page.
  await quiet(server)
  let cursor = ''
  const read = (body: Buffer): void => {
    cursor = `&cursor=${encodeURIComponent(cursorOf(JSON.parse(body.toString())) ?? '')}`
  }
  return await oneAtATime(server, pages, () => ({ path: path + cursor, read }))
}
