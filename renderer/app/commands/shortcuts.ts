/** Global keyboard shortcuts. */
import { useEffect } from 'react'

export interface ShortcutActions {
  readonly palette: () => void
  readonly sidebar: () => void
}

/** Opens the palette on Ctrl/⌘ K, or on “/” outside text fields. Ctrl/⌘ B folds the sidebar. */
export function useShortcuts({ palette, sidebar }: ShortcutActions): void {
  useEffect(() => {
    const press = (event: KeyboardEvent) => {
      if (event.defaultPrevented || event.isComposing) return
      const chord = (event.ctrlKey || event.metaKey) && !event.shiftKey && !event.altKey
      if ((chord && event.key.toLowerCase() === 'k') || (event.key === '/' && !chord && !isTyping(event.target))) {
        event.preventDefault()
        palette()
      } else if (chord && event.key.toLowerCase() === 'b' && !isTyping(event.target)) {
        event.preventDefault()
        sidebar()
      }
    }
    window.addEventListener('keydown', press)
    return () => window.removeEventListener('keydown', press)
  }, [palette, sidebar])
}

/** Whether the target is an input field. Looks inside shadow roots, whose events are retargeted to the host. */
export const isTyping = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement &&
  (target.isContentEditable ||
    /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName) ||
    isTyping(target.shadowRoot?.activeElement ?? null))
