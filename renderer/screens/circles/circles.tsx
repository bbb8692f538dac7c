import { Plus } from 'lucide-react'
import { Link, useLocation, useSearch } from 'wouter'
import { type Circle, circles } from '../../../node-core/contract/api/social/circles.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { ErrorSubject } from '../../components/notice.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { Count } from '../../components/row.tsx'
import { ActionButton, Checkbox, Field, Form, PagedList } from '../../components/social/controls.tsx'
import { Monogram } from '../../components/social/person.tsx'
import css from '../../components/social/social.module.css'
import { NetworkOff, SocialPage } from '../../components/social/social-page.tsx'
import { usePages, useRead } from '../../queries/social.ts'
import { useConnections } from '../network/connections.tsx'

export default function CirclesScreen() {
  const text = useText()
  const [, navigate] = useLocation()
  const creating = new URLSearchParams(useSearch()).has('new')
  const setCreating = (on: boolean): void => navigate(on ? '/circles?new' : '/circles', { replace: true })
  const pages = usePages(circles['circles.list'], {})
  const awaited = useConnections().filter(
    ({ id, circleName }) =>
      circleName && !pages.items?.some(({ owner, name }) => owner.id === id && name.startsWith(circleName.replace(/…$/, ''))),
  )
  const create = (
    <Button kind="primary" onClick={() => setCreating(true)}>
      <Plus size={16} aria-hidden />
      {text('places.circle.new')}
    </Button>
  )
  return (
    <ErrorSubject value="circle">
      <SocialPage title={text('social.nav.circles')} actions={create}>
        <NetworkOff />
        {awaited.map(({ id, person, circleName = '' }) => (
          <article key={id} className={css.tile}>
            <Monogram id={id} name={circleName} square />
            <div>
              <h2 className={css.title}>
                <bdi>{circleName}</bdi>
              </h2>
              <p className={css.soft}>{text('places.circle.awaited', { name: person.name })}</p>
            </div>
          </article>
        ))}
        <PagedList
          pages={pages}
          empty={awaited.length === 0 && <Empty title={text('places.circle.empty')}>{text('social.circle.lead')}</Empty>}
        >
          {(circle) => <CircleCard key={circle.id} circle={circle} />}
        </PagedList>
        {creating && (
          <Modal title={text('places.circle.new')} close={() => setCreating(false)}>
            <p className={css.soft}>{text('social.circle.lead')}</p>
            <Form
              submit={text('social.circle.create')}
              action={async (call, field) => {
                const { id } = await call(circles['circles.create'], {
                  name: field('name'),
                  description: field('description'),
                  history: field('history') === 'yes',
                })
                setCreating(false)
                navigate(`/circles/${id}`)
              }}
            >
              <Field label={text('social.circle.name')} name="name" required maxLength={200} data-autofocus />
              <Field label={text('social.circle.description')} name="description" maxLength={1000} />
              <div role="radiogroup" aria-label={text('circles.history')}>
                <p>{text('circles.history')}</p>
                <Checkbox type="radio" name="history" value="yes" label={text('circles.history.yes')} />
                <Checkbox type="radio" name="history" value="no" label={text('circles.history.no')} defaultChecked />
              </div>
            </Form>
          </Modal>
        )}
      </SocialPage>
    </ErrorSubject>
  )
}

function CircleCard({ circle: { id: circle, name, description, owner, state, role, memberCount } }: { circle: Circle }) {
  const text = useText()
  const unread = useRead(feed['feed.unread'], {}).data?.circles?.[circle]
  return (
    <article className={css.tile}>
      <Monogram id={circle} name={name} square />
      <div>
        <h2 className={css.title}>
          {state === 'active' ? (
            <Link href={`/circles/${circle}`}>
              <bdi>{name}</bdi>
            </Link>
          ) : (
            <bdi>{name}</bdi>
          )}
        </h2>
        {description && <span dir="auto">{description}</span>}
        <p className={css.soft}>
          {state === 'active'
            ? `${text('places.circle.count', { count: memberCount })} · ${text('social.circle.you', { role: text(`social.role.${role}`) })}`
            : text(state === 'invited' ? 'social.notice.circle-invite' : 'places.circle.joining', { name: owner.name })}
        </p>
      </div>
      <Count unread={unread} />
      {state === 'invited' && (
        <ActionButton
          kind="primary"
          label={text('social.accept')}
          action={(call) => call(circles['circles.accept'], { circle })}
        />
      )}
      {state !== 'active' && (
        <ActionButton label={text('social.decline')} action={(call) => call(circles['circles.leave'], { circle })} />
      )}
    </article>
  )
}
