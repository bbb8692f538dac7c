/** Exchanges missing chunks and blobs with a peer. */
import type { FillCursor, FillPayload, FillWants } from '../../contract/api/sync.ts'
import type { AccountRef, Backfiller } from './fill.ts'
import type { SyncPeer } from './peer.ts'

export interface FillPeerDeps {
  account: AccountRef
  backfiller: Backfiller
  peer: Pick<SyncPeer, 'fill'>
  /** Called after each batch that moved something. */
  onProgress?(): void
}
/** Counts of chunks and blob pieces transferred, and whether either node is still missing data. */
export interface FillReport {
  pulled: number
  pushed: number
  lacking: { here: boolean; there: boolean }
}

const nothing: FillPayload & FillWants = { parts: [], blobs: [] }
const isEmpty = ({ parts, blobs }: FillPayload | FillWants): boolean => parts.length + blobs.length === 0

/**
 * Transfers in both directions until no progress is possible. Resumes interrupted transfers.
 * Errors: peer and storage errors, including `quota-exceeded` and `storage-full`.
 */
export async function backfillOnce(parts: FillPeerDeps, signal: AbortSignal): Promise<FillReport> {
  const pulled = await pull(parts, signal)
  const pushed = await push(parts, signal)
  return { pulled: pulled.moved, pushed: pushed.moved, lacking: { here: pulled.left, there: pushed.left } }
}

async function pull({ account, backfiller, peer, onProgress }: FillPeerDeps, signal: AbortSignal) {
  let moved = 0
  let left = false
  for (let after: FillCursor | null = null; ;) {
    signal.throwIfAborted()
    const { wanted, next } = await backfiller.lacking(account, after)
    const { given } = isEmpty(wanted) ? { given: nothing } : await peer.fill({ given: nothing, wanted, after: null }, signal)
    const taken = isEmpty(given) ? 0 : await backfiller.take(account, given)
    moved += taken
    // Completed items leave the list, so read the same page again.
    if (taken > 0) {
      onProgress?.()
      continue
    }
    left ||= !isEmpty(wanted)
    if (next === null) return { moved, left }
    after = next
  }
}

async function push({ account, backfiller, peer, onProgress }: FillPeerDeps, signal: AbortSignal) {
  let moved = 0
  let left = false
  let given: FillPayload = nothing
  let before = ''
  for (let after: FillCursor | null = null; ;) {
    signal.throwIfAborted()
    const { lacking, next } = await peer.fill({ given, wanted: nothing, after }, signal)
    given = await backfiller.read(account, lacking)
    const serialized = JSON.stringify(lacking, (_, value: unknown) => (value instanceof Uint8Array ? [...value] : value))
    // An unchanged list means that the peer is rejecting the data.
    if (!isEmpty(given) && serialized !== before) {
      moved += given.parts.length + given.blobs.length
      before = serialized
      onProgress?.()
      continue
    }
    given = nothing
    left ||= !isEmpty(lacking)
    if (next === null) return { moved, left }
    after = next
  }
}
