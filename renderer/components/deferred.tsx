import { type ReactNode, startTransition, useDeferredValue, useEffect, useReducer } from 'react'

/**
 * A costly part that comes a moment after what is around it; `meanwhile` holds its place.
 *
 * What a click, an address or an answer of the node brings, React draws in one task, effects and all, and no key is heard
 * until that is over. What is deferred it draws in slices of some milliseconds.
 */
export function Deferred({ children, meanwhile }: { children: ReactNode; meanwhile?: ReactNode }): ReactNode {
  return useDeferredValue(true, false) ? children : meanwhile
}

interface DeferredRows {
  /** What stands for a row of `height` pixels meanwhile; undefined afterwards: rows that scrolling brings come at once. */
  readonly room: ((height: number | undefined) => ReactNode) | undefined
  /** Has the rows drawn now. */
  readonly fill: () => void
}

/** The same for the first screen of a virtual list, which draws all those rows in the task that measures it. */
export function useDeferredRows(): DeferredRows {
  const [filled, fill] = useReducer(() => true, false)
  return { room: filled ? undefined : (height) => <Room height={height} fill={fill} />, fill }
}

function Room({ height, fill }: { height: number | undefined; fill: () => void }) {
  useEffect(() => startTransition(fill), [fill])
  return <div style={{ blockSize: height }} />
}
