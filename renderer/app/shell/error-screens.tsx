import { type ReactNode, useEffect } from 'react'
import { useLocation, useSearch } from 'wouter'
import { ErrorBoundary } from '../../components/boundary.tsx'
import { Button } from '../../components/button.tsx'
import { useToast } from '../../components/overlays/toasts.tsx'
import { Page } from '../../components/page.tsx'
import { Gate } from '../../screens/gate/gate.tsx'
import { setPendingQuery } from '../../screens/search/pending-query.ts'
import { takeBufferedKeys } from '../commands/key-buffer.ts'
import { useText } from '../language/language.tsx'
import css from './error-screens.module.css'

/** Error boundary for one screen. Navigation stays usable. */
export function ScreenBoundary({ children }: { children: ReactNode }) {
  const [path] = useLocation()
  const search = useSearch()
  return (
    <ErrorBoundary at={`${path}?${search}`} fallback={<CrashScreen />}>
      {children}
    </ErrorBoundary>
  )
}

/** Error boundary for the whole app. */
export const AppBoundary = ({ children }: { children: ReactNode }) => (
  <ErrorBoundary
    fallback={
      <Gate>
        <CrashMessage />
      </Gate>
    }
  >
    {children}
  </ErrorBoundary>
)

const CrashScreen = () => (
  <Page>
    <div className={css.broken} role="alert">
      <CrashMessage />
    </div>
  </Page>
)

function CrashMessage() {
  const text = useText()
  const [, go] = useLocation()
  return (
    <>
      <h1>{text('app.broken.title')}</h1>
      <p>{text('app.broken.text')}</p>
      <div className={css.actions}>
        <Button kind="primary" onClick={() => location.reload()}>
          {text('app.broken.reload')}
        </Button>
        {/* Going back from the first history entry would leave the app. */}
        <Button onClick={() => (history.length > 1 ? history.back() : go('/'))}>{text('app.broken.back')}</Button>
      </div>
    </>
  )
}

/** Falls back to the search screen when the palette fails. */
export function PaletteFallback({ close }: { close: () => void }) {
  const text = useText()
  const toast = useToast()
  const [, go] = useLocation()
  useEffect(() => {
    toast({ words: text('app.failed') })
    const { words } = takeBufferedKeys()
    if (words.trim() !== '') setPendingQuery(words)
    go('/search')
    close()
  }, [toast, text, go, close])
  return null
}
