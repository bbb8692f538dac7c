import { Download } from 'lucide-react'
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { type Chat, type ChatMessage, chats } from '../../../node-core/contract/api/social/chats.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { formatBytes } from '../../components/format/bytes.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { downloadBlob } from '../../components/save-file.ts'
import { Avatar } from '../../components/social/people/person.tsx'
import { NotTold } from '../../components/social/sharing/share-state.tsx'
import { useImage } from '../../components/social/use-image.ts'
import { useAccount } from '../../queries/account.ts'
import { useWrite } from '../../queries/write.ts'
import css from './bubble.module.css'
import { LinkedText } from './linked-text.tsx'
import { MessageActions, type MessageControls, toggleReaction } from './message-actions.tsx'
import { SharedCard } from './shared-cards.tsx'
import { Ticks } from './ticks.tsx'

const onlyEmoji = /^\p{RGI_Emoji}{1,3}$/v
const raster = /^image\/(png|jpeg|webp|gif)$/

interface BubbleProps {
  message: ChatMessage
  chat: Chat
  /** The message's place in a run from one sender. */
  first: boolean
  last: boolean
  /** Undefined if the message cannot be changed here. */
  controls: MessageControls | undefined
  reveal(message: string): void
}

export function Bubble({ message, chat, first, last, controls, reveal }: BubbleProps) {
  const text = useText()
  const intl = useIntl()
  const self = useAccount().data?.did
  const [menuOpen, setMenuOpen] = useState(false)
  const { id, own, from, written, shared, pendingChange, reply, edited, deleted } = message
  const time = written ?? message.time
  const isSameDay = new Date(time).toDateString() === new Date(message.time).toDateString()
  const delivery = deleted ? null : (pendingChange ?? message.delivery)
  const inGroup = !own && chat.kind === 'group'
  const stamp = (last || edited || (delivery && delivery.state !== 'delivered')) && (
    <span className={css.stamp}>
      {edited && <span>{text('chat.edited')}</span>}
      <time dir="auto" dateTime={new Date(time).toISOString()}>
        {intl.formatDate(time, { timeStyle: 'short', ...(!isSameDay && { dateStyle: 'medium' }) })}
      </time>
      {delivery && <Ticks delivery={delivery} />}
    </span>
  )
  return (
    <div className={css.message} data-own={own || undefined} data-first={first || undefined} data-last={last || undefined}>
      {inGroup && <span className={css.face}>{last && <Avatar person={from} size="small" />}</span>}
      <div className={css.column}>
        {/* biome-ignore lint/a11y/noStaticElementInteractions: a long press is a shortcut to the menu button. */}
        <div
          id={`message-${id}`}
          className={css.bubble}
          data-deleted={deleted}
          tabIndex={-1}
          onContextMenu={(event) => {
            if (!controls || !matchMedia('(hover: none)').matches) return
            event.preventDefault()
            setMenuOpen(true)
          }}
        >
          <b className={inGroup && first ? css.sender : 'visually-hidden'} title={`@${from.handle}`}>
            <bdi>{own ? text('chat.you') : from.name}</bdi>
          </b>
          {reply && (
            <button type="button" className={css.quote} disabled={!reply.from} onClick={() => reveal(reply.id)}>
              {reply.from && <b dir="auto">{reply.from.id === self ? text('chat.you') : reply.from.name}</b>}
              <span dir="auto">{reply.from ? reply.text : text('chat.reply.gone')}</span>
            </button>
          )}
          {shared && <SharedCard chat={chat.id} id={id} content={shared} />}
          {[...message.files.keys()].map((index) => (
            <Attachment key={index} message={message} index={index} locked={chat.state === 'request'} />
          ))}
          {message.notShown && <i>{text('delta.not-shown', { what: message.notShown })}</i>}
          {deleted && <i>{text(own ? 'chat.erased.own' : 'chat.erased')}</i>}
          {message.text ? (
            <div className={css.text} dir="auto">
              <p data-emoji={onlyEmoji.test(message.text) || undefined}>
                {chat.state === 'request' ? message.text : <LinkedText text={message.text} members={chat.members} />}
              </p>
              {stamp}
            </div>
          ) : (
            stamp
          )}
        </div>
        {deleted && pendingChange && (
          <NotTold
            total={pendingChange.total - pendingChange.delivered}
            people={pendingChange.outstanding.map(({ person }) => person)}
          />
        )}
        <Reactions message={message} controls={controls} />
      </div>
      {controls && <MessageActions message={message} controls={controls} open={menuOpen} setOpen={setMenuOpen} />}
    </div>
  )
}

function Reactions({ message, controls }: Pick<BubbleProps, 'message' | 'controls'>) {
  const text = useText()
  const intl = useIntl()
  if (!message.reactions) return null
  return (
    <div className={css.reactions}>
      {[...Map.groupBy(message.reactions, ({ emoji }) => emoji)].map(([emoji, all]) => {
        const label = `${emoji} ${intl.formatList(all.map(({ own, from }) => (own ? text('chat.you') : from.name)))}`
        return (
          <button
            key={emoji}
            type="button"
            title={label}
            aria-label={label}
            aria-pressed={all.some(({ own }) => own)}
            disabled={!controls?.active}
            onClick={() => controls?.run(toggleReaction(message, emoji))}
          >
            {emoji}
            {all.length > 1 && <small>{intl.formatNumber(all.length)}</small>}
          </button>
        )
      })}
    </div>
  )
}

function Attachment({
  message: { id: message, chat, files },
  index,
  locked,
}: {
  message: ChatMessage
  index: number
  locked: boolean
}) {
  const text = useText()
  const intl = useIntl()
  const { download } = useClient()
  const { name = '', mime = '', size = 0, stored } = files[index] ?? {}
  const load = async (): Promise<Blob> => (await download(chats['chats.file'], { chat, message, index })).blob()
  const image = useImage([message, index], stored && raster.test(mime) ? load : undefined)
  const save = useWrite(async () => downloadBlob(new Blob([await load()], { type: 'application/octet-stream' }), name), {
    reload: false,
  })
  return (
    <>
      {image && <img className={css.picture} src={image} alt={name} />}
      <button
        type="button"
        className={css.file}
        title={text('social.download', { name })}
        disabled={locked}
        aria-busy={save.isPending}
        onClick={() => save.run()}
      >
        <Download size={16} aria-hidden />
        <bdi>{name}</bdi>
        <small>{formatBytes(size, intl)}</small>
      </button>
      <ErrorNotice error={save.error} />
    </>
  )
}
