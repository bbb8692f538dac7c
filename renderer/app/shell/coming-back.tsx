/** What someone with friends sees on returning: the feed, if it has news, and a line while their mailboxes are read. */
import { useEffect } from 'react'
import { useLocation } from 'wouter'
import { useIsChecking } from '../../queries/checking.ts'
import { useProfile } from '../../queries/social.ts'
import { useText } from '../language/language.tsx'
import { usePreference } from '../preferences-context.tsx'
import css from './coming-back.module.css'
import { useFirstPage } from './first-page.ts'

/** The counts are reloaded a moment after the last mail was read. */
const LAST_NEWS_MS = 3000

export default function ComingBack({ isStarting, end }: { isStarting: boolean; end(): void }) {
  const text = useText()
  const [, go] = useLocation()
  const [{ hadFriends }, prefer] = usePreference()
  const isChecking = useIsChecking(Boolean(useProfile().data?.profile))
  const { hasFriends, wantsFeed, isLoading, isFetching } = useFirstPage(isStarting)
  useEffect(() => {
    if (hasFriends && !hadFriends) prefer({ hadFriends: true, welcomed: true })
  }, [hasFriends, hadFriends, prefer])

  // Mail may bring the news later, so the choice stays open until the user acts or the mailboxes have been read.
  useEffect(() => {
    if (!isStarting) return
    if (wantsFeed) return go('/feed', { replace: true })
    const timer = isFetching || isChecking ? undefined : setTimeout(end, LAST_NEWS_MS)
    return () => clearTimeout(timer)
  }, [isStarting, wantsFeed, isFetching, isChecking, go, end])

  const isDeciding = isStarting && hasFriends && (wantsFeed || isLoading)
  return (
    <div className={css.checking} role={isChecking ? 'status' : undefined} data-deciding={isDeciding || undefined}>
      {isChecking && <span>{text('mail.checking')}</span>}
    </div>
  )
}
