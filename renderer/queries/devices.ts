import { devices } from '../../node-core/contract/api/devices.ts'
import { type Pairing, pairings } from '../../node-core/contract/api/pairings.ts'
import { type HomeServer, type JoiningServer, servers } from '../../node-core/contract/api/servers.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { canHaveFullAccess } from '../../node-core/contract/pairing.ts'
import { useItems, useRead } from './api.ts'

export type Device = Output<(typeof devices)['devices.list']>['items'][number]
export type { Pairing }

/** The account's devices. `watch` also keeps their last-seen times current. */
export const useDevices = (watch = false) => useItems(devices['devices.list'], { watch })

/** The computers that were added here. They connect to this one, so they are not in its list of nodes. */
export function useAddedComputers(): Device[] {
  const all = useDevices().data ?? []
  const own = all.find(({ current }) => current)?.did
  return all.filter(({ granter, kind, state }) => granter === own && state === 'active' && canHaveFullAccess(kind))
}

export const useHomeServers = (watch = false): readonly HomeServer[] => useItems(servers['servers.list'], { watch }).data ?? []

export const useJoiningServers = (): readonly JoiningServer[] => useRead(servers['servers.list'], {}).data?.joining ?? []

/** `via` names a home server that pairs instead of this node. */
export const usePairings = (enabled = true, via?: Did) =>
  useRead(pairings['pairings.list'], via ? { via } : {}, { enabled, watch: true })
