import type { FeedItem, Reply } from '../../../node-core/contract/api/feed.ts'
import { feed, MAX_REPLY_LENGTH } from '../../../node-core/contract/api/feed.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useDraft } from '../../app/drafts-context.tsx'
import { useText } from '../../app/language.tsx'
import { Markdown } from '../../components/content/markdown/markdown.tsx'
import { ActionButton, Fold, Form, Pending, TextArea } from '../../components/social/controls.tsx'
import { PersonRow } from '../../components/social/person.tsx'
import { PostCard } from '../../components/social/post-card.tsx'
import { ReportForm } from '../../components/social/report-form.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { TimeAgo } from '../../components/time-ago.tsx'
import { useRead } from '../../queries/social.ts'

export default function ThreadScreen({ id }: { id: string }) {
  const text = useText()
  const { data, error } = useRead(feed['feed.thread'], { id })
  // A revoked post must disappear, although the query still holds it.
  if (!data || isVivimError(error, 'not-found'))
    return (
      <SocialPage title={text('social.post')}>
        <Pending error={error} />
      </SocialPage>
    )
  const { post, replies } = data
  const ids = new Set(replies.map((reply) => reply.id))
  const byParent = Map.groupBy(replies, ({ parent }) => (parent && ids.has(parent) ? parent : null))
  const under = (parent: string | null): Reply[] => byParent.get(parent)?.flatMap((reply) => [reply, ...under(reply.id)]) ?? []
  return (
    <SocialPage title={text('social.post')}>
      <PostCard post={post} whole />
      {under(null).map((reply) => (
        <ReplyCard key={reply.id} reply={reply} post={post} />
      ))}
      {(post.permissions.comment || post.own) && <ReplyForm id={post.id} />}
      {!post.own && <ReportForm who={post.author.id} posts={[post.id]} />}
    </SocialPage>
  )
}

function ReplyCard({
  reply: { id, author, parent, published, warning, own, verified, text: written },
  post,
}: {
  reply: Reply
  post: FeedItem
}) {
  const text = useText()
  const body = <Markdown text={written} id={id} />
  return (
    <article className={parent ? `${css.card} ${css.nested}` : css.card}>
      <PersonRow person={author}>
        {!verified && <span className={css.badge}>{text('social.unverified')}</span>}
        <span className={css.soft}>
          <TimeAgo time={published} />
        </span>
        {(own || post.own) && (
          <ActionButton
            kind="quiet"
            label={text('social.delete')}
            warning={text('social.final')}
            action={(call) => call(feed['feed.delete-reply'], { id })}
          />
        )}
      </PersonRow>
      {warning ? <Fold title={text('social.warning', { warning })}>{body}</Fold> : body}
      {post.permissions.comment && (
        <Fold title={text('social.action.comment')}>
          <ReplyForm id={id} />
        </Fold>
      )}
    </article>
  )
}

function ReplyForm({ id }: { id: string }) {
  const text = useText()
  const [draft, setDraft] = useDraft(`reply ${id}`)
  return (
    <Form
      submit={text('social.send')}
      action={async (call) => {
        await call(feed['feed.reply'], { id, text: draft })
        setDraft('')
      }}
    >
      <TextArea
        label={text('social.reply')}
        required
        maxLength={MAX_REPLY_LENGTH}
        value={draft}
        onChange={({ target }) => setDraft(target.value)}
      />
    </Form>
  )
}
