import { BellOff, MessageCircle, SquarePen } from 'lucide-react'
import { type ReactNode, useEffect, useState } from 'react'
import { createPortal } from 'react-dom'
import { useIntl } from 'react-intl'
import { Link, useLocation, useSearch } from 'wouter'
import { type Chat, chats } from '../../../node-core/contract/api/social/chats.ts'
import { useNow } from '../../app/clock.tsx'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useSidebar } from '../../app/shell/sidebar-context.ts'
import { Button, IconButton } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { PresenceDot } from '../../components/realtime/presence-dot.tsx'
import { Count, ListHeading, Row, RowLine } from '../../components/row.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { SocialPage } from '../../components/social/social-page.tsx'
import { canPush } from '../../offline/push.ts'
import { useChatRequests, useChats } from '../../queries/chats.ts'
import { type Pages, useProfile } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { ChatAvatar } from './avatar.tsx'
import css from './chats.module.css'
import { eventText } from './event-line.tsx'
import { NewChat } from './new-chat.tsx'
import { Thread } from './thread.tsx'

/** The list of chats, beside the open chat or a `page` that belongs to it. */
export default function ChatsScreen({ id, page }: { id: string | undefined; page?: ReactNode }) {
  const text = useText()
  const { hasRoom, element: sidebar } = useSidebar()
  const host = useHost()
  const to = new URLSearchParams(useSearch()).get('to')
  const [composing, setComposing] = useState(false)
  const requests = useChatRequests()
  const accepted = useChats()
  if (!useProfile().data?.profile) return <SocialPage title={text('chat.title')}>{null}</SocialPage>
  const start = (
    <Button kind="primary" onClick={() => setComposing(true)}>
      {text('chat.new')}
    </Button>
  )
  const list = (
    <nav aria-label={text('chat.title')} data-scroller={!hasRoom || undefined}>
      <ListHeading as={hasRoom ? 'h2' : 'h1'} name={text(hasRoom ? 'chat.chats' : 'chat.title')}>
        <IconButton label={text('chat.new')} onClick={() => setComposing(true)}>
          <SquarePen size={16} aria-hidden />
        </IconButton>
      </ListHeading>
      {!!requests.items?.length && (
        <div className={css.requests}>
          <ListHeading name={text('chat.requests')} />
          <Rows pages={requests} current={id} large={!hasRoom} />
        </div>
      )}
      <Rows pages={accepted} current={id} large={!hasRoom} />
      {accepted.items?.length === 0 && !requests.items?.length && <p className={css.hint}>{text('chat.none')}</p>}
      {!!accepted.items?.length && !host.offers('notifications.get') && canPush() && Notification.permission === 'default' && (
        <p className={css.hint}>
          <Link href="/settings/notifications">{text('push.offer')}</Link>
        </p>
      )}
    </nav>
  )
  return (
    <div className={css.pane} data-full-height data-alone={!hasRoom || undefined}>
      {sidebar && createPortal(list, sidebar)}
      {page ? (
        page
      ) : id ? (
        <Thread key={id} id={id} />
      ) : to ? (
        <OpenDirect who={to} />
      ) : hasRoom ? (
        <>
          <h1 className="visually-hidden">{text('chat.title')}</h1>
          <Empty title={text('chat.empty')} icon={MessageCircle} actions={start}>
            {text('chat.encrypted')}
          </Empty>
        </>
      ) : (
        list
      )}
      {composing && <NewChat close={() => setComposing(false)} />}
    </div>
  )
}

function OpenDirect({ who }: { who: string }) {
  const [, navigate] = useLocation()
  const { run, error } = useWrite(chats['chats.open'], {
    done: ({ id }) => navigate(`/messages/${id}`, { replace: true }),
  })
  useEffect(() => void run({ who }), [run, who])
  return <Pending error={error} />
}

function Rows({
  pages: { items, error, more },
  current,
  large,
}: {
  pages: Pages<Chat>
  current: string | undefined
  large: boolean
}) {
  const text = useText()
  if (!items) return <Pending error={error} />
  return (
    <>
      {items.map((chat) => (
        <ChatRow key={chat.id} chat={chat} large={large} current={chat.id === current} />
      ))}
      {more && <Button onClick={more}>{text('social.more')}</Button>}
    </>
  )
}

function ChatRow({ chat, current, large }: { chat: Chat; current: boolean; large: boolean }) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(60_000)
  const { id, name, kind, last, unread, typing } = chat
  const content =
    last &&
    (last.deleted
      ? text('chat.erased')
      : last.text ||
        last.files[0]?.name ||
        (last.notShown ? text('delta.not-shown', { what: last.notShown }) : text('chat.shared')))
  const sender = last?.own ? text('chat.you') : kind === 'group' && last?.from.name
  return (
    <Row
      href={`/messages/${id}`}
      className={css.row}
      current={current}
      large={large}
      icon={<ChatAvatar chat={chat} />}
      name={
        <>
          {name} {kind === 'direct' && chat.members[0] && <PresenceDot id={chat.members[0].id} />}
        </>
      }
      aside={
        <>
          {chat.muted && <BellOff size={12} role="img" aria-label={text('circles.chat.muted')} />}
          {last && formatWhen(last.time, now, intl)} <Count unread={unread} />
        </>
      }
    >
      {typing.length > 0 ? (
        <RowLine>
          <i>{text('chat.typing')}</i>
        </RowLine>
      ) : last?.event ? (
        <RowLine>{eventText(last, last.event, text, now)}</RowLine>
      ) : (
        <RowLine
          label={
            sender && (
              <>
                <bdi>{sender}</bdi>:
              </>
            )
          }
        >
          {content}
        </RowLine>
      )}
    </Row>
  )
}
