import { ArrowLeft } from 'lucide-react'
import { type ReactNode, useLayoutEffect } from 'react'
import { Link, useLocation } from 'wouter'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { useText } from '../../app/language/language.tsx'
import { useProfile, useRead } from '../../queries/social.ts'
import back from '../back-link.module.css'
import { Notice } from '../notice.tsx'
import { NeedsProfile } from './people/needs-profile.tsx'
import css from './social.module.css'

interface Props {
  /** Absent if the content has the heading. */
  title?: string
  back?: ReactNode
  actions?: ReactNode
  children: ReactNode
}

/** The frame of a social screen. */
export function SocialPage({ title, back: link, actions, children }: Props) {
  const hasProfile = Boolean(useProfile().data?.profile)
  return (
    <div className={css.page}>
      <StartAtTop />
      {link && <div className={css.back}>{link}</div>}
      {title && (
        <header className={css.head}>
          <h1 dir="auto">{title}</h1>
          {hasProfile && actions}
        </header>
      )}
      <NeedsProfile>{children}</NeedsProfile>
    </div>
  )
}

/** Comes first in the page, so that a list can then restore its own position. */
export function StartAtTop() {
  useLayoutEffect(() => void document.getElementById('main')?.scrollTo(0, 0), [])
  return null
}

/** Goes back in the history, which restores the position there. `to` is for a page that was opened directly. */
export function useGoBack(to: string): () => void {
  const [, navigate] = useLocation()
  return () => (window.navigation?.canGoBack ? history.back() : navigate(to))
}

export function Back({ to }: { to: string }) {
  const goBack = useGoBack(to)
  const text = useText()
  return (
    <Link
      href={to}
      className={back.back}
      onClick={(event) => {
        event.preventDefault()
        goBack()
      }}
    >
      <ArrowLeft size={16} aria-hidden />
      {text('places.back')}
    </Link>
  )
}

/** Shown while nothing can be sent. */
export function NetworkOff() {
  const text = useText()
  if (useRead(delivery['delivery.status'], {}).data?.enabled !== false) return null
  return (
    <Notice kind="warning">
      <p>
        {text('social.off')} <Link href="/settings/network">{text('social.off.link')}</Link>
      </p>
    </Notice>
  )
}
