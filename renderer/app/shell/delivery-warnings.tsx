import { lazy, Suspense } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { computers } from '../../../node-core/contract/api/computers.ts'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { reconcile } from '../../../node-core/contract/api/social/reconcile.ts'
import { approximateDuration } from '../../../node-core/text/duration.ts'
import { Button } from '../../components/button.tsx'
import { Notice } from '../../components/notice.tsx'
import { useWrite } from '../../queries/api.ts'
import { useRead } from '../../queries/social.ts'
import { useText } from '../language/language.tsx'
import css from './new-devices.module.css'

const HomeAway = lazy(() => import('./home-away.tsx'))

/** Warns when this computer is revoked, the home node is away, the clock is wrong, or a member list is unconfirmed. */
export default function DeliveryWarnings() {
  const text = useText()
  const { locale } = useIntl()
  const { clock, home, revoked } = useRead(delivery['delivery.status'], {}).data ?? {}
  const { held = [], restored } = useRead(reconcile['reconcile.status'], {}).data ?? {}
  const isElsewhere = !!home?.device && !home.here
  const other = useRead(computers['computers.home'], {}, { enabled: isElsewhere }).data
  const [group] = isElsewhere ? [] : held
  const resume = useWrite(reconcile['reconcile.resume'])
  if (revoked)
    return (
      <div className={css.news} role="status">
        <Notice kind="warning">
          <p>{text('repair.revoked')}</p>
          <Link href="/settings/devices">{text('repair.revoked.pair')}</Link>
        </Notice>
      </div>
    )
  if (isElsewhere && other?.state === 'away')
    return (
      <Suspense>
        <HomeAway name={other.name ?? ''} />
      </Suspense>
    )
  if (!clock && !group) return null
  const difference = approximateDuration(clock?.aheadMs ?? 0, locale)
  return (
    <div className={css.news} role="status">
      <Notice kind="warning">
        {clock && <p>{text(clock.aheadMs > 0 ? 'repair.clock.ahead' : 'repair.clock.behind', { difference })}</p>}
        {group && (
          <>
            <p>
              {text(group.reason === 'away' ? 'repair.held.away' : restored?.backup ? 'repair.held' : 'repair.held.recovered', {
                name: group.name,
                people: group.silent.map(({ name }) => name).join(', '),
              })}
            </p>
            <div className={css.actions}>
              <Link href={group.kind === 'circle' ? `/circles/${group.id}?tab=members` : `/messages/${group.id}`}>
                {text('repair.held.check')}
              </Link>
              <Button kind="quiet" onClick={() => resume.mutate({ group: group.id })}>
                {text('repair.held.resume')}
              </Button>
            </div>
          </>
        )}
      </Notice>
    </div>
  )
}
