/**
 * Appends notes that arrive together as the parts of one event, so that they share a signature and a search segment. Each
 * part can still be erased alone. A write resolves only once it is durable, and a lone write does not wait.
 */
import type { PartOf } from '../../contract/events.ts'
import type { Change } from '../../log/append.ts'

type Part = PartOf<'library.note-written'>
interface Write extends PromiseWithResolvers<void> {
  parts: Part[]
}

/** Limits per event, to keep its transaction short. */
const MAX_WRITES = 64
const MAX_BYTES = 256 * 1024

export function groupNoteWrites(
  append: (account: number, changes: readonly Change[]) => Promise<unknown>,
): (account: number, parts: Part[]) => Promise<void> {
  /** An account has a queue while one of its appends is under way. Each entry is an open request. */
  const queues = new Map<number, Write[]>()

  async function commit(account: number, group: readonly Write[]): Promise<void> {
    try {
      await append(account, [{ type: 'library.note-written', parts: group.flatMap(({ parts }) => parts) }])
      for (const write of group) write.resolve()
    } catch (error) {
      // Retry individually, so that one note over the quota does not fail the others.
      if (group.length > 1) for (const write of group) await commit(account, [write])
      else group[0]?.reject(error)
    }
  }

  async function drain(account: number, queue: Write[]): Promise<void> {
    queues.set(account, queue)
    while (queue.length > 0) await commit(account, nextGroup(queue))
    queues.delete(account)
  }

  return (account, parts) => {
    const write = { parts, ...Promise.withResolvers<void>() }
    const queue = queues.get(account)
    if (queue) queue.push(write)
    else void drain(account, [write])
    return write.promise
  }
}

function nextGroup(queue: Write[]): Write[] {
  let [count, bytes] = [0, 0]
  for (const { parts } of queue) {
    if (count === MAX_WRITES || bytes >= MAX_BYTES) break
    count++
    for (const { update } of parts) bytes += update.length
  }
  return queue.splice(0, count)
}
