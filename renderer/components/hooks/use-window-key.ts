import { useEffect } from 'react'
import { isTyping } from '../../app/commands/shortcuts.ts'

/** Whether a key press is free for a shortcut: nothing handled it, the user is not typing, and no dialog or menu is open. */
export const isForPage = (event: KeyboardEvent): boolean =>
  !event.defaultPrevented &&
  !isTyping(event.target) &&
  !document.querySelector('[role="dialog"]:not([hidden]), [role="alertdialog"], [role="menu"]:not([hidden])')

/** Calls `act` on an unmodified key press, unless the user is typing or a dialog or menu is open. */
export function useWindowKey(key: string, act: () => void, enabled = true): void {
  useEffect(() => {
    if (!enabled) return
    const press = (event: KeyboardEvent) => {
      if (event.key !== key || event.ctrlKey || event.metaKey || event.altKey || !isForPage(event)) return
      event.preventDefault()
      act()
    }
    window.addEventListener('keydown', press)
    return () => window.removeEventListener('keydown', press)
  }, [key, act, enabled])
}
