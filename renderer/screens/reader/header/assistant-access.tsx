import { useIntl } from 'react-intl'
import { useText } from '../../../app/language/language.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { useReaders } from '../../../queries/agents.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'

/** Items of the header's facts: whether assistants can read the conversation, and when one last did. */
export default function AssistantAccess({
  assistants: { reads, lastRead },
}: {
  assistants: NonNullable<Conversation['assistants']>
}) {
  const text = useText()
  const intl = useIntl()
  const { readers = [] } = useReaders()
  const able = readers.filter((reader) => reads !== 'none' && (reader.reads === 'all' || reads === 'sessions'))
  const state = able.length === 0 ? 'closed' : able.every(({ isLimited }) => isLimited) ? 'limited' : 'open'
  return (
    <>
      {readers.length > 0 && (
        <li title={intl.formatList(able.map(({ name }) => name))}>{text(`readers.conversation.${state}`)}</li>
      )}
      {lastRead && (
        <li title={lastRead.client}>
          {text('readers.conversation.read')} <TimeAgo time={lastRead.time} />
        </li>
      )}
    </>
  )
}
