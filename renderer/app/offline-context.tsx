import { createContext, useContext, useSyncExternalStore } from 'react'
import type { Did } from '../../node-core/contract/ids.ts'
import type { Connection } from '../connection/connection.ts'
import type { WorkerInstaller } from '../offline/install.ts'
import type { Offline, OfflineState } from '../offline/offline.ts'

export interface OfflineServices {
  readonly offline: Offline
  readonly install: WorkerInstaller
  readonly connection?: Connection
}
const Context = createContext<OfflineServices | undefined>(undefined)
export const OfflineProvider = Context

/** Offline support for this browser. Undefined on desktop. */
export const useOffline = (): OfflineServices | undefined => useContext(Context)

const nothing: OfflineState = { state: 'off', figures: undefined, version: 0, lost: [] }
const never = () => () => {}

/** The state of the offline cache. */
export function useOfflineState(): OfflineState {
  const held = useOffline()
  const current = (): OfflineState => held?.offline.currentState ?? nothing
  return useSyncExternalStore(held?.offline.subscribe ?? never, current, current)
}

/** Whether this is a paired device that cannot reach its computer. */
export function useIsAway(): boolean {
  const held = useOffline()
  const isAway = (): boolean => held?.offline.currentState.figures?.away === true
  return useSyncExternalStore(held?.offline.subscribe ?? never, isAway, isAway)
}

/** Whether this is a paired device that can store what its user writes. */
export function useHasQueue(): boolean {
  const held = useOffline()
  return useSyncExternalStore(held?.offline.subscribe ?? never, () => held?.offline.currentState.state === 'on')
}

/** This browser's id as a paired device. It is known before the device has signed in. */
export function usePairedDevice(): Did | undefined {
  const connection = useOffline()?.connection
  return useSyncExternalStore(connection?.subscribe ?? never, () => connection?.state.device?.did)
}
