/**
 * Groups log records into threads by chat, or else by splitting at gaps over 30 minutes. Thread keys and message ids derive only from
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

interface PlannedRecord extends Pick<Activity, 'id' | 'time'> {
  /** Records of one group form a thread, whatever their times. */
  group?: string | undefined
  /** Without a group, joins the thread of the record just before it, even if that has one. */
  follows?: boolean
  /** Leaves the record out. */
  skip?: boolean
}

export interface ThreadPlan {
  /** Begins the records of the next file. */
  nextFile(): void
  /** Takes the next record, in the file's order. */
  add(record: PlannedRecord): void
  finish(): Threads
}

export function planThreads(): ThreadPlan {
  const times: number[] = []
  const records: PlannedRecord[] = []
  const starts: number[] = []
  const taken = new Set<string>()
  const double = new Set<number>()

  return {
    nextFile: () => void starts.push(times.length),
    add(record) {
      const { id, time, skip } = record
      records.push(record)
      // An undated record inherits the previous record's time.
      const neighbour = times.length > (starts.at(-1) ?? 0) ? times.at(-1) : undefined
      if (skip || taken.has(id)) double.add(times.length)
      else taken.add(id)
      times.push(time ?? neighbour ?? 0)
    },
    finish() {
      const order = inOrderOfTime(times, starts)
      const threads = new Int32Array(times.length).fill(-1)
      const ranks = new Int32Array(times.length)
      const sizes: number[] = []
      const latest = new Map<string | undefined, { thread: number; time: number }>()
      let previous: { thread: number; time: number } | undefined
      for (const [rank, place] of order.entries()) {
        ranks[place] = rank
        if (double.has(place)) continue
        const time = times[place] ?? 0
        const { group, follows } = records[place] ?? {}
        const last = follows && !group ? previous : latest.get(group)
        const thread = last && (group || time - last.time <= threadGap) ? last.thread : sizes.push(0) - 1
        previous = { thread, time }
        if (group || !follows) latest.set(group, previous)
        threads[place] = thread
        sizes[thread] = (sizes[thread] ?? 0) + 1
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
