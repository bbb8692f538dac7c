/** A post in the reader: it grows in place, shows replies at their passages, and keeps its actions in view. */

import { X } from 'lucide-react'
import { type ReactNode, useEffect, useMemo, useRef, useState } from 'react'
import { feed, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import type { PostContent } from '../../../node-core/contract/social/post.ts'
import { countMessages } from '../../../node-core/contract/social/turns.ts'
import { MAX_PASSAGE_LENGTH, quotableText } from '../../../node-core/text/passages.ts'
import { useText } from '../../app/language/language.tsx'
import { Button, IconButton } from '../../components/button.tsx'
import { showLastGuestReply } from '../../components/social/links/guest-replies.tsx'
import { OutcomeLink } from '../../components/social/posts/outcome-link.tsx'
import { filesOf, type LoadFile } from '../../components/social/posts/post-body.tsx'
import { Actions, PostByline } from '../../components/social/posts/post-card.tsx'
import { replyCount, type Thread } from '../../queries/thread.ts'
import { useWrite } from '../../queries/write.ts'
import { SharedReader } from '../reader/shared/shared-reader.tsx'
import css from './discussion.module.css'
import { NoReplies } from './no-replies.tsx'
import { PassageReply } from './passage-reply.tsx'
import type { Quote } from './quote-field.tsx'
import { Replies } from './replies.tsx'
import { ReplyForm } from './reply-form.tsx'
import { usePostPosition } from './use-post-position.ts'

interface Props {
  thread: Thread
  content: PostContent
  /** Whether `content` is all of the post's latest version. */
  isCurrent: boolean
  /** Says why `content` is only an excerpt. */
  missing: ReactNode
  /** The address's fragment. */
  target: string
  loadFile: LoadFile
  /** Follows the replies. */
  children: ReactNode
}

export function PostReader({ thread, content, isCurrent, missing, target, loadFile, children }: Props) {
  const text = useText()
  const { post, replies } = thread
  const { id, unread, extent } = post
  const showUnit = useRef<(unit: number) => void>(null)
  const show = (unit: number): void => showUnit.current?.(unit)
  const write = useRef<(quote?: Quote) => void>(null)
  const bar = useRef<HTMLDivElement>(null)
  const { kept, store } = usePostPosition(thread)

  // The replies follow the text. From anywhere else they open in a pane, so that the user keeps their place.
  const linked = target === 'reply' ? '' : target
  const [pane, setPane] = useState(linked)
  useEffect(() => setPane(linked), [linked])
  const hasPane = pane !== '' && replies.length > 0
  function closePane(): void {
    setPane('')
    bar.current?.querySelector<HTMLElement>('[aria-expanded]')?.focus()
  }
  function toggleReplies(): void {
    if (replies.length > 0) setPane(hasPane ? '' : 'replies')
    else {
      write.current?.()
      showLastGuestReply()
    }
  }
  const asides = useMemo(() => {
    const byUnit = Map.groupBy(
      replies.filter(({ passage }) => passage),
      ({ passage }) => passage?.unit ?? 0,
    )
    const note = (reply: Reply) => (
      <PassageReply
        key={reply.id}
        reply={reply}
        answers={replies.filter(({ parent }) => parent === reply.id).length}
        open={setPane}
      />
    )
    return new Map([...byUnit].map(([unit, some]) => [unit, some.map(note)]))
  }, [replies])

  // The mark stays after the new messages are read, until newer ones arrive.
  const [mark, setMark] = useState(unread?.unit)
  if (unread && unread.unit !== mark) setMark(unread.unit)
  const news = text('updates.new', { count: mark === undefined ? 0 : countMessages(content.units.slice(mark)) })
  const end = useRef<HTMLDivElement>(null)
  const { run: markRead } = useWrite(feed['feed.mark-read'], { background: true })
  useEffect(() => {
    if (!unread || !isCurrent || !end.current) return
    const observer = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && markRead({ id, extent }))
    observer.observe(end.current)
    return () => observer.disconnect()
  }, [unread, isCurrent, id, extent, markRead])

  const mayReply = post.permissions.comment || post.own
  function replyTo(unit: number, words?: string): void {
    const quoted = content.units[unit]
    if (quoted) write.current?.({ unit, quote: (words ?? quotableText(quoted)).trim().slice(0, MAX_PASSAGE_LENGTH) })
  }
  const [sent, setSent] = useState<{ id: string; inPane: boolean }>()
  // Otherwise the list after the text would scroll to it again when the pane closes.
  if (sent && hasPane && !sent.inPane) setSent(undefined)
  function onSent(reply: Reply): void {
    // A reply to a passage shows there.
    if (reply.passage && !hasPane) return
    const isAtEnd = (end.current?.getBoundingClientRect().top ?? 0) < window.innerHeight
    setSent({ id: reply.id, inPane: hasPane || !isAtEnd })
    if (!isAtEnd && !hasPane) setPane(reply.id)
  }

  return (
    <SharedReader
      ref={showUnit}
      // An excerpt has positions of its own, which must not replace those of the whole text.
      id={missing ? `${id}-excerpt` : id}
      content={content}
      asker={post.own ? text('reader.you') : post.author.name}
      highlight={post.highlight}
      length={missing ? extent?.messages : countMessages(content.units)}
      parent="/feed"
      linked={replies.find((reply) => reply.id === target)?.passage?.unit}
      // Only a kept position shows that the user has read what precedes the new messages.
      goal={kept && unread?.unit}
      kept={missing ? undefined : kept}
      store={isCurrent ? store : undefined}
      file={filesOf(content, loadFile)}
      byline={
        <PostByline post={post}>
          <OutcomeLink post={post} open={setPane} />
        </PostByline>
      }
      asides={asides}
      canSave={post.own || (post.permissions.save && !post.limited)}
      marker={mark === undefined ? undefined : { unit: mark, text: news }}
      reply={mayReply && !post.limited ? replyTo : undefined}
      quote={post.permissions.quote && !post.limited ? (words) => ({ quote: id, quotePassage: words }) : undefined}
      below={
        <>
          {missing}
          <div ref={end}>{!hasPane && <Replies thread={thread} sent={sent?.inPane ? undefined : sent?.id} show={show} />}</div>
          {children}
        </>
      }
      pane={
        hasPane && (
          <aside
            className={css.pane}
            aria-label={text('updates.replies', { count: replyCount(thread) })}
            onKeyDown={(event) => event.key === 'Escape' && !event.defaultPrevented && closePane()}
          >
            <Replies thread={thread} target={pane} sent={pane === 'replies' ? sent?.id : undefined} show={show}>
              <IconButton label={text('reader.close')} onClick={closePane}>
                <X size={20} aria-hidden />
              </IconButton>
            </Replies>
          </aside>
        )
      }
      closePane={() => setPane('')}
      footer={
        <div ref={bar} className={css.bar}>
          <div className={css.news} role="status">
            {unread && isCurrent && (
              <Button kind="primary" onClick={() => show(unread.unit)}>
                {news}
              </Button>
            )}
          </div>
          {mayReply ? (
            <ReplyForm
              ref={write}
              units={content.units}
              post={post}
              focused={target === 'reply'}
              mayQuote={!post.limited}
              sent={onSent}
            />
          ) : (
            <NoReplies post={post} />
          )}
          <Actions post={post} replies={{ isOpen: hasPane, toggle: toggleReplies }} />
        </div>
      }
    />
  )
}
