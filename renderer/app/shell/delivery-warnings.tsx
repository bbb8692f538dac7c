import { lazy, Suspense } from 'react'
import { Link } from 'wouter'
import { computers } from '../../../node-core/contract/api/computers.ts'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { reconcile } from '../../../node-core/contract/api/social/reconcile.ts'
import { Button } from '../../components/button.tsx'
import { Notice } from '../../components/notice.tsx'
import { useWrite } from '../../queries/api.ts'
import { useRead } from '../../queries/social.ts'
import { useText } from '../language/language.tsx'
import css from './new-devices.module.css'

const HomeAway = lazy(() => import('./home-away.tsx'))

/** Asks the questions that sending waits for: the home node is away, or a member list is unconfirmed. */
export default function DeliveryWarnings() {
  const text = useText()
  const { home, revoked } = useRead(delivery['delivery.status'], {}).data ?? {}
  const { held = [], restored } = useRead(reconcile['reconcile.status'], {}).data ?? {}
  const isElsewhere = !!home?.device && !home.here
  const other = useRead(computers['computers.home'], {}, { enabled: isElsewhere }).data
  const [group] = isElsewhere ? [] : held
  const resume = useWrite(reconcile['reconcile.resume'])
  if (revoked) return null
  if (isElsewhere && other?.state === 'away')
    return (
      <Suspense>
        <HomeAway name={other.name ?? ''} />
      </Suspense>
    )
  if (!group) return null
  return (
    <div className={css.news} role="status">
      <Notice kind="warning">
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
      </Notice>
    </div>
  )
}
