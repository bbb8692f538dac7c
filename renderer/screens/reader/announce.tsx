import { createContext, type ReactNode, useCallback, useContext, useEffect, useState } from 'react'
import css from './announce.module.css'

const Context = createContext<(words: string) => void>(() => {})
/** Shows a brief status message, also announced to screen readers. */
export const useAnnounce = () => useContext(Context)

/** Display time in milliseconds, scaled by message length. */
const stays = ({ length }: string): number => Math.max(2600, length * 75)

export function Announcer({ children }: { children: ReactNode }) {
  const [announcement, setAnnouncement] = useState<{ words: string }>()
  const announce = useCallback((words: string) => setAnnouncement({ words }), [])
  useEffect(() => {
    if (!announcement) return
    const timer = setTimeout(() => setAnnouncement(undefined), stays(announcement.words))
    return () => clearTimeout(timer)
  }, [announcement])
  return (
    <Context value={announce}>
      <div className={css.around}>
        {children}
        <p className={css.said} role="status" data-shown={announcement !== undefined}>
          {announcement?.words}
        </p>
      </div>
    </Context>
  )
}
