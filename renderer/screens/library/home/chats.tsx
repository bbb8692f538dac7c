/** The home's lists of chats. Each shows its first question, because a service's title says little. */
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import type { Source } from '../../../../node-core/contract/content.ts'
import { DAY } from '../../../../node-core/contract/durations.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { lastMessageOf } from '../../../../node-core/contract/library/last-message.ts'
import { useText } from '../../../app/language/language.tsx'
import { DotSeparated } from '../../../components/dotted.tsx'
import { formatWhen } from '../../../components/format/day.ts'
import { sourceName } from '../../../components/format/source-name.ts'
import { useRead } from '../../../queries/api.ts'
import { useFirstWords } from '../../../queries/library/first-words.ts'
import { readableSnippet } from '../../search/readable-snippet.ts'
import { isFolded } from '../entries.ts'
import { midnight } from './days.ts'
import css from './home.module.css'
import { Section, TitleOf } from './section.tsx'

export interface Chat {
  conversation: ConversationId
  title: string | null
  source: Source
  time: number | null
}

export function Chats({ title, chats, now }: { title: string; chats: readonly Chat[] | undefined; now: number }) {
  return (
    <Section title={title} first={5} layout="rows">
      {chats?.map((chat) => (
        <ChatRow key={chat.conversation} chat={chat} now={now} />
      ))}
    </Section>
  )
}

function ChatRow({ chat, now }: { chat: Chat; now: number }) {
  const text = useText()
  const intl = useIntl()
  const words = useFirstWords(chat.conversation, true).data ?? ''
  const question = chat.title === null || chat.title === words ? '' : words
  return (
    <Link href={`/c/${chat.conversation}`}>
      <TitleOf {...chat} />
      <small>
        <DotSeparated facts={[sourceName(chat.source, text), chat.time !== null && formatWhen(chat.time, now, intl)]} />
      </small>
      <span className={css.line} dir="auto">
        {readableSnippet({ text: question, marks: [] }, text('places.formula')).text}
      </span>
    </Link>
  )
}

export function useChats(filters: { limit: number; starred?: true; from?: number; to?: number }): Chat[] | undefined {
  return useRead(conversations['conversations.list'], { ...filters, archived: false })
    .data?.items.filter((one) => !isFolded(one))
    .map((one) => ({ ...one, conversation: one.id, time: lastMessageOf(one) }))
}

/** For a library without agents' sessions: its latest chats, unless they are `shown` already, and those of a year ago. */
export function PastChats({ now, shown }: { now: number; shown: readonly Chat[] }) {
  const text = useText()
  const to = midnight(now, 364)
  const latest = useChats({ limit: 5 })
  const old = useChats({ limit: 10, from: to - 30 * DAY, to })
  if (!latest || !old) return null
  const top = shown.length > 0 ? shown : latest
  // The filter also finds chats that began then and went on later.
  const others = old.filter(
    ({ conversation, time }) => (time ?? to) < to && !top.some((one) => one.conversation === conversation),
  )
  return (
    <>
      {shown.length === 0 && <Chats title={text('library.home.latest')} chats={latest} now={now} />}
      <Chats title={text('library.home.year')} chats={others.slice(0, 3)} now={now} />
    </>
  )
}
