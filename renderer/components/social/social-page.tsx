import type { ReactNode } from 'react'
import { Link, useLocation } from 'wouter'
import { delivery } from '../../../node-core/contract/api/delivery.ts'
import { useText } from '../../app/language.tsx'
import { useRead } from '../../queries/social.ts'
import { Notice } from '../notice.tsx'
import { Page, PageHead } from '../page.tsx'
import { NeedsProfile } from './profile-form.tsx'
import css from './social.module.css'

const tabs = ['feed', 'circles', 'people', 'shares', 'network'] as const

/** The frame of a social screen. On phones, its tabs replace the entries that the bottom bar has no room for. */
export function SocialPage({ title, children }: { title: string; children: ReactNode }) {
  const text = useText()
  const [path] = useLocation()
  return (
    <Page>
      <div className={css.stack}>
        <nav className={css.tabs} aria-label={text('social.tabs')}>
          {tabs.map((tab) => (
            <Link key={tab} href={`/${tab}`} aria-current={path.startsWith(`/${tab}`) ? 'page' : undefined}>
              {text(`social.nav.${tab}`)}
            </Link>
          ))}
        </nav>
        <PageHead title={title} />
        {path === '/network' ? (
          children
        ) : (
          <NeedsProfile>
            <NetworkOff />
            {children}
          </NeedsProfile>
        )}
      </div>
    </Page>
  )
}

export function NetworkOff() {
  const text = useText()
  if (useRead(delivery['delivery.status'], {}).data?.enabled !== false) return null
  return (
    <Notice kind="warning">
      <p>
        {text('social.off')} <Link href="/network">{text('social.off.link')}</Link>
      </p>
    </Notice>
  )
}
