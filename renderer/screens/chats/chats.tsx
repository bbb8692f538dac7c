import { SquarePen } from 'lucide-react'
import { useEffect, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link, useLocation, useSearch } from 'wouter'
import { type Chat, chats } from '../../../node-core/contract/api/social/chats.ts'
import { useNow } from '../../app/clock.tsx'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { PresenceDot } from '../../components/realtime/presence-dot.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { SocialPage } from '../../components/social/social-page.tsx'
import { canPush } from '../../offline/push.ts'
import { useWrite } from '../../queries/api.ts'
import { type Pages, usePages, useProfile } from '../../queries/social.ts'
import { ChatAvatar } from './avatar.tsx'
import css from './chats.module.css'
import { eventText } from './event-line.tsx'
import { NewChat } from './new-chat.tsx'
import { Thread } from './thread.tsx'

export default function ChatsScreen({ id }: { id: string | undefined }) {
  const text = useText()
  const host = useHost()
  const to = new URLSearchParams(useSearch()).get('to')
  const [composing, setComposing] = useState(false)
  const requests = usePages(chats['chats.list'], { requests: true })
  const accepted = usePages(chats['chats.list'], {})
  if (!useProfile().data?.profile) return <SocialPage title={text('chat.title')}>{null}</SocialPage>
  const start = (
    <Button kind="primary" onClick={() => setComposing(true)}>
      {text('chat.new')}
    </Button>
  )
  return (
    <div className={css.screen} data-full-height data-open={id || to ? '' : undefined}>
      <div className={css.list}>
        <header className={css.bar}>
          <h1>{text('chat.title')}</h1>
          <Button kind="quiet" onClick={() => setComposing(true)}>
            <SquarePen size={16} aria-hidden />
            {text('chat.new')}
          </Button>
        </header>
        <nav aria-label={text('chat.title')}>
          {!!requests.items?.length && (
            <>
              <h2 className={css.section}>{text('chat.requests')}</h2>
              <Rows pages={requests} current={id} />
              {!!accepted.items?.length && <h2 className={css.section}>{text('chat.chats')}</h2>}
            </>
          )}
          <Rows pages={accepted} current={id} />
          {accepted.items?.length === 0 && !requests.items?.length && <p className={css.hint}>{text('chat.none')}</p>}
        </nav>
        {!!accepted.items?.length && !host.offers('notifications.get') && canPush() && Notification.permission === 'default' && (
          <p className={css.offer}>
            <Link href="/settings/notifications">{text('push.offer')}</Link>
          </p>
        )}
      </div>
      <div className={css.pane}>
        {id ? (
          <Thread key={id} id={id} />
        ) : to ? (
          <OpenDirect who={to} />
        ) : (
          <Empty title={text('chat.empty')} actions={start}>
            {text('chat.encrypted')}
          </Empty>
        )}
      </div>
      {composing && <NewChat close={() => setComposing(false)} />}
    </div>
  )
}

function OpenDirect({ who }: { who: string }) {
  const [, navigate] = useLocation()
  const { mutate, error } = useWrite(chats['chats.open'], {
    onSuccess: ({ id }) => navigate(`/messages/${id}`, { replace: true }),
  })
  useEffect(() => mutate({ who }), [mutate, who])
  return <Pending error={error} />
}

function Rows({ pages: { items, error, more }, current }: { pages: Pages<Chat>; current: string | undefined }) {
  const text = useText()
  if (!items) return <Pending error={error} />
  return (
    <>
      {items.map((chat) => (
        <Row key={chat.id} chat={chat} current={chat.id === current} />
      ))}
      {more && <Button onClick={more}>{text('social.more')}</Button>}
    </>
  )
}

function Row({ chat, current }: { chat: Chat; current: boolean }) {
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
    <Link href={`/messages/${id}`} className={css.row} aria-current={current ? 'page' : undefined}>
      <ChatAvatar chat={chat} />
      <b>
        <bdi>{name}</bdi> {kind === 'direct' && chat.members[0] && <PresenceDot id={chat.members[0].id} />}
      </b>
      <span className={css.when}>{last && formatWhen(last.time, now, intl)}</span>
      <span className={css.last}>
        {typing.length > 0 ? (
          <i>{text('chat.typing')}</i>
        ) : last?.event ? (
          eventText(last, last.event, text)
        ) : (
          <>
            {sender && <bdi>{sender}: </bdi>}
            <bdi>{content}</bdi>
          </>
        )}
      </span>
      {unread > 0 && (
        <span className={css.count}>
          {unread > 99 ? '99+' : unread}
          <span className="visually-hidden"> {text('chat.unread')}</span>
        </span>
      )}
    </Link>
  )
}
