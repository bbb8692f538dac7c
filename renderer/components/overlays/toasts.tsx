import { X } from 'lucide-react'
import { createContext, type ReactNode, useCallback, useContext, useEffect, useRef, useState } from 'react'
import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { Button, IconButton } from '../button.tsx'
import css from './toasts.module.css'

export interface Toast {
  readonly words: ReactNode
  /** A link to details. */
  readonly link?: { readonly to: string; readonly words: string }
  /** A toast with an action stays until dismissed. */
  readonly action?: { readonly act: () => void; readonly words: string }
  /** For a word that only confirms a tap. */
  readonly isBrief?: boolean
  /** An error stays until dismissed. */
  readonly isError?: boolean
}

/** Display time in milliseconds, unless hovered or focused. A toast must never be the only source of information. */
const durationMs = { usual: 12_000, brief: 1500 }

const Context = createContext<(toast: Toast) => void>(() => {})
/** Returns a function that shows a toast. */
export const useToast = (): ((toast: Toast) => void) => useContext(Context)

/** `standing` holds toasts that last as long as their cause. */
export function ToastProvider({ standing, children }: { standing?: ReactNode; children: ReactNode }) {
  const [shown, setShown] = useState<readonly (Toast & { id: number })[]>([])
  const last = useRef(0)
  const show = useCallback((toast: Toast) => {
    last.current += 1
    const id = last.current
    setShown((others) => [...others.filter(({ words }) => words !== toast.words).slice(-2), { ...toast, id }])
  }, [])
  const close = useCallback((id: number) => setShown((all) => all.filter((toast) => toast.id !== id)), [])
  return (
    <Context value={show}>
      {children}
      <div className={css.toasts} role="status" data-toasts>
        {standing}
        {shown.map(({ id, ...toast }) => (
          <ToastItem key={id} toast={toast} close={() => close(id)} />
        ))}
      </div>
    </Context>
  )
}

export function ToastItem({ toast: { words, link, action, isBrief, isError }, close }: { toast: Toast; close: () => void }) {
  const text = useText()
  const [held, setHeld] = useState(false)
  const closing = useRef(close)
  closing.current = close
  const stays = held || action !== undefined || isError
  useEffect(() => {
    if (stays) return
    const timer = setTimeout(() => closing.current(), isBrief ? durationMs.brief : durationMs.usual)
    return () => clearTimeout(timer)
  }, [stays, isBrief])
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the handlers only pause auto-dismiss
    <div
      className={css.toast}
      data-error={isError}
      // A toast can appear under a resting pointer, which must not keep it there.
      onPointerMove={() => setHeld(true)}
      onPointerLeave={() => setHeld(false)}
      onFocus={() => setHeld(true)}
      onBlur={() => setHeld(false)}
    >
      <p dir="auto">{words}</p>
      {link && (
        <Link href={link.to} onClick={close}>
          {link.words}
        </Link>
      )}
      {action && (
        <Button
          onClick={() => {
            close()
            action.act()
          }}
        >
          {action.words}
        </Button>
      )}
      <IconButton label={text('app.close')} onClick={close}>
        <X size={16} aria-hidden />
      </IconButton>
    </div>
  )
}
