import { Link, useLocation } from 'wouter'
import { circles } from '../../../node-core/contract/api/circles.ts'
import { useText } from '../../app/language.tsx'
import { ActionButton, Field, Form, PagedList } from '../../components/social/controls.tsx'
import { PersonRow } from '../../components/social/person.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { usePages } from '../../queries/social.ts'

export default function CirclesScreen() {
  const text = useText()
  const [, navigate] = useLocation()
  const pages = usePages(circles['circles.list'], {})
  return (
    <SocialPage title={text('social.nav.circles')}>
      <p>{text('social.circle.lead')}</p>
      <PagedList pages={pages}>
        {({ id: circle, name, owner, state, role }) => (
          <article key={circle} className={css.card}>
            <h2 className={css.title} dir="auto">
              {state === 'active' ? <Link href={`/circles/${circle}`}>{name}</Link> : name}
            </h2>
            <PersonRow person={owner}>
              {state === 'invited' ? (
                <ActionButton
                  kind="primary"
                  label={text('social.accept')}
                  action={(call) => call(circles['circles.accept'], { circle })}
                />
              ) : (
                <span className={css.badge}>
                  {state === 'joining'
                    ? text('social.pending')
                    : text('social.circle.you', { role: text(`social.role.${role}`) })}
                </span>
              )}
              {state !== 'active' && (
                <ActionButton label={text('social.decline')} action={(call) => call(circles['circles.leave'], { circle })} />
              )}
            </PersonRow>
          </article>
        )}
      </PagedList>
      <Form
        submit={text('social.circle.create')}
        action={async (call, field) =>
          navigate(`/circles/${(await call(circles['circles.create'], { name: field('name') })).id}`)
        }
      >
        <Field label={text('social.circle.name')} name="name" required maxLength={200} />
      </Form>
    </SocialPage>
  )
}
