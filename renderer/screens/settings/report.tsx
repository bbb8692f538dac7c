import { useState } from 'react'
import { MAX_REASON_LENGTH, type Report, type ReportedPost, reports } from '../../../node-core/contract/api/social/reports.ts'
import { asDid, type Did } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Field } from '../../components/forms/fields.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { PersonRow } from '../../components/social/people/person.tsx'
import css from '../../components/social/social.module.css'
import own from './report.module.css'

export function ReportCard({ report: { id, from, about, comment, time, posts, reported = [] } }: { report: Report }) {
  const text = useText()
  const missing = posts.filter((given) => !reported.some((post) => post.id === given))
  return (
    <article className={css.card}>
      <PersonRow person={about}>
        <ActionButton label={text('app.close')} action={(call) => call(reports['reports.resolve'], { id })} />
      </PersonRow>
      <p className={css.soft}>
        {text('social.notice.report', { name: from.name })} · <TimeAgo time={time} />
      </p>
      {comment && <p dir="auto">{comment}</p>}
      {reported.map((post) => (
        <Reported key={post.id} post={post} author={asDid(about.id)} />
      ))}
      {[...new Set(missing)].map((given) => (
        <p key={given} className={own.copy}>
          {text('posts.report.names')} <code dir="ltr">{given}</code>
        </p>
      ))}
    </article>
  )
}

function Reported({ post, author }: { post: ReportedPost; author: Did | undefined }) {
  const text = useText()
  const notes = [
    text(post.text === undefined ? 'posts.report.withheld' : post.public ? 'posts.report.public' : 'posts.report.included'),
    post.truncated && text('posts.report.cut'),
    post.files && text('posts.report.files', { count: post.files }),
  ]
  return (
    <>
      <p className={css.soft}>
        {notes.filter(Boolean).join(' ')}{' '}
        {post.url && (
          <a href={post.url} target="_blank" rel="noopener noreferrer">
            {text('places.share.open')}
          </a>
        )}
      </p>
      {post.text && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it.
        <p className={own.copy} dir="auto" tabIndex={0}>
          {post.text}
        </p>
      )}
      {post.removable && <TakeDown post={post.id} author={author} />}
    </>
  )
}

/** Without `post` it asks for an address, because a complaint about a link usually comes from outside VIVIM. */
export function TakeDown({ post, author }: { post?: string; author?: Did | undefined }) {
  const text = useText()
  const [isOpen, setOpen] = useState(false)
  const title = text(post ? 'posts.takedown' : 'posts.takedown.address')
  return (
    <div>
      <Button onClick={() => setOpen(true)}>{title}</Button>
      {isOpen && (
        <FormDialog
          title={title}
          submit={text('posts.takedown')}
          action={(call, field) =>
            call(reports['reports.take-down'], { post: post ?? field('post'), author, reason: field('reason') })
          }
          confirm={() => text('posts.takedown.done')}
          close={() => setOpen(false)}
        >
          <p>{text('posts.takedown.text')}</p>
          {!post && <Field label={text('social.audience.link')} name="post" required />}
          <Field label={text('posts.takedown.reason')} name="reason" limit={MAX_REASON_LENGTH} />
        </FormDialog>
      )}
    </div>
  )
}
