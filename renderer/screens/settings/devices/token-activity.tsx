import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import type { AssistantActivity } from '../../../../node-core/contract/api/tokens.ts'
import { useText } from '../../../app/language/language.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { Entries, Entry, EntryFact, PageSection } from '../../../components/parts.tsx'
import { useAssistantActivity } from '../../../queries/tokens.ts'

/** Lists the recent activity of assistants and tokens. */
export function TokenActivity() {
  const text = useText()
  const items = useAssistantActivity().data?.items ?? []
  if (items.length === 0) return null
  return (
    <PageSection title={text('tokens.activity')}>
      <Entries>
        {items.map((entry) => (
          <ActivityEntry key={entry.id} {...entry} />
        ))}
      </Entries>
    </PageSection>
  )
}

/** The other tools' subjects are ids, which mean nothing to a person. */
const withReadableSubject: readonly AssistantActivity['tool'][] = ['search', 'search_shared', 'blame']

function ActivityEntry({
  client,
  tool,
  bulk,
  subject,
  time,
  error,
  requests = 0,
  conversations,
  conversationCount,
}: AssistantActivity) {
  const text = useText()
  const intl = useIntl()
  const links = conversations.map(({ id, title }) => (
    <Link key={id} href={`/c/${id}`}>
      <bdi>{title ?? text('library.untitled')}</bdi>
    </Link>
  ))
  const others = conversationCount - links.length
  const unnamed = bulk === 'export' ? text('tokens.uploads.count', { count: others }) : text('tokens.activity.gone')
  const rest = links.length > 0 ? text('tokens.activity.more', { count: others }) : unnamed
  return (
    <Entry name={client} state={error !== null && text('tokens.failed')}>
      <EntryFact>
        <span title={tool === 'api' ? subject : tool}>{text(`tokens.activity.${bulk ?? tool}`, { count: requests })}</span>
        {subject && withReadableSubject.includes(tool) && (
          <>
            {' '}
            <q dir="auto">{subject}</q>
          </>
        )}
        {' · '}
        <TimeAgo time={time} />
      </EntryFact>
      {conversationCount > 0 && <EntryFact>{intl.formatList([...links, ...(others > 0 ? [rest] : [])])}</EntryFact>}
    </Entry>
  )
}
