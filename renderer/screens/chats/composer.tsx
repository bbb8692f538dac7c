import { Check, LibraryBig, Paperclip, SendHorizontal, X } from 'lucide-react'
import { useEffect, useLayoutEffect, useRef, useState } from 'react'
import { type ChatMessage, chatLimits, chats } from '../../../node-core/contract/api/social/chats.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useClock } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { LimitNote } from '../../components/forms/fields.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { MessageField } from '../../components/social/message-field.tsx'
import { useMessageDraft } from '../../queries/message-draft.ts'
import { useWrite } from '../../queries/write.ts'
import { Attachments, useAttachments } from './attachments.tsx'
import css from './chats.module.css'
import { type Composing, isEditable } from './message-actions.tsx'
import { SharePicker } from './share-picker.tsx'
import { Unsent, useSend } from './unsent.tsx'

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
  const drafting = useMessageDraft(`chat ${chat}`)
  const { draft, change } = drafting
  const { files = [], replyTo } = draft
  const attachments = useAttachments(files, (next) => change((current) => ({ files: next(current.files ?? []) })))
  const { attach } = attachments
  const sending = useSend(chat, drafting, sent)
  const { run: tellTyping } = useWrite(chats['chats.typing'], { background: true })
  const [sharing, setSharing] = useState(false)
  const picker = useRef<HTMLInputElement>(null)
  const field = useRef<HTMLTextAreaElement>(null)
  const typed = useRef(0)

  // An edit has its own text, so the draft of a new message survives it.
  const editing = composing?.mode === 'edit' ? composing.message : undefined
  const [revised, setRevised] = useState('')
  const value = editing ? revised : draft.text
  const edit = useWrite(chats['chats.edit'], { done: (_, { text }) => text === field.current?.value && compose(undefined) })
  useLayoutEffect(() => {
    if (!composing) return
    if (composing.mode === 'edit') setRevised(composing.message.text)
    else change({ replyTo: composing.message.id })
    // The closing menu first returns the focus to its button.
    const frame = requestAnimationFrame(() => field.current?.focus())
    return () => cancelAnimationFrame(frame)
  }, [composing, change])
  const target = editing ?? messages.find(({ id }) => id === replyTo)
  function cancel(): void {
    if (!editing) change({ replyTo: undefined })
    compose(undefined)
  }

  // The Up arrow waits until the last message sent is listed. Otherwise it would edit the one before.
  const [wantsEdit, setWantsEdit] = useState(false)
  const { answer, reset, isPending } = sending.write
  useEffect(() => {
    if (messages.some(({ id }) => id === answer?.id) && !sending.write.error) reset()
  }, [messages, answer, reset, sending.write.error])
  const awaitsListing = isPending || answer !== undefined
  const isInUse = Boolean(value || editing || replyTo)
  useEffect(() => {
    if (!wantsEdit || (awaitsListing && !isInUse)) return
    setWantsEdit(false)
    const message = messages.find(isEditable)
    if (message && !isInUse) compose({ mode: 'edit', message })
  }, [wantsEdit, awaitsListing, isInUse, messages, compose])

  function submit(): void {
    if (!field.current?.reportValidity()) return
    if (editing) {
      if (revised.trim()) void edit.run({ chat, message: editing.id, text: revised })
      return
    }
    if ((!draft.text.trim() && files.length === 0) || !attachments.isReady) return
    sending.send()
    compose(undefined)
    attachments.forgetError()
    field.current?.focus()
  }
  function type(written: string): void {
    if (editing) {
      setRevised(written)
      return
    }
    change({ text: written })
    if (!written || now() - typed.current < TYPING_INTERVAL_MS) return
    typed.current = now()
    void tellTyping({ chat })
  }

  return (
    <div className={css.composer}>
      <Unsent sending={sending} />
      {editing && <ErrorNotice error={edit.error} />}
      {(editing || replyTo) && (
        <div className={css.context}>
          <p className={css.names} role="status">
            <b>
              {editing || !target || target.deleted
                ? text(editing ? 'chat.editing' : target ? 'chat.replying.gone' : 'chat.replying.earlier')
                : text('chat.replying', { name: target.own ? text('chat.you') : target.from.name })}
            </b>
            {target && !target.deleted && <span dir="auto">{target.text || target.files[0]?.name || text('chat.shared')}</span>}
          </p>
          <IconButton label={text('app.cancel')} onClick={cancel}>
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
            aria-label={text('chat.write')}
            placeholder={text('chat.write')}
            value={value}
            change={type}
            send={submit}
            readers={members}
            onPaste={({ clipboardData }) => attach(clipboardData.files)}
            onKeyDown={(event) => {
              if (event.key === 'Escape' && (editing || replyTo)) cancel()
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
      <LimitNote field={field} limit={chatLimits.text} />
      {sharing && <SharePicker chat={chat} people={members.map(({ id }) => id)} close={() => setSharing(false)} />}
    </div>
  )
}
