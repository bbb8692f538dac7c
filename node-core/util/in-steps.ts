/** Splits a long loop. SQLite's reads never wait, so even a loop that awaits them holds up every other request. */
import { setImmediate } from 'node:timers/promises'

/** Gives `work` the items `size` at a time, lets other requests run in between, and joins the results. */
export async function mapInSteps<T, R>(items: readonly T[], size: number, work: (some: T[]) => R[] | Promise<R[]>): Promise<R[]> {
  const results: R[] = []
  for (let at = 0; at < items.length; at += size) {
    if (at > 0) await setImmediate()
    results.push(...(await work(items.slice(at, at + size))))
  }
  return results
}
