import { type Ref, useEffect, useRef, useState } from 'react'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { isLongTitle } from '../../../../node-core/view/long-title.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { LimitNote } from '../../../components/forms/fields.tsx'
import { PlainForm } from '../../../components/forms/form.tsx'
import { limitOf } from '../../../components/forms/limits.ts'
import { ErrorNotice } from '../../../components/notice.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useEditConversation } from '../../../queries/library/conversations.ts'
import { useTitle } from '../../../queries/library/first-words.ts'
import css from './title.module.css'

/** The conversation title, editable inline. */
export function Title(props: {
  conversation: Conversation
  editing: boolean
  edit: (editing: boolean) => void
  ref?: Ref<HTMLHeadingElement>
}) {
  const { conversation, editing, edit, ref } = props
  const title = useTitle(conversation.id, conversation.title)
  return (
    <div className={css.title}>
      {editing ? (
        <TitleField conversation={conversation} close={() => edit(false)} />
      ) : (
        <h1 dir="auto" data-long={isLongTitle(title ?? '') || undefined} ref={ref} tabIndex={-1} onDoubleClick={() => edit(true)}>
          {title}
        </h1>
      )}
    </div>
  )
}

/** It stays open until the node has the title, so that a failure loses nothing. */
function TitleField({ conversation, close }: { conversation: Conversation; close(): void }) {
  const text = useText()
  const [title] = useState(conversation.title ?? '')
  const [value, setValue] = useState(title)
  const field = useRef<HTMLInputElement>(null)
  const isClosed = useRef(false)
  function leave(): void {
    if (field.current && !isClosed.current) close()
    isClosed.current = true
  }
  const change = useEditConversation({ answered: leave })
  useEffect(() => field.current?.select(), [])
  function save(): void {
    if (isClosed.current) return
    if (value.trim() === '' || value.trim() === title) leave()
    else void change.run({ conversation: conversation.id, title: value.trim() })
  }
  return (
    <>
      <h1 className="visually-hidden">{title || text('library.untitled')}</h1>
      <PlainForm
        className={css.form}
        onSubmit={save}
        onBlur={({ currentTarget, relatedTarget }) => currentTarget.contains(relatedTarget) || save()}
      >
        <input
          ref={field}
          className={css.field}
          dir="auto"
          autoComplete="off"
          aria-label={text('reader.title')}
          value={value}
          onChange={(event) => setValue(event.target.value)}
          onKeyDown={(event) => {
            if (event.key !== 'Escape') return
            event.stopPropagation()
            leave()
          }}
        />
        <LimitNote field={field} limit={limitOf(conversations['conversations.edit'], 'title')} />
        {conversation.edited.title && (
          <Button kind="quiet" onClick={() => change.run({ conversation: conversation.id, title: null })}>
            {text('reader.title.restore')}
          </Button>
        )}
      </PlainForm>
      <ErrorNotice error={change.error} />
    </>
  )
}
