import { createContext, useContext } from 'react'
import type { Host } from './host.ts'

const Context = createContext<Host | undefined>(undefined)
export const HostProvider = Context

/** The desktop or browser host. */
export function useHost(): Host {
  const host = useContext(Context)
  if (!host) throw new Error('There is no host above this component.')
  return host
}
