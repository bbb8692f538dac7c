import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { reconcile } from '../../../node-core/contract/api/social/reconcile.ts'
import { approximateDuration } from '../../../node-core/text/duration.ts'
import { Button } from '../../components/button.tsx'
import { Notice } from '../../components/notice.tsx'
import { useWrite } from '../../queries/api.ts'
import { useRead } from '../../queries/social.ts'
import { useText } from '../language/language.tsx'
import css from './new-devices.module.css'

/** Says why nothing is being sent: a wrong clock, or a member list that is in doubt after a restore or a long absence. */
export default function DeliveryWarnings() {
  const text = useText()
  const { locale } = useIntl()
  const clock = useRead(delivery['delivery.status'], {}).data?.clock
  const [group] = useRead(reconcile['reconcile.status'], {}).data?.held ?? []
  const resume = useWrite(reconcile['reconcile.resume'])
  if (!clock && !group) return null
  const difference = approximateDuration(clock?.aheadMs ?? 0, locale)
  return (
    <div className={css.news} role="status">
      <Notice kind="warning">
        {clock && <p>{text(clock.aheadMs > 0 ? 'repair.clock.ahead' : 'repair.clock.behind', { difference })}</p>}
        {group && (
          <>
            <p>
              {text(group.reason === 'away' ? 'repair.held.away' : 'repair.held', {
                name: group.name,
                people: group.silent.map(({ name }) => name).join(', '),
              })}
            </p>
            <div className={css.actions}>
              <Link href={`/${group.kind === 'circle' ? 'circles' : 'messages'}/${group.id}`}>{text('repair.held.check')}</Link>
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
