/** A link's share with its thread. It needs no session, and is the same on the node, on the site and for a pasted link. */

// biome-ignore lint/style/noRestrictedImports: runs without a session.
import { useQuery } from '@tanstack/react-query'
import { MessageSquareShare, Reply } from 'lucide-react'
import { type RefObject, useEffect, useId, useMemo, useRef, useState } from 'react'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { highlightIn } from '../../../node-core/contract/social/highlight.ts'
import { type GuestReply, guestLimits } from '../../../node-core/contract/social/links/guest-reply.ts'
import type { OpenedLink } from '../../../node-core/contract/social/links/reader.ts'
import type { PostContent, PostUnit } from '../../../node-core/contract/social/post.ts'
import { isSaid } from '../../../node-core/contract/social/turns.ts'
import { findPassage } from '../../../node-core/text/passages.ts'
import { Article } from '../../../node-core/view/page.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { Field, TextArea } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import css from '../../components/social/links/links.module.css'
import { ReplyList } from '../../components/social/links/reply-list.tsx'
import { filesOf } from '../../components/social/posts/post-body.tsx'
import social from '../../components/social/social.module.css'
import { withoutSaved } from '../../queries/drafts.ts'
import { useWrite } from '../../queries/write.ts'
import { ContinueLink } from './continue-link.tsx'

/** The reader gets the same words for all of these, so that a revoked link looks like one that has not started. */
export const isUnavailable = (error: unknown): boolean =>
  isVivimError(error, 'not-found', 'peer-unreachable', 'link-host-unreachable', 'link-host-busy', 'too-many-requests')

/** `name` is the reader's, if it is known. */
export function LinkPage({ link, name = '' }: { link: OpenedLink; name?: string | undefined }) {
  const text = useText()
  const { content, files, author, published } = link
  const thread = useQuery({
    queryKey: ['link thread', useId()],
    meta: { shows: [] },
    queryFn: async () => (await link.thread()) ?? null,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
    retry: false,
  })
  const article = useRef<HTMLDivElement>(null)
  const field = useRef<HTMLTextAreaElement>(null)
  const [quote, setQuote] = useState<string>()
  const takesReplies = Boolean(thread.data)
  // Selecting a passage must not render the conversation again.
  const shown = useMemo(() => {
    const file = filesOf(content, async (index) => new Blob([new Uint8Array(files[index] ?? [])]))
    return (
      <Article
        content={content}
        highlight={highlightIn(content, link.highlight)}
        author={author && { name: author.name || author.handle, address: author.handle }}
        published={published}
        file={(index) => (files[index] === null ? <LeftOut name={content.attachments[index]?.name} /> : file(index))}
        reply={<Actions field={takesReplies ? field : undefined} continued={link.maySave ? content : undefined} />}
      />
    )
  }, [link, content, files, author, published, takesReplies])
  return (
    <>
      <div ref={article}>{shown}</div>
      {thread.error && <ErrorNotice error={thread.error} again={() => void thread.refetch()} />}
      {thread.data && (
        <section className={css.thread} aria-label={text('links.thread')}>
          <h2>{text('links.thread')}</h2>
          {thread.data.unreadable > 0 && (
            <p className={social.soft}>{text('links.unreadable', { count: thread.data.unreadable })}</p>
          )}
          <ReplyBox link={link} earlier={thread.data.replies} name={name} field={field} quote={quote} setQuote={setQuote} />
          <PassageButton
            within={article}
            units={content.units}
            choose={(passage) => {
              setQuote(passage)
              field.current?.focus()
            }}
          />
        </section>
      )}
    </>
  )
}

const LeftOut = ({ name = '' }: { name: string | undefined }) => (
  <p className={social.soft}>{useText()('content.link.left-out', { name })}</p>
)

