import { useEffect, useState } from 'react'

/** Milliseconds before a wait counts as slow. */
const slowAfterMs = 1500

/** Whether `pending` has been true for longer than `slowAfterMs`. */
export function useSlow(pending: boolean): boolean {
  const [late, setLate] = useState(false)
  useEffect(() => {
    if (!pending) return setLate(false)
    const timer = setTimeout(() => setLate(true), slowAfterMs)
    return () => clearTimeout(timer)
  }, [pending])
  return pending && late
}
