import type { ReactNode } from 'react'
import css from './gate.module.css'

/** Layout for the sign-in, lock and startup screens. */
export const Gate = ({ children, busy = false }: { children: ReactNode; busy?: boolean }) => (
  <div className={css.gate}>
    <header>
      {/* Signing out while offline deletes the cached icon. */}
      <img
        src="/icon.svg"
        alt=""
        width="24"
        height="24"
        onError={({ currentTarget }) => currentTarget.style.setProperty('display', 'none')}
      />
      VIVIM
    </header>
    <main aria-live="polite" aria-busy={busy}>
      {children}
    </main>
  </div>
)
