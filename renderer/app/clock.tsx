import { createContext, useContext, useEffect, useState } from 'react'

/** Returns the current Unix time in milliseconds. */
export type Now = () => number

const Context = createContext<Now | undefined>(undefined)
export const ClockProvider = Context

export function useClock(): Now {
  const now = useContext(Context)
  if (!now) throw new Error('There is no clock above this component.')
  return now
}

/** The current time, refreshed each `every` ms, for labels such as “3 minutes ago”. */
export function useNow(every: number): number {
  const now = useClock()
  const [at, setAt] = useState(now)
  useEffect(() => {
    const timer = setInterval(() => setAt(now()), every)
    return () => clearInterval(timer)
  }, [now, every])
  return at
}
