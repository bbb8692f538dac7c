/** The home's lists of chats. Each shows its first question, because a service's title says little. */

import { useIntl } from 'react-intl'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import type { Source } from '../../../../node-core/contract/content.ts'
import { DAY } from '../../../../node-core/contract/durations.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { lastMessageOf } from '../../../../node-core/contract/library/last-message.ts'
import { useText } from '../../../app/language/language.tsx'
import { useSettled } from '../../../app/preload.ts'
import { DotSeparated } from '../../../components/dotted.tsx'
import { formatWhen } from '../../../components/format/day.ts'
import { sourceName } from '../../../components/format/source-name.ts'
import { Row, RowLine } from '../../../components/row.tsx'
import { useRead } from '../../../queries/api.ts'
import { useFirstWords } from '../../../queries/library/first-words.ts'
import { readableSnippet } from '../../search/readable-snippet.ts'
import { isFolded } from '../entries.ts'
import { midnight } from './days.ts'
import { latestChats } from './lists.ts'
import { Section, TitleOf } from './section.tsx'

export interface Chat {
  conversation: ConversationId
  title: string | null
  source: Source
  time: number | null
}

export function Chats({ title, chats, now }: { title: string; chats: readonly Chat[] | undefined; now: number }) {
  // Each question that arrives would interrupt the rendering of the sidebar's list.
  const isSettled = useSettled()
  return (
    <Section title={title} first={5} layout="rows">
      {chats?.map((chat) => (
        <ChatRow key={chat.conversation} chat={chat} now={now} isSettled={isSettled} />
      ))}
    </Section>
  )
}

function ChatRow({ chat, now, isSettled }: { chat: Chat; now: number; isSettled: boolean }) {
  const text = useText()
  const intl = useIntl()
  const words = useFirstWords(chat.conversation, isSettled).data ?? ''
  const question = chat.title === null || chat.title === words ? '' : words
  return (
    <Row
      large
      href={`/c/${chat.conversation}`}
      name={<TitleOf {...chat} />}
      aside={
        <span>
          <DotSeparated facts={[sourceName(chat.source, text), chat.time !== null && formatWhen(chat.time, now, intl)]} />
        </span>
      }
    >
      <RowLine>{question && readableSnippet({ text: question, marks: [] }, text('places.formula')).text}</RowLine>
    </Row>
  )
}

/** Undefined while they load, and empty if they cannot be loaded. */
export function useChats(filters: {
  limit: number
  source?: Source[]
  starred?: true
  from?: number
  to?: number
}): Chat[] | undefined {
  const { data, error } = useRead(conversations['conversations.list'], { ...filters, archived: false })
  if (!data) return error ? [] : undefined
  return data.items.filter((one) => !isFolded(one)).map((one) => ({ ...one, conversation: one.id, time: lastMessageOf(one) }))
}

/** Chats of a year ago, without those that are `shown` already. */
export function PastChats({ now, shown }: { now: number; shown: readonly Chat[] }) {
  const text = useText()
  const to = midnight(now, 364)
  // The filter also finds chats that began then and went on later.
  const old = useChats({ ...latestChats, limit: 10, from: to - 30 * DAY, to })?.filter(
    ({ conversation, time }) => (time ?? to) < to && !shown.some((one) => one.conversation === conversation),
  )
  return <Chats title={text('library.home.year')} chats={old?.slice(0, 3)} now={now} />
}
