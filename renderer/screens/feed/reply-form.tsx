import { type Ref, use, useEffect, useImperativeHandle, useRef } from 'react'
import { type FeedItem, feed, MAX_REPLY_LENGTH, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { webLinks } from '../../../node-core/contract/api/social/web-links.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { guestLimits } from '../../../node-core/contract/social/links/guest-reply.ts'
import type { PostUnit } from '../../../node-core/contract/social/post.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { LimitNote } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { MessageField } from '../../components/social/message-field.tsx'
import css from '../../components/social/social.module.css'
import { useContacts } from '../../queries/contacts.ts'
import { useRead } from '../../queries/social.ts'
import { ThreadPagingContext } from '../../queries/thread.ts'
import { useWrite } from '../../queries/write.ts'
import discussion from './discussion.module.css'
import { type Quote, QuoteButton, QuoteField } from './quote-field.tsx'
import { useReplyDraft } from './use-reply-draft.ts'

interface Props {
  post: FeedItem
  /** The reply to answer, instead of the post. */
  parent?: Reply
  /** The post's conversation, in which passages are found. */
  units?: readonly PostUnit[]
  focused: boolean
  mayQuote?: boolean
  sent(reply: Reply): void
  /** Gets a function that starts a reply, to a passage if one is given. */
  ref?: Ref<(quote?: Quote) => void>
}

/**
 * Whether a reply to the user's own post is meant for the guests of its link. If it has other readers too, guests stay `apart`,
 * because they must not get what was written for friends.
 */
export function useGuests({ id, own, audience }: FeedItem, isToPost: boolean): 'none' | 'only' | 'apart' | 'unknown' {
  const enabled = own && isToPost
  const thread = useRead(webLinks['web-links.replies'], { share: id }, { enabled }).data
  const hasLink = enabled && (audience === 'link' || Boolean(thread?.items.length))
  const policy = useRead(shares['shares.get'], { share: id }, { enabled: hasLink }).data?.policy
  if (!hasLink) return 'none'
  if (!policy || !thread) return audience === 'link' ? 'unknown' : 'apart'
  const hasOthers = policy.public || policy.circles.length + policy.people.length > 0
  return thread.mayAnswer && !hasOthers ? 'only' : 'apart'
}

export function ReplyForm({ post, parent, units = [], focused, mayQuote, sent, ref }: Props) {
  const { id } = parent ?? post
  const text = useText()
  const { draft, change, quote, isPassageGone, setQuote, finish } = useReplyDraft(id, units)
  const guests = useGuests(post, !parent)
  const label = text(guests === 'only' ? 'links.answer' : 'social.reply')
  const isPublic = post.audience === 'public' && (parent?.public ?? true)
  const enabled = draft.text.includes('@')
  const readers = useRead(feed['feed.readers'], { id: post.id }, { enabled }).data?.items ?? []
  const contacts = useContacts(enabled && isPublic).filter(
    ({ handle, deltaChat }) => isPublic && !deltaChat && handle.includes('@'),
  )
  const paging = use(ThreadPagingContext)
  const input = { text: draft.text, quote, passage: draft.passage }
  const { run, error, isPending } = useWrite(
    async (call, { text: words, quote }: typeof input) => {
      const key = draft.key || undefined
      const passage = quote?.quote.trim() ? quote : undefined
      if (guests !== 'only') return await call(feed['feed.reply'], { id, key, text: words, ...passage })
      await call(webLinks['web-links.answer'], { share: id, key, text: passage ? `“${passage.quote}”\n${words}` : words })
      return undefined
    },
    {
      answered(reply, given) {
        if (reply) paging?.include(reply.id)
        return finish(given)
      },
      done: (reply) => reply && sent(reply),
      // The key's reply was deleted, so the next press makes a new one.
      failed: (cause) => isVivimError(cause, 'already-there') && change({}),
    },
  )
  const field = useRef<HTMLTextAreaElement>(null)
  useEffect(() => {
    if (focused) field.current?.focus()
  }, [focused])
  function start(chosen = quote): void {
    if (chosen !== quote) setQuote(chosen)
    getSelection()?.removeAllRanges()
    if (chosen?.quote !== '') field.current?.focus({ preventScroll: true })
  }
  useImperativeHandle(ref, () => start)
  return (
    <PlainForm className={css.composer} busy={isPending || isPassageGone || guests === 'unknown'} onSubmit={() => run(input)}>
      {isPassageGone && (
        <Notice kind="warning">
          <p role="status">{text('updates.quote.gone')}</p>
          <Button onClick={() => setQuote(undefined)}>{text('updates.quote.remove')}</Button>
        </Notice>
      )}
      {quote && <QuoteField value={quote} change={setQuote} />}
      <div className={`${css.inline} ${discussion.writing}`}>
        <MessageField
          ref={field}
          className={`${fields.field} ${css.area}`}
          aria-label={label}
          placeholder={guests === 'only' ? text('links.answer.send') : label}
          dir="auto"
          required
          value={draft.text}
          change={(words) => change({ text: words })}
          send={() => draft.text.trim() && field.current?.form?.requestSubmit()}
          readers={[...new Map([...readers, ...contacts].map((person) => [person.id, person])).values()]}
          isPublic={isPublic}
        />
        {mayQuote && <QuoteButton choose={start} />}
        <Button kind="primary" type="submit" aria-busy={isPending} disabled={isPassageGone || guests === 'unknown'}>
          {text('social.send')}
        </Button>
      </div>
      <ErrorNotice error={error} />
      <LimitNote field={field} limit={guests === 'only' ? guestLimits.text : MAX_REPLY_LENGTH} />
      {guests === 'apart' && draft.text && <p className={css.soft}>{text('links.answer.apart')}</p>}
    </PlainForm>
  )
}
