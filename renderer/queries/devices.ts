import { useMutation } from '@tanstack/react-query'
import { devices } from '../../node-core/contract/api/devices.ts'
import { type Pairing, pairings } from '../../node-core/contract/api/pairings.ts'
import { type HomeServer, type JoiningServer, servers } from '../../node-core/contract/api/servers.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { canHaveFullAccess } from '../../node-core/contract/pairing.ts'
import { useClient } from '../app/client-context.tsx'
import { useItems, useRead, useReload, useWrite } from './api.ts'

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

export const useAuthorizeDevice = () => useWrite(devices['devices.authorize'], { onSettled: useReload('devices') })
export const useRenameDevice = () => useWrite(devices['devices.rename'], { onSettled: useReload('devices') })

export const useHomeServers = (watch = false): readonly HomeServer[] => useItems(servers['servers.list'], { watch }).data ?? []

export const useJoiningServers = (): readonly JoiningServer[] => useRead(servers['servers.list'], {}).data?.joining ?? []

/** `via` names a home server that pairs instead of this node. */
export const usePairings = (enabled = true, via?: Did) =>
  useRead(pairings['pairings.list'], via ? { via } : {}, { enabled, watch: true })

export function useChangePairing(via: Did | undefined) {
  const { call } = useClient()
  const onSettled = useReload('pairings')
  const reloadDevices = useReload('devices', 'servers')
  const create = useWrite(pairings['pairings.create'], { onSettled })
  const confirm = useMutation({
    mutationFn: async (asked: { pairing: Pairing; full: boolean; backupKey?: string | undefined }) => {
      const { pairing, device } = asked.pairing
      if (!device) throw new TypeError('nothing has claimed this pairing')
      return (await call(pairings['pairings.confirm'], { ...asked, pairing, fingerprint: device.fingerprint, via })).device
    },
    onSettled: () => {
      void reloadDevices()
      return onSettled()
    },
  })
  const cancel = useMutation({
    mutationFn: async (pairing: string) => {
      try {
        await call(pairings['pairings.cancel'], { pairing, via })
      } catch (error) {
        // Ignore a pairing that has already ended.
        if (!isVivimError(error, 'not-found')) throw error
      }
    },
    onSettled,
  })
  return { create, confirm, cancel }
}
