/** Finds where two nodes' copies of a device's chain diverge. */
import type { ChainId } from '../../contract/ids.ts'
import { eventIdOf } from '../../log/encoding/cid.ts'
import type { Reader } from '../../ports/storage.ts'
import type { SyncPeer } from './peer.ts'
import { type LogSnapshot, readId } from './read.ts'

/** A chain and the first sequence number at which the nodes differ. */
export interface ForkPoint {
  device: ChainId
  seq: number
}

/** Returns the first fork found, ignoring the chains in `known`. */
export async function findForkPoint(
  reader: Reader,
  account: number,
  held: LogSnapshot,
  peer: SyncPeer,
  signal: AbortSignal,
  known: ReadonlySet<ChainId> = new Set(),
): Promise<ForkPoint | undefined> {
  const { heads: theirs } = await peer.heads({}, signal)
  for (const { device, seq: newest, id } of theirs) {
    const ours = held.heads.find((head) => head.device === device)
    if (!ours || known.has(device)) continue
    const same = async (seq: number): Promise<boolean> => {
      const own = await readId(reader, account, held, device, seq)
      if (seq === newest) return own !== undefined && id === eventIdOf(own)
      const { heads } = await peer.heads({ device, seq }, signal)
      return own !== undefined && heads[0]?.id === eventIdOf(own)
    }
    let differs = Math.min(ours.seq, newest)
    if (await same(differs)) continue
    // Binary search works because events are hash-linked: if one matches, all earlier ones do.
    let equal = 0
    while (differs - equal > 1) {
      const middle = (equal + differs) >> 1
      if (await same(middle)) equal = middle
      else differs = middle
    }
    return { device, seq: differs }
  }
  return undefined
}
