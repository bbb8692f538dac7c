import { CircleUserRound } from 'lucide-react'
import { lazy, Suspense, useId, useRef, useState } from 'react'
import { ErrorBoundary } from '../../components/boundary.tsx'
import menus from '../../components/overlays/menu.module.css'
import { useText } from '../language/language.tsx'
import css from './shell.module.css'

const OwnAvatar = lazy(() => import('./own-avatar.tsx'))
const ProfileLinks = lazy(() => import('./profile-links.tsx'))

/** A native popover, so that the first screen loads no menu library. */
export function ProfileMenu({ settled }: { settled: boolean }) {
  const text = useText()
  const id = useId()
  const menu = useRef<HTMLDivElement>(null)
  const [opened, setOpened] = useState(false)
  const blank = <CircleUserRound size={24} aria-hidden />
  return (
    <>
      <button type="button" className={css.me} popoverTarget={id} aria-label={text('places.menu')} title={text('places.menu')}>
        <ErrorBoundary fallback={blank}>
          <Suspense fallback={blank}>{settled ? <OwnAvatar blank={blank} /> : blank}</Suspense>
        </ErrorBoundary>
      </button>
      <div id={id} ref={menu} popover="auto" onToggle={() => setOpened(true)} className={`${menus.menu} ${css.menu}`}>
        <ErrorBoundary fallback={null}>
          <Suspense>{(settled || opened) && <ProfileLinks close={() => menu.current?.hidePopover()} />}</Suspense>
        </ErrorBoundary>
      </div>
    </>
  )
}
