import { type ReactNode, useEffect, useEffectEvent } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { OnPaper } from '../../../components/content/on-paper.ts'
import css from './print-view.module.css'

/** After this long, the page is printed without what has not loaded. */
const LONGEST_WAIT_MS = 30_000
const POLL_MS = 50
/** The width of A4 within ordinary margins. */
const PAPER_PIXELS = 640

/** While mounted, it replaces the screen in printouts. */
export const Paper = ({ isReady, children }: { isReady: boolean; children: ReactNode }) => (
  <div className={css.paper} aria-hidden data-print={isReady ? 'ready' : 'soon'}>
    <OnPaper value>{children}</OnPaper>
  </div>
)

/** Shown while a printout is prepared. */
export function PrintNotice({ cancel, children }: { cancel: () => void; children: ReactNode }) {
  const text = useText()
  return (
    <div className={css.notice} role="status">
      <span>{children}</span>
      <Button kind="quiet" onClick={cancel}>
        {text('app.cancel')}
      </Button>
    </div>
  )
}

/** A chat is printed from a layout of its own, and a post in place. */
const within = ':is([data-print], [data-printing])'

const isLoading = (): boolean =>
  document.querySelector(`${within} :is([data-pending], .v-drawing[aria-busy])`) !== null ||
  [...document.querySelectorAll<HTMLImageElement>(`${within} img:not([loading="lazy"])`)].some(({ complete }) => !complete)

/** Makes each formula that is wider than its line smaller, because MathML does not wrap. */
export function fitFormulas(): void {
  const formulas = [...document.querySelectorAll<HTMLElement>(`${within} :is(.v-display, .v-formula) > span`)]
  // A post is fitted again on `beforeprint`, and must be measured at its full size.
  for (const formula of formulas) formula.style.zoom = ''
  const widths = formulas.map((formula) => {
    const line = formula.closest('.v-display, p, li, td, th, div')
    const needed = Math.max(formula.getBoundingClientRect().width, line?.matches('.v-display') ? line.scrollWidth : 0)
    return { formula, scale: Math.min(line?.clientWidth ?? needed, PAPER_PIXELS) / needed }
  })
  for (const { formula, scale } of widths) if (scale < 0.995) formula.style.zoom = `${scale * 0.95}`
}

/** Calls `print` once the paper is ready, and its pictures, diagrams and formulas have loaded. */
export function useWhenDrawn(isReady: boolean, print: () => void): void {
  const onDrawn = useEffectEvent(print)
  useEffect(() => {
    if (!isReady) return
    let polls = LONGEST_WAIT_MS / POLL_MS
    const timer = setInterval(() => {
      if (isLoading() && polls-- > 0) return
      clearInterval(timer)
      fitFormulas()
      onDrawn()
    }, POLL_MS)
    return () => clearInterval(timer)
  }, [isReady])
}
