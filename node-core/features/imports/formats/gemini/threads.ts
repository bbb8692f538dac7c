/**
 * Groups log records into threads, splitting at gaps over 30 minutes. Thread keys and message ids derive only from
 * timestamps and prompt hashes, so a later export extends threads without changing ids. `joins.ts` handles exports that
 * start later.
 */
import type { Activity } from './activities.ts'

/** Milliseconds of silence after which a thread ends. */
export const threadGap = 30 * 60 * 1000

export interface Threads {
  /** Returns the thread of the record at zero-based index `place`, or undefined for a duplicate. */
  threadOf(place: number): number | undefined
  /** How many records a thread has. */
  sizeOf(thread: number): number
  /** Returns the record's chronological position. */
  rankOf(place: number): number
}

export interface ThreadPlan {
  /** Begins the records of the next file. */
  nextFile(): void
  /** Takes the next record, in the file's order. */
  add(activity: Pick<Activity, 'id' | 'time'>): void
  finish(): Threads
}

export function planThreads(): ThreadPlan {
  const times: number[] = []
  const starts: number[] = []
  const taken = new Set<string>()
  const double = new Set<number>()

  return {
    nextFile: () => void starts.push(times.length),
    add({ id, time }) {
      // An undated record inherits the previous record's time.
      const neighbour = times.length > (starts.at(-1) ?? 0) ? times.at(-1) : undefined
      if (taken.has(id)) double.add(times.length)
      taken.add(id)
      times.push(time ?? neighbour ?? 0)
    },
    finish() {
      const order = inOrderOfTime(times, starts)
      const threads = new Int32Array(times.length).fill(-1)
      const ranks = new Int32Array(times.length)
      const sizes: number[] = []
      let before = Number.NEGATIVE_INFINITY
      for (const [rank, place] of order.entries()) {
        ranks[place] = rank
        if (double.has(place)) continue
        const time = times[place] ?? 0
        if (time - before > threadGap) sizes.push(0)
        before = time
        threads[place] = sizes.length - 1
        sizes[sizes.length - 1] = (sizes.at(-1) ?? 0) + 1
      }
      return {
        threadOf: (place) => ((threads[place] ?? -1) < 0 ? undefined : threads[place]),
        sizeOf: (thread) => sizes[thread] ?? 0,
        rankOf: (place) => ranks[place] ?? 0,
      }
    },
  }
}

/** Sorts record indexes oldest first. Ties use file order, assumed newest first unless the file's times ascend. */
function inOrderOfTime(times: readonly number[], starts: readonly number[]): number[] {
  const tie = new Int32Array(times.length)
  for (const [index, start] of starts.entries()) {
    const end = starts[index + 1] ?? times.length
    const rises = (times[start] ?? 0) < (times[end - 1] ?? 0)
    for (let place = start; place < end; place++) tie[place] = rises ? place : start + (end - 1 - place)
  }
  return [...times.keys()].sort((a, b) => (times[a] ?? 0) - (times[b] ?? 0) || (tie[a] ?? 0) - (tie[b] ?? 0))
}