/** `field` is the reply box, if there is one. `continued` is the content, if the share allows saving. */
function Actions({ field, continued }: { field: RefObject<HTMLElement | null> | undefined; continued: PostContent | undefined }) {
  const text = useText()
  const [isOpen, setOpen] = useState(false)
  const mayContinue = continued?.units.some((unit) => isSaid(unit) && unit.text.trim() !== '')
  if (!field && !mayContinue) return null
  return (
    <>
      <div className={social.row}>
        {field && (
          <Button onClick={() => field.current?.focus()}>
            <Reply size={16} aria-hidden />
            {text('links.reply')}
          </Button>
        )}
        {mayContinue && (
          <Button aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            <MessageSquareShare size={16} aria-hidden />
            {text('agents.continue.action')}
          </Button>
        )}
      </div>
      {isOpen && continued && <ContinueLink content={continued} />}
    </>
  )
}

interface BoxProps {
  link: OpenedLink
  earlier: readonly GuestReply[]
  name: string
  field: RefObject<HTMLTextAreaElement | null>
  quote: string | undefined
  setQuote(quote: undefined): void
}

function ReplyBox({ link, earlier, name: knownName, field, quote, setQuote }: BoxProps) {
  const text = useText()
  const [name, setName] = useState(knownName)
  const [words, setWords] = useState('')
  const [added, setAdded] = useState<GuestReply[]>([])
  const send = useWrite((_, draft: Parameters<OpenedLink['reply']>[0]) => link.reply(draft), {
    reload: false,
    answered(reply, draft) {
      setAdded((before) => [...before, reply])
      setWords((typed) => withoutSaved(draft.text)(typed.trimStart()))
      setQuote(undefined)
    },
  })
  return (
    <>
      <ReplyList replies={[...earlier, ...added]} />
      <PlainForm busy={send.isPending} onSubmit={() => send.run({ name: name.trim(), text: words.trim(), quote })}>
        <Field
          label={text('links.reply.name')}
          required
          autoComplete="nickname"
          limit={guestLimits.name}
          value={name}
          onChange={({ target }) => setName(target.value)}
        />
        {quote && (
          <div className={social.row}>
            <blockquote className={css.quote} dir="auto">
              {quote}
            </blockquote>
            <Button kind="quiet" onClick={() => setQuote(undefined)}>
              {text('links.reply.unquote')}
            </Button>
          </div>
        )}
        <TextArea
          ref={field}
          label={text('social.reply')}
          required
          rows={3}
          limit={guestLimits.text}
          value={words}
          onChange={({ target }) => setWords(target.value)}
        />
        <p className={social.soft}>{text('links.reply.about')}</p>
        <ErrorSubject value="post">
          <ErrorNotice error={send.error} />
        </ErrorSubject>
        <div className={social.row}>
          <Button kind="primary" type="submit" aria-busy={send.isPending}>
            {text('links.reply.send')}
          </Button>
          <span role="status">{send.isDone && text('links.reply.sent')}</span>
        </div>
      </PlainForm>
    </>
  )
}

interface PassageProps {
  within: RefObject<HTMLElement | null>
  units: readonly PostUnit[]
  choose(passage: string): void
}

/** On a phone, a tap ends the selection before the click arrives. */
const SELECTION_DELAY_MS = 250

/** Appears while some of the shared text is selected. Of several paragraphs, the first is quoted. */
function PassageButton({ within, units, choose }: PassageProps) {
  const text = useText()
  const [passage, setPassage] = useState<string>()
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    function read(): void {
      const selection = getSelection()
      const selected = selection && within.current?.contains(selection.anchorNode) ? selection.toString().trim() : ''
      const candidates = [selected, selected.split('\n', 1)[0] ?? ''].map((one) =>
        one
          .replaceAll(/\s+/g, ' ')
          .slice(0, guestLimits.quote)
          .replace(/\p{Cs}$/u, '')
          .trim(),
      )
      setPassage(candidates.find((one) => one && findPassage(units, one)))
    }
    function changed(): void {
      clearTimeout(timer)
      timer = setTimeout(read, SELECTION_DELAY_MS)
    }
    document.addEventListener('selectionchange', changed)
    return () => {
      clearTimeout(timer)
      document.removeEventListener('selectionchange', changed)
    }
  }, [within, units])
  if (!passage) return null
  return (
    <div className={css.passage}>
      <Button kind="primary" onMouseDown={(event) => event.preventDefault()} onClick={() => choose(passage)}>
        <Reply size={16} aria-hidden />
        {text('links.reply.passage')}
      </Button>
    </div>
  )
}
