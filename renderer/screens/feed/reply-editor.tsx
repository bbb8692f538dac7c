import { useEffect, useRef, useState } from 'react'
import { feed, MAX_REPLY_LENGTH, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { useDraft } from '../../app/drafts-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { LimitNote } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { MessageField } from '../../components/social/message-field.tsx'
import css from '../../components/social/social.module.css'
import { useWrite } from '../../queries/write.ts'
import discussion from './discussion.module.css'

interface Editing {
  /** Undefined unless the reply is being edited. */
  draft: string | undefined
  change(draft: string | undefined): void
}

/** The text is a draft, because the thread is rendered again when it moves between the page and the pane. */
export function useReplyEditing(id: string): Editing {
  const [draft, setDraft] = useDraft(`reply edit ${id}`)
  const [isOpen, setOpen] = useState(false)
  return {
    draft: isOpen || draft ? draft : undefined,
    change(next) {
      setOpen(next !== undefined)
      setDraft(next ?? '')
    },
  }
}

interface Props {
  reply: Reply
  draft: string
  change(draft: string): void
  close(): void
}

export function ReplyEditor({ reply, draft, change, close }: Props) {
  const text = useText()
  const field = useRef<HTMLTextAreaElement>(null)
  const { run, error, isPending } = useWrite(feed['feed.edit-reply'], { done: close })
  useEffect(() => {
    field.current?.focus()
    field.current?.setSelectionRange(field.current.value.length, field.current.value.length)
  }, [])
  return (
    <PlainForm className={css.composer} busy={isPending} onSubmit={() => run({ id: reply.id, text: draft })}>
      <MessageField
        ref={field}
        className={`${fields.field} ${css.area}`}
        aria-label={text('posts.reply.edit')}
        dir="auto"
        required
        readOnly={isPending}
        value={draft}
        change={change}
        send={() => field.current?.form?.requestSubmit()}
        // An edit notifies nobody, so no mention is offered.
        readers={[]}
        onKeyDown={(event) => {
          if (event.key !== 'Escape') return
          event.preventDefault()
          close()
        }}
      />
      <LimitNote field={field} limit={MAX_REPLY_LENGTH} />
      {reply.outcome && <p className={css.soft}>{text('posts.outcome.editing')}</p>}
      <ErrorNotice error={error} />
      <div className={discussion.buttons}>
        {/* This button appears where Edit was, so it gets the second click of a double click. */}
        <Button onClick={({ detail }) => (detail > 1 ? field.current?.focus() : close())}>{text('app.cancel')}</Button>
        <Button kind="primary" type="submit" aria-busy={isPending}>
          {text('chat.edit.save')}
        </Button>
      </div>
    </PlainForm>
  )
}
