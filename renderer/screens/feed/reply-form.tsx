import { type Ref, useEffect, useImperativeHandle, useRef, useState } from 'react'
import { type FeedItem, feed, MAX_REPLY_LENGTH, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { MessageField } from '../../components/social/message-field.tsx'
import css from '../../components/social/social.module.css'
import { useContacts } from '../../queries/contacts.ts'
import { useSavedDraft } from '../../queries/drafts.ts'
import { useAction, useRead } from '../../queries/social.ts'
import discussion from './discussion.module.css'
import { type Quote, QuoteButton, QuoteField } from './quote-field.tsx'

interface Props {
  post: FeedItem
  /** The reply to answer, instead of the post. */
  parent?: Reply
  focused: boolean
  mayQuote?: boolean
  sent(reply: Reply): void
  /** Gets a function that starts a reply, to a passage if one is given. */
  ref?: Ref<(quote?: Quote) => void>
}

export function ReplyForm({ post, parent, focused, mayQuote, sent, ref }: Props) {
  const { id } = parent ?? post
  const [quote, setQuote] = useState<Quote>()
  const text = useText()
  const [draft = '', setDraft] = useSavedDraft(`reply ${id}`)
  const isPublic = post.audience === 'public' && (parent?.public ?? true)
  const enabled = draft.includes('@')
  const readers = useRead(feed['feed.readers'], { id: post.id }, { enabled }).data?.items ?? []
  const contacts = useContacts(enabled && isPublic).filter(
    ({ handle, deltaChat }) => isPublic && !deltaChat && handle.includes('@'),
  )
  const { mutate, error, isPending } = useAction()
  const field = useRef<HTMLTextAreaElement>(null)
  useEffect(() => {
    if (focused) field.current?.focus()
  }, [focused])
  function start(chosen = quote): void {
    setQuote(chosen)
    getSelection()?.removeAllRanges()
    if (chosen?.quote !== '') field.current?.focus({ preventScroll: true })
  }
  useImperativeHandle(ref, () => start)
  return (
    <form
      className={css.composer}
      onSubmit={handleSubmit(() => {
        if (!draft.trim()) return
        mutate(async (call) => {
          const reply = await call(feed['feed.reply'], { id, text: draft, ...(quote?.quote.trim() && quote) })
          setDraft('')
          setQuote(undefined)
          sent(reply)
        })
      })}
    >
      {quote && <QuoteField value={quote} change={setQuote} />}
      <div className={`${css.inline} ${discussion.writing}`}>
        <MessageField
          ref={field}
          className={`${fields.field} ${css.area}`}
          aria-label={text('social.reply')}
          placeholder={text('social.reply')}
          dir="auto"
          required
          maxLength={MAX_REPLY_LENGTH}
          value={draft}
          change={setDraft}
          send={() => draft.trim() && field.current?.form?.requestSubmit()}
          readers={[...new Map([...readers, ...contacts].map((person) => [person.id, person])).values()]}
          isPublic={isPublic}
        />
        {mayQuote && <QuoteButton choose={start} />}
        <Button kind="primary" type="submit" aria-busy={isPending}>
          {text('social.send')}
        </Button>
      </div>
      {error && <ErrorNotice error={error} />}
    </form>
  )
}
