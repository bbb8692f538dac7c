/** The top of the Network page: how friends reach the user, the picture, and one row for each part of the node. */
import { CircleAlert, CircleCheck, Info, type LucideIcon } from 'lucide-react'
import { type NodeOverview, rowNames, type Tone } from '../../../../node-core/contract/api/overview.ts'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { useReachable } from '../../../app/live-context.tsx'
import { Pending } from '../../../components/social/controls.tsx'
import { OwnTrouble } from '../../../components/social/why-waiting.tsx'
import type { MessageId } from '../../../messages/shape.ts'
import { useRole } from '../../../queries/hosting.ts'
import { useOverview } from '../../../queries/overview.ts'
import { ConnectOverInternet } from '../connect.tsx'
import css from './overview.module.css'
import { Picture } from './picture.tsx'
import { OverviewRow, type RowActions } from './row.tsx'

const icons: Readonly<Record<Tone, LucideIcon>> = { good: CircleCheck, neutral: Info, warning: CircleAlert }

/** What the headline means for a friend's message. */
function consequencesOf({ headline, tone, rows: { server, mail } }: NodeOverview): MessageId[] {
  const hasMailbox = mail.tone === 'good'
  if (headline === 'home' || headline === 'home-away') {
    if (server.address) return hasMailbox ? ['overview.then.home-web', 'overview.then.held'] : ['overview.then.home-web']
    return [hasMailbox ? 'overview.then.home-mail' : 'overview.then.home-unknown']
  }
  if (headline === 'local' || headline === 'devices') return ['overview.then.nobody']
  if (tone === 'good') return [hasMailbox ? 'overview.then.held' : 'overview.then.online']
  return tone === 'warning' && headline !== 'no-profile' && headline !== 'unchecked' ? ['overview.then.later'] : []
}

export function Overview(actions: RowActions) {
  const text = usePlaceText()
  const { data: node, error } = useOverview()
  const isCurrent = useReachable()
  // The wording depends on the role.
  const role = useRole()
  if (!node || role.isPending) return <Pending error={error} />
  const values = { name: node.home ?? '' }
  const tone = isCurrent ? node.tone : 'warning'
  const Icon = icons[tone]
  return (
    <section className={css.overview} aria-label={text('overview.title')}>
      <div className={css.top}>
        <div className={css.headline} data-tone={tone}>
          <Icon size={24} aria-hidden />
          <div role="status">
            <h2>{isCurrent ? text(`overview.headline.${node.headline}`, values) : text('settings.status.offline')}</h2>
            <p>
              {isCurrent &&
                consequencesOf(node)
                  .map((id) => text(id, values))
                  .join(' ')}
            </p>
          </div>
        </div>
        {isCurrent && <OwnTrouble plain />}
        {isCurrent && actions.isOperator && <ConnectOverInternet offerOnly />}
      </div>
      <Picture home={node.home} />
      <ul className={css.rows}>
        {rowNames.map((name) => (
          // The key discards the result of a check once the row starts or stops working.
          <OverviewRow key={`${name} ${node.rows[name].tone === 'good'}`} name={name} node={node} {...actions} />
        ))}
      </ul>
    </section>
  )
}
