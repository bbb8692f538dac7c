import { type ReactNode, startTransition, useDeferredValue, useEffect, useReducer } from 'react'

/**
 * Renders expensive children after their surroundings, showing `meanwhile` first. Urgent React renders block input, while
 * deferred ones are time-sliced.
 */
export function Deferred({ children, meanwhile }: { children: ReactNode; meanwhile?: ReactNode }): ReactNode {
  return useDeferredValue(true, false) ? children : meanwhile
}

interface DeferredRows {
  /** Renders a placeholder of `height` pixels. Undefined after the first fill, so scrolling is not deferred. */
  readonly room: ((height: number | undefined) => ReactNode) | undefined
  /** Renders the rows now. */
  readonly fill: () => void
}

/** Defers a virtual list's first rows, which would otherwise render in the task that measures it. */
export function useDeferredRows(): DeferredRows {
  const [filled, fill] = useReducer(() => true, false)
  return { room: filled ? undefined : (height) => <RowPlaceholder height={height} fill={fill} />, fill }
}

function RowPlaceholder({ height, fill }: { height: number | undefined; fill: () => void }) {
  useEffect(() => startTransition(fill), [fill])
  return <div data-deferred style={{ blockSize: height }} />
}
