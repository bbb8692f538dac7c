import { createContext, useContext, useSyncExternalStore } from 'react'
import type { Install } from '../offline/install.ts'
import type { Offline, Standing } from '../offline/offline.ts'

export interface Held {
  readonly offline: Offline
  readonly install: Install
}
const Context = createContext<Held | undefined>(undefined)
export const OfflineProvider = Context

/** Offline support for this browser. Undefined on desktop. */
export const useHeld = (): Held | undefined => useContext(Context)

const nothing: Standing = { state: 'off', figures: undefined, version: 0, lost: [] }
const never = () => () => {}

/** The state of the offline cache. */
export function useOfflineStanding(): Standing {
  const held = useHeld()
  return useSyncExternalStore(held?.offline.subscribe ?? never, () => held?.offline.standing ?? nothing)
}
