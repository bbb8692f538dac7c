/** One chat: its header, messages and composer. */

import { useIsFetching } from '@tanstack/react-query'
import { ArrowLeft, ChevronDown, Info, Lock, Search } from 'lucide-react'
import { Fragment, lazy, Suspense, useEffect, useRef, useState, useSyncExternalStore } from 'react'
import { useIntl } from 'react-intl'
import { Link, useLocation } from 'wouter'
import { type Chat, type ChatMessage, chats } from '../../../node-core/contract/api/social/chats.ts'
import type { FeedItem } from '../../../node-core/contract/api/social/feed.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import type { Call } from '../../client.ts'
import { Button, IconButton } from '../../components/button.tsx'
import { shortHandle } from '../../components/format/short-handle.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { useMedia } from '../../components/hooks/use-media.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { CallButtons } from '../../components/realtime/call-buttons.tsx'
import { PresenceDot } from '../../components/realtime/presence-dot.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { TimerNote } from '../../components/social/delta-chat/notices.tsx'
import { LastHeard } from '../../components/social/people/last-heard.tsx'
import social from '../../components/social/social.module.css'
import { NetworkOff } from '../../components/social/social-page.tsx'
import { OwnTrouble } from '../../components/social/why-waiting.tsx'
import { useChat } from '../../queries/chats.ts'
import { useCards } from '../../queries/feed.ts'
import { keyOf, usePages } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { BlockDialog } from '../people/block-dialog.tsx'
import { ChatAvatar } from './avatar.tsx'
import { Bubble } from './bubble.tsx'
import css from './chats.module.css'
import { Composer } from './composer.tsx'
import { Details } from './details.tsx'
import { EventLine } from './event-line.tsx'
import type { Composing, MessageChange } from './message-actions.tsx'
import { PostBubble } from './shared-cards.tsx'
import { AwaitedKeys, Undelivered } from './undelivered.tsx'
import { useReveal } from './use-reveal.ts'

const ChatSearch = lazy(() => import('./chat-search.tsx'))

/** Messages from one person within this time are drawn as one run. */
const RUN_MS = 5 * 60_000
const MAX_POSTS = 50
const DAY_MS = 86_400_000
/** Beyond this many pixels from the end, a button leads back to it. */
const FAR_PIXELS = 400

function onVisibilityChange(changed: () => void): () => void {
  document.addEventListener('visibilitychange', changed)
  return () => document.removeEventListener('visibilitychange', changed)
}
type Line = ChatMessage | { id: string; time: number; post: FeedItem }
const dayOf = (line: Line | undefined) => line && new Date(line.time).toDateString()
const isSaid = (line: Line | undefined): line is ChatMessage => !!line && !('post' in line) && !line.event
const sameRun = (a: Line | undefined, b: Line | undefined): boolean =>
  isSaid(a) && isSaid(b) && a.from.id === b.from.id && b.time - a.time < RUN_MS && dayOf(a) === dayOf(b)

