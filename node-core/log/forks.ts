/** Finds and reports forked chains, which arise when a device key is used in two places (docs/reference/protocol.md, Events). */
import type { Fork } from '../contract/events.ts'
import { forkSchema } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Reader } from '../ports/storage.ts'
import type { StoredDevice } from './accept/chains.ts'
import type { Cutoff } from './authority.ts'
import { readAuthorityEvents } from './stored-authority.ts'

type PartRow = Pick<StoredDevice, 'id' | 'did' | 'part' | 'parent' | 'first' | 'seq' | 'head'>
const selectParts = `SELECT id, did, part, parent, first, seq, head FROM device d
  WHERE account = ? AND EXISTS (SELECT 1 FROM device o WHERE o.account = d.account AND o.did = d.did AND length(o.part) > 0)
  ORDER BY did, part`

/** Whether a device signed several events with the same sequence number. */
export const isForked = async (reader: Reader, account: number, device: Did): Promise<boolean> =>
  (await reader.get('SELECT 1 FROM device WHERE account = ? AND did = ? AND length(part) > 0', [account, device])) !== undefined

/** Whether a device is revoked or forked, and so can no longer sign. */
export const isRevokedOrForked = async (reader: Reader, account: number, device: Did): Promise<boolean> =>
  (await reader.get('SELECT 1 FROM device WHERE account = ? AND did = ? AND (length(part) > 0 OR cut IS NOT NULL)', [
    account,
    device,
  ])) !== undefined

/** The cutoff that keeps all of a device's existing events valid, including every branch of a fork. */
export async function endOfChain(reader: Reader, account: number, device: Did): Promise<Cutoff> {
  const parts = await reader.all<Pick<PartRow, 'part' | 'seq' | 'head'>>(
    'SELECT part, seq, head FROM device WHERE account = ? AND did = ? ORDER BY seq',
    [account, device],
  )
  const last = parts.at(-1)
  if (!last || last.seq === 0) return { seq: 0, id: null }
  return parts.length > 1 ? { seq: last.seq + 1, id: null } : { seq: last.seq, id: last.head }
}

/** Builds `device.forked` changes for other devices' unreported forks. */
export async function unreportedForks(
  reader: Reader,
  account: number,
  { did, sealer }: { did: Did; sealer: Sealer },
): Promise<{ type: 'device.forked'; parts: [Fork] }[]> {
  const rows = await reader.all<PartRow>(selectParts, [account])
  if (rows.length === 0) return []
  const forks = forksIn(rows).filter(({ device }) => device !== did)
  if (forks.length === 0) return []
  const seen = new Set<string>()
  for (const { envelope, value } of await readAuthorityEvents(reader, account, sealer)) {
    const { data } = envelope.type === 'device.forked' ? forkSchema.safeParse(value) : {}
    if (data) for (const { first } of data.tails) seen.add(nameOf(data.device, first))
  }
  return forks
    .filter(({ device, tails }) => tails.some(({ first }) => !seen.has(nameOf(device, first))))
    .map((fork) => ({ type: 'device.forked', parts: [fork] }))
}
const nameOf = (device: string, first: Uint8Array): string => `${device}#${first.toHex()}`

/** One fork per segment with several children. */
function forksIn(rows: readonly PartRow[]): Fork[] {
  return rows.flatMap(({ id, did, seq, head }) => {
    const tails = rows.filter((row) => row.parent === id)
    if (tails.length < 2) return []
    return {
      device: did,
      seq,
      id: seq === 0 ? null : head,
      tails: tails.map(({ part, seq: last, head: end }) => ({ first: part, seq: last, id: end })),
    }
  })
}
