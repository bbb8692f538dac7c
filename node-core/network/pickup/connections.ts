/**
 * The nodes that are collecting from this host, and the envelopes on their way to them. All of it is in memory.
 * Invariant: only the node that an envelope is for can take it or report its result.
 */
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { MAX_ENVELOPE_BYTES } from '../delivery/index.ts'
import { type Item, MAX_BATCH, MAX_WAIT_MS, type Poll, type Result } from './wire.ts'

const MAX_NODES = 10_000
const MAX_ENVELOPES_PER_NODE = 128
const MAX_HELD_BYTES = 128 << 20
const RESULT_MS = 60_000
/** A node polls again at once. It counts as gone after this time, plus the time that a slow line needs for the batch. */
const NEXT_POLL_MS = 10_000
const SLOW_BYTES_PER_MS = 20

interface Connection {
  readonly unsent: Set<Item>
  readonly unanswered: Map<string, (result?: Result) => void>
  /** Answers the poll that is being held. */
  answer: ((items: Item[]) => void) | undefined
  cancelTimer(): void
}

export function createConnections({ after, random }: ContextWith<'after' | 'random'>, onConnect: (node: Did) => void) {
  const connections = new Map<Did, Connection>()
  let heldBytes = 0

  function drop(node: Did): void {
    const connection = connections.get(node)
    if (!connection) return
    connections.delete(node)
    connection.cancelTimer()
    connection.answer?.([])
    connection.answer = undefined
    for (const settle of connection.unanswered.values()) settle()
  }

  function connect(node: Did): Connection {
    // Dropping the oldest keeps idle strangers from locking contacts out.
    const [oldest] = connections.keys()
    if (oldest && connections.size >= MAX_NODES) drop(oldest)
    const connection: Connection = { unsent: new Set(), unanswered: new Map(), answer: undefined, cancelTimer() {} }
    connections.set(node, connection)
    onConnect(node)
    return connection
  }

  function flush(node: Did, connection: Connection): void {
    if (!connection.answer) return
    const items: Item[] = []
    let bytes = 0
    for (const item of connection.unsent) {
      if (items.length === MAX_BATCH || (items.length > 0 && bytes + item.envelope.length > MAX_ENVELOPE_BYTES)) break
      bytes += item.envelope.length
      items.push(item)
      connection.unsent.delete(item)
    }
    connection.answer(items)
    connection.answer = undefined
    connection.cancelTimer()
    connection.cancelTimer = after(NEXT_POLL_MS + bytes / SLOW_BYTES_PER_MS, () => drop(node))
  }

  return {
    /** Takes a verified poll, and calls `answer` once. Returns a function to call when the poll's connection closes. */
    poll({ instance: node, first, results, waitMs }: Poll, answer: (items: Item[]) => void): () => void {
      for (const result of results) connections.get(node)?.unanswered.get(result.id)?.(result)
      if (waitMs === 0) {
        answer([])
        return () => {}
      }
      if (first) drop(node)
      const connection = connections.get(node) ?? connect(node)
      connection.answer?.([])
      connection.answer = answer
      connection.cancelTimer()
      connection.cancelTimer = after(Math.min(waitMs, MAX_WAIT_MS), () => flush(node, connection))
      if (connection.unsent.size > 0) flush(node, connection)
      return () => {
        if (connection.answer === answer) drop(node)
      }
    },
    /** Returns what the node reports, or undefined if it is not connected, is too far behind, or does not answer. */
    async send(node: Did, envelope: string): Promise<Result | undefined> {
      const connection = connections.get(node)
      if (!connection || connection.unanswered.size >= MAX_ENVELOPES_PER_NODE || heldBytes > MAX_HELD_BYTES) return undefined
      const item = { id: Buffer.from(random(12)).toString('base64url'), envelope }
      const { promise, resolve } = Promise.withResolvers<Result | undefined>()
      const cancelTimer = after(RESULT_MS, () => resolve(undefined))
      heldBytes += envelope.length
      connection.unanswered.set(item.id, resolve)
      connection.unsent.add(item)
      flush(node, connection)
      const result = await promise
      cancelTimer()
      heldBytes -= envelope.length
      connection.unanswered.delete(item.id)
      connection.unsent.delete(item)
      return result
    },
    dropAll(): void {
      for (const node of connections.keys()) drop(node)
    },
  }
}
