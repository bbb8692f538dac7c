/** A circle's reports and removals. A member who is no moderator sees only the removals of what they wrote. */
import { useState } from 'react'
import { Link } from 'wouter'
import { circleModeration, type ModerationEntry } from '../../../node-core/contract/api/social/circle-moderation.ts'
import type { CircleDetail } from '../../../node-core/contract/api/social/circles.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { PagedList } from '../../components/social/controls.tsx'
import css from '../../components/social/social.module.css'
import { usePages } from '../../queries/social.ts'
import own from './circle.module.css'
import { MemberQuestion } from './effects.tsx'
import RemovePostDialog, { type Target } from './remove-post.tsx'

type Question = { target: Target } | { member: Person }

export function Reports({ circle }: { circle: CircleDetail }) {
  const text = useText()
  const pages = usePages(circleModeration['circle-moderation.list'], { circle: circle.id })
  const [asked, ask] = useState<Question>()
  const close = (): void => ask(undefined)
  return (
    <>
      <PagedList pages={pages} empty={<Empty title={text('moderation.empty')}>{text('moderation.empty.text')}</Empty>}>
        {(entry) => <Entry key={entry.id} circle={circle} entry={entry} ask={ask} />}
      </PagedList>
      {asked && 'target' in asked && <RemovePostDialog target={asked.target} close={close} />}
      {asked && 'member' in asked && <MemberQuestion circle={circle} person={asked.member} change="remove" close={close} />}
    </>
  )
}

function Entry({ circle, entry, ask }: { circle: CircleDetail; entry: ModerationEntry; ask(question: Question): void }) {
  const text = useText()
  const mayAct = useCapability('share')
  const { from, about, post, reply, state } = entry
  const kind = reply ? 'reply' : 'post'
  const report = entry.kind === 'report' ? entry : undefined
  const reason = entry.kind === 'report' ? entry.comment : entry.reason
  const isOpen = state === 'open'
  return (
    <article className={css.card}>
      <div className={css.row}>
        <b>
          {about
            ? text(`moderation.entry.${entry.kind}.${kind}`, { from: from.name, name: about.name })
            : text('moderation.entry.unknown', { from: from.name })}
        </b>
        <span className={css.badge}>
          <span data-warning={isOpen || undefined}>{text(`moderation.state.${state}`)}</span>
        </span>
        <span className={css.soft}>
          <TimeAgo time={entry.time} />
        </span>
      </div>
      {reason && <p className={own.written}>{text('moderation.reason', { reason })}</p>}
      {entry.text && (
        <blockquote className={own.quoted} dir="auto">
          {entry.text}
        </blockquote>
      )}
      {report?.changed && <p>{text('moderation.changed')}</p>}
      {isOpen && entry.text === undefined && <p>{text('moderation.unseen')}</p>}
      {entry.text !== undefined && (report || !reply) && (
        <div>
          <Link href={`/post/${post}${reply ? `#${reply}` : ''}`}>{text('moderation.view')}</Link>
        </div>
      )}
      {!report && reply && entry.text !== undefined && mayAct && (
        <div>
          <ActionButton
            label={text('social.delete')}
            warning={text('social.final')}
            action={(call) => call(feed['feed.delete-reply'], { id: reply })}
          />
        </div>
      )}
      {report && about && post && mayAct && (isOpen || (state === 'post-removed' && report.isMember)) && (
        <div className={css.row}>
          {isOpen && (
            <Button onClick={() => ask({ target: { circle, id: reply ?? post, kind, writer: about } })}>
              {text(`moderation.remove.${kind}`)}
            </Button>
          )}
          {report.isMember && <Button onClick={() => ask({ member: about })}>{text('moderation.remove.member')}</Button>}
          {isOpen && (
            <ActionButton
              kind="quiet"
              label={text('moderation.dismiss')}
              action={(call) => call(circleModeration['circle-moderation.dismiss'], { circle: circle.id, report: report.id })}
            />
          )}
        </div>
      )}
    </article>
  )
}
