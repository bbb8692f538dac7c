import { createContext, useContext } from 'react'
import type { Capability } from '../../../node-core/contract/method.ts'
import { useOfflineState } from '../offline-context.tsx'
import type { Session } from './session.ts'

const Context = createContext<Session | undefined>(undefined)
export const SessionProvider = Context

/** The browser session. Undefined on desktop, where the main process owns it. */
export const useSession = (): Session | undefined => useContext(Context)

/** Whether the session has `capability`. Always true on desktop. */
export function useCapability(capability: Capability): boolean {
  const session = useSession()
  // A device that starts while its computer is off has no token yet, only its grant.
  const granted = useOfflineState().figures?.capabilities ?? []
  return session === undefined || (session.may.length > 0 ? session.may : granted).includes(capability)
}
