import { VenetianMask } from 'lucide-react'
import { useId } from 'react'
import { Link } from 'wouter'
import { anonymousPosts, MAX_ANONYMOUS_LENGTH } from '../../../node-core/contract/api/social/anonymous-posts.ts'
import type { CircleDetail } from '../../../node-core/contract/api/social/circles.ts'
import { useText } from '../../app/language/language.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { Notice } from '../../components/notice.tsx'
import { PagedList, Pending } from '../../components/social/controls.tsx'
import css from '../../components/social/social.module.css'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { usePages, useRead } from '../../queries/social.ts'
import own from './anonymous-posts.module.css'

/** Earlier posts stay visible after the owner turns the setting off. */
export function AnonymousPosts({ circle: { id: circle, anonymous, role, state } }: { circle: CircleDetail }) {
  const text = useText()
  const heading = useId()
  const pages = usePages(anonymousPosts['anonymous-posts.list'], { circle, limit: 5 })
  if (state !== 'active' || (!anonymous && !pages.items?.length)) return null
  return (
    <section className={css.stack} aria-labelledby={heading}>
      <h2 id={heading} className={css.title}>
        {text('anonymous.title')}
      </h2>
      <Composer circle={circle} />
      <PagedList pages={pages} empty={<p className={css.soft}>{text('anonymous.empty')}</p>}>
        {(post) => (
          <article key={post.id} className={css.card}>
            <div className={css.row}>
              <span className={css.person}>
                <span className={css.avatar}>
                  <VenetianMask size={20} aria-hidden />
                </span>
                <b>{text('anonymous.author')}</b>
              </span>
              <span className={css.soft}>
                <TimeAgo time={post.published} />
              </span>
            </div>
            <p className={own.text} dir="auto">
              {post.text}
            </p>
            {role === 'owner' && (
              <div className={css.row}>
                <ActionButton
                  kind="quiet"
                  label={text('anonymous.delete')}
                  warning={text('social.final')}
                  action={(call) => call(anonymousPosts['anonymous-posts.delete'], { circle, post: post.id })}
                />
              </div>
            )}
          </article>
        )}
      </PagedList>
    </section>
  )
}

function Composer({ circle }: { circle: string }) {
  const text = useText()
  const { data, error } = useRead(anonymousPosts['anonymous-posts.status'], { circle })
  const isHosted = useIsHostedUser()
  if (!data) return <Pending error={error} />
  const { state, possibleAuthors } = data
  if (state === 'needs-relay')
    return (
      <p className={css.soft}>
        {text('anonymous.state.needs-relay')}{' '}
        {isHosted ? (
          text('moderation.anonymous.operator')
        ) : (
          <Link href="/settings/network?show=relays">{text('moderation.anonymous.add')}</Link>
        )}
      </p>
    )
  // The form stays during a change of keys, so that a draft is not lost.
  if (state !== 'ready' && state !== 'waiting') return <p className={css.soft}>{text(`anonymous.state.${state}`)}</p>
  return (
    <Disclosure title={text('anonymous.submit')}>
      <Form
        submit={text('anonymous.submit')}
        action={(call, field) => call(anonymousPosts['anonymous-posts.create'], { circle, text: field('text') })}
      >
        <TextArea label={text('anonymous.text')} name="text" required rows={4} limit={MAX_ANONYMOUS_LENGTH} />
        <Notice kind="warning">
          <p>{state === 'waiting' ? text('anonymous.state.waiting') : text('anonymous.warning', { count: possibleAuthors })}</p>
        </Notice>
      </Form>
    </Disclosure>
  )
}
