import { useMutation, useQueryClient } from '@tanstack/react-query'
import { Check, LibraryBig, Paperclip, SendHorizontal, X } from 'lucide-react'
import { useEffect, useLayoutEffect, useRef, useState } from 'react'
import { type ChatMessage, chatLimits, chats } from '../../../node-core/contract/api/social/chats.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useClient } from '../../app/client-context.tsx'
import { useClock } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { MessageField } from '../../components/social/message-field.tsx'
import { showSentMessage } from '../../queries/chats.ts'
import { useSavedDraft } from '../../queries/drafts.ts'
import { useAction } from '../../queries/social.ts'
import { type Attachment, Attachments, toSend, useAttachments } from './attachments.tsx'
import css from './chats.module.css'
import { type Composing, isEditable } from './message-actions.tsx'
import { SharePicker } from './share-picker.tsx'

const TYPING_INTERVAL_MS = 3000

interface ComposerProps {
  chat: string
  members: readonly Person[]
  composing: Composing | undefined
  compose(composing: Composing | undefined): void
  /** Newest first. The Up arrow edits the first that is editable. */
  messages: readonly ChatMessage[]
  sent(): void
}

export function Composer({ chat, members, composing, compose, messages, sent }: ComposerProps) {
  const text = useText()
  const now = useClock()
  const { call } = useClient()
  const queries = useQueryClient()
  const place = `chat ${chat}`
  const [draft = '', setDraft] = useSavedDraft(place)
  const attachments = useAttachments()
  const { files, attach } = attachments
  const [sharing, setSharing] = useState(false)
  const picker = useRef<HTMLInputElement>(null)
  const field = useRef<HTMLTextAreaElement>(null)
  const typed = useRef(0)

  // An edit has its own text, so the draft of a new message survives it.
  const editing = composing?.mode === 'edit' ? composing.message : undefined
  const [revised, setRevised] = useState('')
  const value = editing ? revised : draft
  const edit = useAction()
  useLayoutEffect(() => {
    if (!composing) return
    setRevised(composing.message.text)
    // The closing menu first returns the focus to its button.
    const frame = requestAnimationFrame(() => field.current?.focus())
    return () => cancelAnimationFrame(frame)
  }, [composing])

  const send = useMutation({
    // One scope sends quickly typed messages in their order.
    scope: { id: place },
    mutationFn(message: { text: string; files: Attachment[]; composing: Composing | undefined }) {
      return call(chats['chats.send'], {
        chat,
        text: message.text,
        files: toSend(message.files),
        replyTo: message.composing?.message.id,
      })
    },
    onSuccess(message) {
      showSentMessage(queries, message)
      sent()
    },
    onError(_, message) {
      setDraft((since) => [message.text, since].filter(Boolean).join('\n'))
      attachments.restore(message.files)
      if (!composing) compose(message.composing)
    },
  })

  // The Up arrow waits until the last message sent is listed. Otherwise it would edit the one before.
  const [wantsEdit, setWantsEdit] = useState(false)
  useEffect(() => {
    if (messages.some(({ id }) => id === send.data?.id)) send.reset()
  }, [messages, send.data, send.reset])
  const awaitsListing = send.isPending || send.isSuccess
  const isInUse = !!value || !!composing
  useEffect(() => {
    if (!wantsEdit || (awaitsListing && !isInUse)) return
    setWantsEdit(false)
    const message = messages.find(isEditable)
    if (message && !isInUse) compose({ mode: 'edit', message })
  }, [wantsEdit, awaitsListing, isInUse, messages, compose])

  function submit(): void {
    if (editing) {
      const input = { chat, message: editing.id, text: revised }
      if (revised.trim()) edit.mutate((call) => call(chats['chats.edit'], input), { onSuccess: () => compose(undefined) })
      return
    }
    if ((!draft.trim() && files.length === 0) || !attachments.isReady) return
    send.mutate({ text: draft.trim(), files, composing })
    compose(undefined)
    setDraft('')
    attachments.clear()
    field.current?.focus()
  }
  function type(written: string): void {
    if (editing) {
      setRevised(written)
      return
    }
    setDraft(written)
    if (!written || now() - typed.current < TYPING_INTERVAL_MS) return
    typed.current = now()
    void Promise.allSettled([call(chats['chats.typing'], { chat })])
  }

  return (
    <div className={css.composer}>
      {send.error && <ErrorNotice error={send.error} />}
      {editing && edit.error && <ErrorNotice error={edit.error} />}
      {composing && (
        <div className={css.context}>
          <p className={css.names} role="status">
            <b>
              {editing
                ? text('chat.editing')
                : text('chat.replying', { name: composing.message.own ? text('chat.you') : composing.message.from.name })}
            </b>
            <span dir="auto">{composing.message.text || composing.message.files[0]?.name || text('chat.shared')}</span>
          </p>
          <IconButton label={text('app.cancel')} onClick={() => compose(undefined)}>
            <X size={16} aria-hidden />
          </IconButton>
        </div>
      )}
      <Attachments attachments={attachments} />
      <div className={css.entry}>
        <input
          ref={picker}
          type="file"
          multiple
          hidden
          onChange={({ target }) => {
            attach(target.files ?? [])
            target.value = ''
          }}
        />
        <div className={css.field}>
          <MessageField
            ref={field}
            rows={1}
            dir={value ? 'auto' : undefined}
            maxLength={chatLimits.text}
            aria-label={text('chat.write')}
            placeholder={text('chat.write')}
            value={value}
            change={type}
            send={submit}
            readers={members}
            onPaste={({ clipboardData }) => attach(clipboardData.files)}
            onKeyDown={(event) => {
              if (event.key === 'Escape' && composing) compose(undefined)
              else if (event.key === 'ArrowUp' && !isInUse) setWantsEdit(true)
              else return
              event.preventDefault()
            }}
          />
          <IconButton label={text('chat.attach')} disabled={!!editing} onClick={() => picker.current?.click()}>
            <Paperclip size={20} aria-hidden />
          </IconButton>
          <IconButton label={text('chat.share')} disabled={!!editing} onClick={() => setSharing(true)}>
            <LibraryBig size={20} aria-hidden />
          </IconButton>
        </div>
        <IconButton
          label={text(editing ? 'chat.edit.save' : 'chat.send')}
          className={css.send}
          data-ready={value.trim() !== '' || files.length > 0 || undefined}
          disabled={!editing && !attachments.isReady}
          onClick={submit}
        >
          {editing ? <Check size={20} aria-hidden /> : <SendHorizontal size={20} aria-hidden />}
        </IconButton>
      </div>
      {sharing && <SharePicker chat={chat} close={() => setSharing(false)} />}
    </div>
  )
}
