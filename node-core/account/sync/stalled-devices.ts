/** Detects devices that keep asking for the same event. Older versions do that when they reject an event of a newer one. */
import type { Did } from '../../contract/ids.ts'

/** One or two repeats can be lost responses. */
const STALLED_AFTER = 3

export interface StalledDevices {
  /** Records the first event of a response that started from the device's vector clock; undefined if it had none. */
  sent(device: Did, envelope: Uint8Array | undefined): void
  has(device: Did): boolean
}

export function createStalledDevices(): StalledDevices {
  const last = new Map<Did, { envelope: Uint8Array; times: number }>()
  return {
    sent(device, envelope) {
      const before = last.get(device)
      if (!envelope) last.delete(device)
      else last.set(device, { envelope, times: before && Buffer.compare(before.envelope, envelope) === 0 ? before.times + 1 : 1 })
    },
    has: (device) => (last.get(device)?.times ?? 0) >= STALLED_AFTER,
  }
}
