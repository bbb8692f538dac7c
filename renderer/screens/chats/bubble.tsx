import { useMutation } from '@tanstack/react-query'
import { Clock, Download } from 'lucide-react'
import { useIntl } from 'react-intl'
import { type Chat, type ChatMessage, chats } from '../../../node-core/contract/api/chats.ts'
import { useClient } from '../../app/client-context.tsx'
import { type Text, useText } from '../../app/language.tsx'
import { formatBytes } from '../../components/bytes.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { downloadBlob } from '../../components/save-file.ts'
import { PostBody } from '../../components/social/post-body.tsx'
import social from '../../components/social/social.module.css'
import { useImage } from '../../components/social/use-image.ts'
import css from './chats.module.css'

const webAddress = /(https?:\/\/[^\s<>"]*[^\s<>".,;:!?)\]])/
const raster = /^image\/(png|jpeg|webp|gif)$/

export const eventText = (
  message: Pick<ChatMessage, 'from' | 'text'>,
  event: NonNullable<ChatMessage['event']>,
  text: Text,
): string => text(`chat.event.${event}`, { name: message.from.name, title: message.text })

/** `first` and `last` are the message's place in a run from one sender. */
export function Bubble({ message, chat, first, last }: { message: ChatMessage; chat: Chat; first: boolean; last: boolean }) {
  const text = useText()
  const intl = useIntl()
  const { own, from, time, shared, event, waiting } = message
  if (event) return <p className={css.note}>{eventText(message, event, text)}</p>
  const named = first && !own && chat.kind === 'group'
  return (
    <div className={css.bubble} data-own={own || undefined} data-first={first || undefined}>
      <b className={named ? css.sender : 'visually-hidden'} title={`@${from.handle}`}>
        <bdi>{own ? text('chat.you') : from.name}</bdi>
      </b>
      {shared && (
        <div className={css.shared}>
          <PostBody content={{ ...shared, attachments: [] }} loadFile={async () => new Blob()} />
        </div>
      )}
      {[...message.files.keys()].map((index) => (
        <Attachment key={index} message={message} index={index} locked={chat.state === 'request'} />
      ))}
      {message.text && (
        <p className={css.text} dir="auto">
          {[...message.text.split(webAddress).entries()].map(([n, part]) =>
            n % 2 === 1 && chat.state !== 'request' ? (
              <a key={n} href={part} target="_blank" rel="noopener noreferrer">
                {part}
              </a>
            ) : (
              part
            ),
          )}
        </p>
      )}
      {(last || waiting > 0) && (
        <span className={css.stamp}>
          {waiting > 0 && (
            <>
              <Clock size={12} aria-hidden />{' '}
              {text(chat.kind === 'group' ? 'chat.waiting.group' : 'chat.waiting', { count: waiting })}
            </>
          )}
          <time dateTime={new Date(time).toISOString()}>{intl.formatTime(time, { timeStyle: 'short' })}</time>
        </span>
      )}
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
  const save = useMutation({
    mutationFn: async () => downloadBlob(new Blob([await load()], { type: 'application/octet-stream' }), name),
  })
  return (
    <>
      {image && <img className={social.picture} src={image} alt={name} />}
      <button
        type="button"
        className={css.file}
        title={text('social.download', { name })}
        disabled={locked}
        aria-busy={save.isPending}
        onClick={() => save.mutate()}
      >
        <Download size={16} aria-hidden />
        <bdi>{name}</bdi>
        <small>{formatBytes(size, intl)}</small>
      </button>
      {save.error && <ErrorNotice error={save.error} />}
    </>
  )
}
