/** Tracks the devices the user has acknowledged. Uses keys, not grant timestamps, because the grant's issuer controls those. */
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Device } from '../../queries/devices.ts'

/** The last 93 bits of a key, enough that forging a match is infeasible. */
const keySuffix = (did: Did): string => did.slice(-16)
/** Above any realistic device count. Devices over the limit are reported again, never hidden. */
const maxKnownDevices = 100

/**
 * Authorized devices missing from `known`, excluding the computer that added this node, this browser (`own`) and those before it in
 * the log. If no computer added this node, the devices before it came with its backup.
 */
export function unknownDevices(devices: readonly Device[], known: string, own: Did | undefined): Device[] {
  const granter = devices.find(({ current }) => current)?.granter
  const wasAdded = devices.some(({ did }) => did === granter)
  return devices
    .slice(devices.findLastIndex(({ did, current }) => (current ? !wasAdded : did === own)) + 1)
    .filter(
      ({ did, current, state }) =>
        !current && did !== granter && isAuthorized(state) && !parseSuffixes(known).includes(keySuffix(did)),
    )
}

/** Adds `acknowledged` to `known` and drops devices that are no longer on the account. */
export function withKnown(known: string, acknowledged: readonly Did[], devices: readonly Device[]): string {
  const there = new Set(devices.filter(({ state }) => isAuthorized(state)).map(({ did }) => keySuffix(did)))
  const kept = parseSuffixes(known).filter((mark) => there.has(mark))
  return serializeSuffixes([...acknowledged.map(keySuffix), ...kept])
}

/** Marks exactly these devices as known, such as those of a restored account. */
export const onlyKnown = (devices: readonly Did[]): string => serializeSuffixes(devices.map(keySuffix))

const serializeSuffixes = (marks: readonly string[]): string => [...new Set(marks)].slice(0, maxKnownDevices).join(' ')

const isAuthorized = (state: Device['state']): boolean => state === 'invited' || state === 'active'
const parseSuffixes = (known: string): string[] => known.split(' ')
