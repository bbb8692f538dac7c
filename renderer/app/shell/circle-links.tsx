import { ChevronRight, Plus } from 'lucide-react'
import { Link, useLocation } from 'wouter'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { Count, ListHeading, Row } from '../../components/row.tsx'
import { Monogram } from '../../components/social/people/person.tsx'
import { useJoinedCircles } from '../../queries/circles.ts'
import { useRead } from '../../queries/social.ts'
import { useText } from '../language/language.tsx'

/** The user's circles, each with its number of unread posts. */
export default function CircleLinks() {
  const text = useText()
  const [path] = useLocation()
  const circles = useJoinedCircles()
  const unread = useRead(feed['feed.unread'], {}, { enabled: Boolean(circles?.length) }).data?.circles
  return (
    <>
      <ListHeading
        name={
          <Link href="/circles">
            {text('social.nav.circles')}
            <ChevronRight size={12} aria-hidden />
          </Link>
        }
      />
      {circles?.map(({ id, name }) => (
        <Row
          key={id}
          href={`/circles/${id}`}
          name={name}
          title={name}
          current={path === `/circles/${id}`}
          icon={<Monogram id={id} name={name} size="icon" square />}
          aside={<Count unread={unread?.[id]} />}
        />
      ))}
      {circles && path !== '/circles' && (
        <Row href="/circles?new" name={text('places.circle.new')} icon={<Plus size={16} aria-hidden />} />
      )}
    </>
  )
}
