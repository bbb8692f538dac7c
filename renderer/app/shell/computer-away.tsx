import { CloudOff } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link, useLocation } from 'wouter'
import { Button } from '../../components/button.tsx'
import { parseShareDraft, type ShareDraft } from '../../components/social/sharing/share-draft.ts'
import type { CacheStats } from '../../offline/offline.ts'
import { useHomeServer } from '../../queries/home-server.ts'
import { useNow } from '../clock.tsx'
import { useText } from '../language/language.tsx'
import css from './computer-away.module.css'
import { OfflineReady } from './offline-ready.tsx'
import { useIsUpdateOverdue, useLearnAddresses } from './use-addresses.ts'

const ShareDialog = lazy(() => import('../../components/social/sharing/share-dialog.tsx'))

/** One line on a paired device: that it is offline, or what needs the user now that the computer is back. */
export default function ComputerAway({ figures }: { figures: CacheStats }) {
  const { away, opening, social } = figures
  const text = useText()
  useHomeServer(away)
  useLearnAddresses()
  const isOverdue = useIsUpdateOverdue()
  const isFirstPage = ['/', '/feed'].includes(useLocation()[0])
  // The dialog outlives the draft, which can leave this device when it is edited.
  const [reviewed, review] = useState<ShareDraft['opening']>()
  const drafts = social.unsent.flatMap(({ draft }) => (draft ? (parseShareDraft(draft).opening ?? []) : []))
  const refused = social.unsent.filter((action) => action.refused).length
  return (
    <>
      {away ? (
        <OfflineLine figures={figures} />
      ) : (
        !opening &&
        (refused + drafts.length > 0 || (isOverdue && isFirstPage)) && (
          <p className={css.line} role="status">
            {refused > 0 ? (
              <Link href="/settings/offline">{text('app.status.refused', { count: refused })}</Link>
            ) : drafts.length > 0 ? (
              <>
                {text('phone.drafts', { count: drafts.length })}
                <Button kind="quiet" onClick={() => review(drafts[0])}>
                  {text('phone.drafts.review')}
                </Button>
              </>
            ) : (
              <Link href="/settings/offline">{text('phone.update')}</Link>
            )}
          </p>
        )
      )}
      <OfflineReady figures={figures} hasRoom={isFirstPage} />
      <Suspense>
        {reviewed && (
          <ShareDialog initial={reviewed.source} circle={reviewed.circle} share={undefined} close={() => review(undefined)} />
        )}
      </Suspense>
    </>
  )
}

/** It leads to the page that says more. */
function OfflineLine({ figures: { lastContact, waiting } }: { figures: CacheStats }) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(60_000)
  const isToday = new Date(lastContact ?? now).toDateString() === new Date(now).toDateString()
  const since = intl.formatDate(lastContact ?? now, isToday ? { timeStyle: 'short' } : { month: 'short', day: 'numeric' })
  return (
    <Link href="/settings/offline" className={css.offline}>
      <CloudOff size={16} aria-hidden />
      <span role="status" data-offline>
        {lastContact ? text('phone.offline.since', { since }) : text('app.status.held.short')}
        {waiting > 0 && ` · ${text('app.status.waiting', { count: waiting })}`}
      </span>
    </Link>
  )
}
