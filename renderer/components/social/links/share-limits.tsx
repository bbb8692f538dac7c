import { useIntl } from 'react-intl'
import type { Share } from '../../../../node-core/contract/api/social/shares.ts'
import { MINUTE } from '../../../../node-core/contract/durations.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import css from '../social.module.css'

/** A share's start, end and view limit, and its link's end if the host keeps the link for a shorter time. */
export function ShareLimits({ share: { state, policy, views, hostedLink } }: { share: Share }) {
  const text = useText()
  const { formatDate } = useIntl()
  const now = useNow(MINUTE)
  if (state === 'revoked') return null
  const { starts, expires, maxViews } = policy
  const at = (time: number) => ({ date: formatDate(time, { dateStyle: 'medium', timeStyle: 'short' }) })
  const linkEnd = hostedLink?.state === 'live' ? hostedLink.expires : null
  const limits = [
    starts !== null && starts > now && text('links.limits.starts', at(starts)),
    linkEnd !== null && linkEnd < (expires ?? Infinity) - MINUTE && text('links.limits.link', at(linkEnd)),
    expires !== null && text(expires > now ? 'links.limits.ends' : 'links.limits.ended', at(expires)),
    maxViews !== null && text('links.limits.views', { views, limit: maxViews }),
  ].filter(Boolean)
  return limits.length > 0 && <span className={css.soft}>{limits.join(' · ')}</span>
}
