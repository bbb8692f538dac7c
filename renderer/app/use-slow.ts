import { useEffect, useState } from 'react'

/** Milliseconds before a wait counts as slow. */
const slowAfterMs = 1500

/** Whether `going` has been true for longer than `patience`. */
export function useSlow(going: boolean): boolean {
  const [late, setLate] = useState(false)
  useEffect(() => {
    if (!going) return setLate(false)
    const timer = setTimeout(() => setLate(true), slowAfterMs)
    return () => clearTimeout(timer)
  }, [going])
  return going && late
}
