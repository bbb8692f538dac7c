import { type ReactNode, startTransition, useDeferredValue, useEffect, useState } from 'react'

/**
 * A costly part that comes a moment after what is around it; `meanwhile` holds its place.
 *
 * What a click, an address or an answer of the node brings, React draws in one task, effects and all, and no key is heard
 * until that is over. What is deferred it draws in slices of some milliseconds.
 */
export function Deferred({ children, meanwhile }: { children: ReactNode; meanwhile?: ReactNode }): ReactNode {
  return useDeferredValue(true, false) ? children : meanwhile
}

/**
 * The same for the first screen of a virtual list, which draws all those rows in the task that measures it. Answers what stands
 * for a row of `height` pixels until then, and undefined afterwards: rows that scrolling brings come at once.
 */
export function useDeferredRows(): ((height: number | undefined) => ReactNode) | undefined {
  const [filled, setFilled] = useState(false)
  return filled ? undefined : (height) => <Room height={height} setFilled={setFilled} />
}

function Room({ height, setFilled }: { height: number | undefined; setFilled: (filled: true) => void }) {
  useEffect(() => startTransition(() => setFilled(true)), [setFilled])
  return <div style={{ blockSize: height }} />
}
