import { useEffect, useState } from 'react'

/** When the component unmounts and the focus is lost with it, focuses what had the focus before it mounted. */
export function useReturnFocus(): void {
  const [opener] = useState(() => document.activeElement)
  useEffect(
    () => () =>
      // The page stays inert until the dialog's own cleanup has run.
      void requestAnimationFrame(() => {
        if (document.activeElement !== document.body || !(opener instanceof HTMLElement)) return
        const target = opener.isConnected ? opener : [...document.querySelectorAll<HTMLElement>('#main, [role="dialog"]')].at(-1)
        target?.focus({ preventScroll: true })
      }),
    [opener],
  )
}
