import { CircleHelp, CircleUserRound, type LucideIcon, Search, Send, Settings, UserRound } from 'lucide-react'
import { lazy, Suspense, useId, useRef } from 'react'
import { Link } from 'wouter'
import { ErrorBoundary } from '../components/boundary.tsx'
import type { MessageId } from '../messages/shape.ts'
import { useText } from './language.tsx'
import css from './shell.module.css'

const OwnAvatar = lazy(() => import('./own-avatar.tsx'))

const entries: readonly (readonly [path: string, name: MessageId, icon: LucideIcon])[] = [
  ['/profile', 'places.profile', UserRound],
  ['/shares', 'social.nav.shares', Send],
  ['/search', 'app.search', Search],
  ['/settings', 'app.settings', Settings],
  ['/help', 'app.help', CircleHelp],
]

/** A native popover, so that the first screen loads no menu library. */
export function ProfileMenu({ settled }: { settled: boolean }) {
  const text = useText()
  const id = useId()
  const menu = useRef<HTMLDivElement>(null)
  const blank = <CircleUserRound size={24} strokeWidth={1.5} aria-hidden />
  return (
    <>
      <button type="button" className={css.me} popoverTarget={id} aria-label={text('places.menu')} title={text('places.menu')}>
        <ErrorBoundary fallback={blank}>
          <Suspense fallback={blank}>{settled ? <OwnAvatar blank={blank} /> : blank}</Suspense>
        </ErrorBoundary>
      </button>
      <div id={id} ref={menu} popover="auto" className={css.menu}>
        {entries.map(([path, name, Icon]) => (
          <Link key={path} href={path} onClick={() => menu.current?.hidePopover()}>
            <Icon size={18} strokeWidth={1.75} aria-hidden />
            {text(name)}
          </Link>
        ))}
      </div>
    </>
  )
}
