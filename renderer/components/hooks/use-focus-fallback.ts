import { type FocusEvent, type RefObject, useLayoutEffect, useRef } from 'react'

/**
 * Focuses `instead` when the focused element is removed. Put the returned handlers on a container that re-renders with its
 * children.
 */
export function useFocusFallback(instead: RefObject<HTMLElement | null>) {
  const had = useRef<Element>(undefined)
  useLayoutEffect(() => {
    if (!had.current || had.current.isConnected) return
    had.current = undefined
    if (document.activeElement === document.body) instead.current?.focus({ preventScroll: true })
  })
  return {
    onFocus: ({ target }: FocusEvent) => {
      had.current = target
    },
    // A removed or disabled element blurs without a `relatedTarget`.
    onBlur: ({ relatedTarget }: FocusEvent) => {
      if (relatedTarget) had.current = undefined
    },
  }
}
