import { createContext, useContext } from 'react'
import type { Capability } from '../../../node-core/contract/method.ts'
import type { Session } from './session.ts'

const Context = createContext<Session | undefined>(undefined)
export const SessionProvider = Context

/** The browser session. Undefined on desktop, where the main process owns it. */
export const useSession = (): Session | undefined => useContext(Context)

/** Whether the session has `capability`. Always true on desktop. */
export function useCapability(capability: Capability): boolean {
  const session = useSession()
  return session === undefined || session.may.includes(capability)
}
