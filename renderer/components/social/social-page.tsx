import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { delivery } from '../../../node-core/contract/api/delivery.ts'
import { useText } from '../../app/language.tsx'
import { useRead } from '../../queries/social.ts'
import { Notice } from '../notice.tsx'
import { NeedsProfile } from './profile-form.tsx'
import css from './social.module.css'

interface Props {
  /** Absent if the content has the heading. */
  title?: string
  back?: ReactNode
  actions?: ReactNode
  children: ReactNode
}

/** The frame of a social screen. */
export function SocialPage({ title, back, actions, children }: Props) {
  return (
    <div className={css.page}>
      {back && <div className={css.row}>{back}</div>}
      {title && (
        <header className={css.head}>
          <h1 dir="auto">{title}</h1>
          {actions}
        </header>
      )}
      <NeedsProfile>{children}</NeedsProfile>
    </div>
  )
}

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
