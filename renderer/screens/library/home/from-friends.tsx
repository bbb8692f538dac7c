import { Link } from 'wouter'
import { type Notification, notifications } from '../../../../node-core/contract/api/social/notifications.ts'
import { withChips } from '../../../../node-core/view/hidden-detail.ts'
import { useText } from '../../../app/language/language.tsx'
import { plainText } from '../../../components/format/plain-text.ts'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { Row, RowLine } from '../../../components/row.tsx'
import { Avatar } from '../../../components/social/people/person.tsx'
import { useProfile, useRead } from '../../../queries/social.ts'
import { pathOf, wordsOf } from '../../feed/notice-groups.ts'
import { Section } from './section.tsx'

/** These have something to read. */
const kinds: ReadonlySet<Notification['kind']> = new Set(['reply', 'mention', 'quote', 'share'])

/** Unread replies and posts. Showing them here marks nothing as read. */
export default function FromFriends() {
  const text = useText()
  const list = notifications['notifications.list']
  // The bell has asked for this count already.
  const count = useRead(list, { limit: 1 }, { enabled: Boolean(useProfile().data?.profile) }).data?.unread ?? 0
  const { data } = useRead(list, { limit: 50 }, { enabled: count > 0 })
  const unread = count > 0 ? data?.items.filter(({ kind, read }) => !read && kinds.has(kind)) : []
  const all = <Link href="/notifications">{text('library.home.friends.all')}</Link>
  return (
    <Section title={text('library.home.friends')} action={all} first={3} layout="rows">
      {unread?.map((one) => (
        <Row
          large
          key={one.id}
          href={pathOf(one)}
          icon={<Avatar person={one.from} />}
          name={one.text ? withChips(plainText(one.text, text('places.formula'))) : one.from.name}
          aside={<TimeAgo time={one.written ?? one.time} />}
        >
          <RowLine>{wordsOf(one, text)}</RowLine>
        </Row>
      ))}
    </Section>
  )
}
