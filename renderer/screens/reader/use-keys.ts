import { type KeyboardEvent, useEffect, useRef } from 'react'
import { isTyping } from '../../app/commands/shortcuts.ts'

export interface TranscriptKeys {
  /** Whether the scroller has focus while the current row renders. */
  underWay(): boolean
  /** Moves to the adjacent visible row, or to either end. */
  move(step: 1 | -1 | 'first' | 'last', extend: boolean): void
  choose?(): void
  branch?(step: 1 | -1): boolean
  note?(): void
  tag?(): void
  edit?(): void
  /** Clears the selection and returns whether there was one. */
  clear?(): boolean
  /** Goes back to the list. */
  leave(): void
}

/** Handles keys when a unit or the scroller has focus. */
export function onTranscriptKey(event: KeyboardEvent<HTMLElement>, keys: TranscriptKeys): void {
  if (event.defaultPrevented || isTyping(event.target)) return
  const target = event.target as HTMLElement
  const onUnit = target.tagName === 'ARTICLE' || (target === event.currentTarget && keys.underWay())
  const onFold = target.dataset['fold'] !== undefined
  const own = onUnit || onFold || target === event.currentTarget
  const plain = !event.ctrlKey && !event.metaKey && !event.altKey
  const done = () => event.preventDefault()
  if (event.altKey && (event.key === 'ArrowLeft' || event.key === 'ArrowRight')) {
    const forward = (event.key === 'ArrowRight') === (getComputedStyle(target).direction === 'ltr')
    if (keys.branch?.(forward ? 1 : -1)) done()
    return
  }
  if (!plain) return
  if (event.key === 'Escape') {
    if (keys.clear?.()) done()
    else if (document.getSelection()?.isCollapsed === false) document.getSelection()?.removeAllRanges()
    else if (own && !event.repeat) keys.leave()
    return
  }
  if (!own) return
  const key = event.key.toLowerCase()
  if (key === 'j' || ((onUnit || onFold) && key === 'arrowdown')) keys.move(1, event.shiftKey)
  else if (key === 'k' || ((onUnit || onFold) && key === 'arrowup')) keys.move(-1, event.shiftKey)
  else if (onUnit && key === 'home') keys.move('first', event.shiftKey)
  else if (onUnit && key === 'end') keys.move('last', event.shiftKey)
  else if (onUnit && (key === 'x' || key === ' ') && !event.shiftKey && keys.choose) keys.choose()
  else if (onUnit && key === 'n') keys.note?.()
  else if (onUnit && key === 't') keys.tag?.()
  else if (onUnit && key === 'e') keys.edit?.()
  else return
  done()
}

/** Closed dialogs, such as footnote popovers, may remain in the DOM. */
export const isDialogOpen = (): boolean => document.querySelector('[role="dialog"]:not([hidden]), [role="alertdialog"]') !== null

/** Reader-wide shortcuts, disabled while a dialog is open. */
export function useReaderKeys(keys: {
  find: () => boolean
  print: () => void
  rename?: () => void
  selectAll: () => void
}): void {
  const latest = useRef(keys)
  latest.current = keys
  useEffect(() => {
    const press = (event: globalThis.KeyboardEvent) => {
      if (event.defaultPrevented || isDialogOpen()) return
      const chord = (event.ctrlKey || event.metaKey) && !event.altKey && !event.shiftKey
      const key = event.key.toLowerCase()
      if (chord && key === 'f') {
        if (latest.current.find()) event.preventDefault()
      } else if (chord && key === 'p') {
        event.preventDefault()
        latest.current.print()
      } else if (chord && key === 'a' && !isTyping(event.target)) {
        event.preventDefault()
        latest.current.selectAll()
      } else if (event.key === 'F2' && !isTyping(event.target)) {
        event.preventDefault()
        latest.current.rename?.()
      }
    }
    window.addEventListener('keydown', press)
    return () => window.removeEventListener('keydown', press)
  }, [])
}
