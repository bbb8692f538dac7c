import { Link } from 'wouter'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/api.ts'
import { TimeAgo } from '../../format/time-ago.tsx'
import { Row, RowFacts } from '../../row.tsx'
import css from './waiting-drafts.module.css'

const SHOWN = 3

/** Drafts of shares, such as an assistant's, that are sent only once the user confirms them. Renders nothing without any. */
export default function WaitingDrafts() {
  const text = useText()
  const { data } = useRead(shares['shares.list'], { drafts: true, limit: SHOWN })
  if (!data?.items.length) return null
  return (
    <section className={css.drafts} aria-label={text('connect.drafts')}>
      <h2>{text('connect.drafts')}</h2>
      <ul>
        {data.items.map(({ id, title, summary, circles, created }) => (
          <li key={id}>
            <Row href={`/shares/${id}`} name={title || summary || text('social.post')} aside={<TimeAgo time={created} />}>
              {circles.length > 0 && <RowFacts facts={circles.map(({ name }) => name)} />}
            </Row>
          </li>
        ))}
      </ul>
      {data.next && <Link href="/shares">{text('social.nav.shares')}</Link>}
    </section>
  )
}
