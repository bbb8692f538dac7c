import { useMutation, useQueryClient } from '@tanstack/react-query'
import { LibraryBig, Paperclip, SendHorizontal, X } from 'lucide-react'
import { useRef, useState } from 'react'
import { chatLimits, chats } from '../../../node-core/contract/api/chats.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { useClient } from '../../app/client-context.tsx'
import { useClock } from '../../app/clock.tsx'
import { useDraft, useDrafts } from '../../app/drafts-context.tsx'
import { useText } from '../../app/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import social from '../../components/social/social.module.css'
import css from './chats.module.css'
import { SharePicker } from './share-picker.tsx'

const TYPING_INTERVAL_MS = 3000

export function Composer({ chat, sent }: { chat: string; sent: () => void }) {
  const text = useText()
  const now = useClock()
  const { call, upload } = useClient()
  const queries = useQueryClient()
  const drafts = useDrafts()
  const place = `chat ${chat}`
  const [draft, setDraft] = useDraft(place)
  const [files, setFiles] = useState<File[]>([])
  const [sharing, setSharing] = useState(false)
  const picker = useRef<HTMLInputElement>(null)
  const field = useRef<HTMLTextAreaElement>(null)
  const typed = useRef(0)
  const attach = (added: Iterable<File>): void => setFiles([...files, ...added].slice(0, chatLimits.files))

  const send = useMutation({
    // One scope sends quickly typed messages in their order.
    scope: { id: place },
    async mutationFn(message: { text: string; files: File[] }) {
      const uploaded = []
      for (const file of message.files) {
        if (file.size > chatLimits.fileBytes) throw new VivimError('too-large', 'An attachment can be at most 32 MiB.')
        const { blob, mime } = await upload(chats['chats.upload'], {}, file, {
          signal: new AbortController().signal,
          onSent() {},
        })
        uploaded.push({ blob, name: file.name.slice(-200), mime: mime.startsWith('image/') ? mime : file.type || mime })
      }
      await call(chats['chats.send'], { chat, text: message.text, files: uploaded })
    },
    onSuccess() {
      sent()
      void queries.invalidateQueries({ queryKey: ['social'] })
    },
    onError(_, message) {
      setDraft([message.text, drafts.text(place)].filter(Boolean).join('\n'))
      setFiles((current) => [...message.files, ...current])
    },
  })
  function submit(): void {
    if (!draft.trim() && files.length === 0) return
    send.mutate({ text: draft.trim(), files })
    setDraft('')
    setFiles([])
    field.current?.focus()
  }
  function type(value: string): void {
    setDraft(value)
    if (!value || now() - typed.current < TYPING_INTERVAL_MS) return
    typed.current = now()
    void Promise.allSettled([call(chats['chats.typing'], { chat })])
  }

  return (
    <div className={css.composer}>
      {send.error && <ErrorNotice error={send.error} />}
      {send.isPending && send.variables.files.length > 0 && (
        <p className={social.soft} role="status">
          {text('chat.uploading')}
        </p>
      )}
      {files.length > 0 && (
        <div className={social.row}>
          {[...files.entries()].map(([index, { name }]) => (
            <span key={index} className={social.badge}>
              <bdi>{name}</bdi>
              <IconButton label={text('chat.detach', { name })} onClick={() => setFiles(files.toSpliced(index, 1))}>
                <X size={16} aria-hidden />
              </IconButton>
            </span>
          ))}
        </div>
      )}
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
        <IconButton label={text('chat.attach')} onClick={() => picker.current?.click()}>
          <Paperclip size={20} aria-hidden />
        </IconButton>
        <IconButton label={text('chat.share')} onClick={() => setSharing(true)}>
          <LibraryBig size={20} aria-hidden />
        </IconButton>
        <textarea
          ref={field}
          rows={1}
          dir={draft ? 'auto' : undefined}
          autoComplete="off"
          maxLength={chatLimits.text}
          aria-label={text('chat.write')}
          placeholder={text('chat.write')}
          value={draft}
          onChange={({ target }) => type(target.value)}
          onPaste={({ clipboardData }) => attach(clipboardData.files)}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || event.shiftKey || event.nativeEvent.isComposing) return
            event.preventDefault()
            submit()
          }}
        />
        <IconButton label={text('chat.send')} className={css.send} onClick={submit}>
          <SendHorizontal size={20} aria-hidden />
        </IconButton>
      </div>
      {sharing && <SharePicker chat={chat} close={() => setSharing(false)} />}
    </div>
  )
}
