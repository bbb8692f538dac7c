import { useEffect, useState } from 'react'
import { requiredContext } from './required-context.ts'

/** Returns the current Unix time in milliseconds. */
export type Now = () => number

export const [ClockProvider, useClock] = requiredContext<Now>('clock')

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