export function Thread({ id }: { id: string }) {
  const text = useText()
  const intl = useIntl()
  const isPhone = useMedia('(max-width: 44rem)')
  const mayWrite = useCapability('share')
  const { data: chat, error } = useChat(id)
  const pages = usePages(chats['chats.messages'], { chat: id })
  const { items, more, error: listError } = pages
  const peer = chat?.kind === 'direct' ? chat.members[0] : undefined
  const posts = useCards({ with: peer?.id, limit: MAX_POSTS }, peer !== undefined)
  const reveal = useReveal({ ...pages, items: chat && !posts.isLoading ? items : undefined })
  const now = useNow(60_000)
  const [composing, compose] = useState<Composing>()
  const [scrolledUp, setScrolledUp] = useState(false)
  const change = useWrite<unknown, MessageChange>((call, work) =>
    'emoji' in work ? call(chats['chats.react'], work) : call(chats['chats.delete-message'], work),
  )
  const [details, setDetails] = useState(false)
  const [isSearching, setSearching] = useState(false)
  const [words, setWords] = useState('')
  const scroller = useRef<HTMLDivElement>(null)
  const visible = useSyncExternalStore(onVisibilityChange, () => !document.hidden)
  const { run: markRead } = useWrite(chats['chats.read'], { background: true })
  // The count can arrive before the message that it counts.
  const isReloading = useIsFetching({ queryKey: keyOf(chats['chats.messages']) }) > 0
  const unread = visible && mayWrite && !isReloading && chat?.state === 'active' ? chat.unread : 0
  const until = items?.[0]?.time
  useEffect(() => {
    if (unread > 0 && until !== undefined) void markRead({ chat: id, until })
  }, [unread, until, id, markRead])
  if (!chat || !items) return <Pending error={error ?? listError} />

  const oldest = (more && items.at(-1)?.time) ?? 0
  const shared = (posts.data?.items ?? []).filter(({ published, expires = now }) => published >= oldest && expires >= now)
  const messages: Line[] = [...items.toReversed(), ...shared.map((post) => ({ id: post.id, time: post.published, post }))]
  messages.sort((a, b) => a.time - b.time)
  const lastSent = items.find(({ delivery, deleted }) => delivery && !deleted)
  const controls =
    mayWrite && chat.state !== 'request' ? { active: chat.state === 'active', compose, run: change.run } : undefined
  const toLatest = (): void => scroller.current?.scrollTo({ top: 0 })
  const dayName = (time: number): string => {
    const ago = [0, 1].find((days) => new Date(now - days * DAY_MS).toDateString() === new Date(time).toDateString())
    return ago === undefined
      ? intl.formatDate(time, { dateStyle: 'long' })
      : intl.formatRelativeTime(-ago, 'day', { numeric: 'auto' })
  }
  const typing = chat.members.filter((member) => chat.typing.some((one) => one === member.id)).map(({ name }) => name)
  const actions = [
    { name: text('posts.chat.search'), icon: Search, act: () => setSearching(true) },
    { name: text('chat.details'), icon: Info, act: () => setDetails(true) },
  ]
  const mayCall = peer && chat.state === 'active' && mayWrite
  // Five buttons would leave a phone no room for the name.
  const menu = mayCall && isPhone ? { label: text('chat.options'), actions } : undefined
  return (
    <>
      <header className={css.bar} data-own-bar data-own-foot>
        <Link href="/messages" className={css.back} aria-label={text('chat.back')}>
          <ArrowLeft size={20} aria-hidden />
        </Link>
        <ChatAvatar chat={chat} />
        <div className={css.names}>
          <h1>
            <bdi>{chat.name}</bdi> {peer && <PresenceDot id={peer.id} />}
          </h1>
          <span className={social.soft}>
            <bdi className={css.subtitle}>
              {peer ? shortHandle(peer.handle) : intl.formatList([text('chat.you'), ...chat.members.map(({ name }) => name)])}
            </bdi>
          </span>
          <div className={css.heard}>
            <LastHeard time={chat.lastHeard} />
          </div>
        </div>
        {mayCall && <CallButtons id={peer.id} menu={menu} />}
        {!menu &&
          actions.map(({ name, icon: Icon, act }) => (
            <IconButton key={name} label={name} onClick={act}>
              <Icon size={16} aria-hidden />
            </IconButton>
          ))}
      </header>
      <NetworkOff />
      <OwnTrouble />
      <AwaitedKeys chat={chat} />
      <div
        ref={scroller}
        className={css.scroller}
        role="log"
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it.
        tabIndex={0}
        aria-label={chat.name}
        onScroll={({ currentTarget }) => setScrolledUp(currentTarget.scrollTop < -FAR_PIXELS)}
      >
        <div className={css.messages}>
          {more ? (
            <Button onClick={more}>{text('chat.earlier')}</Button>
          ) : (
            <p className={css.note}>
              <Lock size={12} aria-hidden /> {peer?.deltaChat ? text('delta.chat', { name: peer.name }) : text('chat.encrypted')}
            </p>
          )}
          {peer?.deltaChat && <TimerNote person={peer} className={css.note} />}
          {messages.map((message, n) => (
            <Fragment key={message.id}>
              {dayOf(message) !== dayOf(messages[n - 1]) && <p className={css.day}>{dayName(message.time)}</p>}
              {'post' in message ? (
                <PostBubble post={message.post} />
              ) : message.event ? (
                <EventLine message={message} event={message.event} />
              ) : (
                <Bubble
                  controls={controls}
                  reveal={reveal}
                  message={message}
                  chat={chat}
                  first={!sameRun(messages[n - 1], message)}
                  last={!sameRun(message, messages[n + 1])}
                />
              )}
              {message === lastSent && message.delivery?.state !== 'delivered' && <Undelivered chat={chat} message={message} />}
            </Fragment>
          ))}
        </div>
      </div>
      {scrolledUp && (
        <IconButton label={text('chat.latest')} className={css.latest} onClick={toLatest}>
          <ChevronDown size={20} aria-hidden />
        </IconButton>
      )}
      <ErrorNotice error={change.error} />
      <p className={css.typing}>{typing.length > 0 && `${intl.formatList(typing)}: ${text('chat.typing')}`}</p>
      {chat.state === 'active' && mayWrite && (
        <Composer chat={id} members={chat.members} composing={composing} compose={compose} messages={items} sent={toLatest} />
      )}
      {chat.state === 'request' && <Request chat={chat} />}
      {(chat.state === 'left' || chat.state === 'removed') && <p className={css.footer}>{text('chat.ended')}</p>}
      <Suspense>
        {isSearching && (
          <ChatSearch chat={id} words={words} setWords={setWords} reveal={reveal} close={() => setSearching(false)} />
        )}
      </Suspense>
      {details && <Details chat={chat} close={() => setDetails(false)} />}
    </>
  )
}

function Request({ chat: { id: chat, owner, members } }: { chat: Chat }) {
  const text = useText()
  const [, navigate] = useLocation()
  const from = members.find(({ id }) => id === owner) ?? members[0]
  const [isBlocking, setBlocking] = useState(false)
  const decline = (call: Call) => call(chats['chats.delete'], { chat })
  const leave = (): void => navigate('/messages')
  return (
    <div className={css.footer}>
      <p>{text('chat.request', { name: from?.name ?? '' })}</p>
      <div className={social.row}>
        <ActionButton kind="primary" label={text('social.accept')} action={(call) => call(chats['chats.accept'], { chat })} />
        <ActionButton label={text('social.decline')} action={decline} done={leave} />
        {from && <Button onClick={() => setBlocking(true)}>{text('social.verb.block')}</Button>}
      </div>
      {isBlocking && from && <BlockDialog person={from} also={decline} done={leave} close={() => setBlocking(false)} />}
    </div>
  )
}
