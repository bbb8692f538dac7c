import { useEffect, useState } from 'react'

const restMs = 250

/** The typed words once typing has paused, for searches that need not follow each keystroke. Clearing them shows at once. */
export function useRested(words: string): string {
  const [rested, setRested] = useState(words)
  if (words === '' && rested !== '') setRested('')
  useEffect(() => {
    const timer = setTimeout(() => setRested(words), restMs)
    return () => clearTimeout(timer)
  }, [words])
  return rested
}
