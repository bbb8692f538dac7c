import { type KeyboardEvent, type RefObject, useCallback, useEffect, useRef } from 'react'

/** Frames to wait for a row to become focusable. */
const maxFrames = 60

interface RowFocus {
  /** Focuses the matching row once it is rendered. */
  readonly moveTo: (selector: string) => void
  /** Activates the row on Enter while its focus is pending. Returns whether the key was handled. */
  readonly openEarly: (event: KeyboardEvent, selector: string) => boolean
}

/**
 * Focuses a virtual list row that may not be rendered yet. The list (`tabIndex={-1}`) takes focus in the meantime, so no
 * keystroke is lost.
 */
export function useRowFocus(list: RefObject<HTMLElement | null>): RowFocus {
  const frame = useRef(0)
  useEffect(() => () => cancelAnimationFrame(frame.current), [])
  const moveTo = useCallback(
    (selector: string) => {
      cancelAnimationFrame(frame.current)
      const attempt = (left: number) => {
        const row = list.current?.querySelector<HTMLElement>(selector)
        row?.focus({ preventScroll: true })
        if (row && document.activeElement === row) return
        list.current?.focus({ preventScroll: true })
        if (left > 0) frame.current = requestAnimationFrame(() => isFocusPending(list.current) && attempt(left - 1))
      }
      attempt(maxFrames)
    },
    [list],
  )
  const openEarly = useCallback(
    (event: KeyboardEvent, selector: string) => {
      // The browser handles Enter on a focused row.
      if (event.key !== 'Enter' || event.target !== list.current) return false
      const { altKey, ctrlKey, metaKey, shiftKey } = event
      const click = new MouseEvent('click', { bubbles: true, cancelable: true, altKey, ctrlKey, metaKey, shiftKey })
      list.current.querySelector(selector)?.dispatchEvent(click)
      return true
    },
    [list],
  )
  return { moveTo, openEarly }
}

/** False once the user has moved focus out of the list. */
const isFocusPending = (list: HTMLElement | null) => document.activeElement === list || document.activeElement === document.body
