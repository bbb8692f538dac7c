import { Plus } from 'lucide-react'
import { useState } from 'react'
import { Link, useLocation, useSearch } from 'wouter'
import { type Circle, circles } from '../../../node-core/contract/api/social/circles.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Choice } from '../../components/forms/choice.tsx'
import { Field } from '../../components/forms/fields.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Count } from '../../components/row.tsx'
import { PagedList } from '../../components/social/controls.tsx'
import { Monogram } from '../../components/social/people/person.tsx'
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
        {creating && <NewCircle close={() => setCreating(false)} />}
      </SocialPage>
    </ErrorSubject>
  )
}

function NewCircle({ close }: { close(): void }) {
  const text = useText()
  const [, navigate] = useLocation()
  const [history, setHistory] = useState<'yes' | 'no'>('no')
  return (
    <FormDialog
      title={text('places.circle.new')}
      close={close}
      submit={text('social.circle.create')}
      method={circles['circles.create']}
      action={(call, field) =>
        call(circles['circles.create'], { name: field('name'), description: field('description'), history: history === 'yes' })
      }
      done={({ id }) => navigate(`/circles/${id}`)}
    >
      <p className={css.soft}>{text('social.circle.lead')}</p>
      <Field label={text('social.circle.name')} name="name" required data-autofocus />
      <Field label={text('social.circle.description')} name="description" />
      <Choice
        label={text('circles.history')}
        value={history}
        change={setHistory}
        options={(['yes', 'no'] as const).map((value) => ({ value, label: text(`circles.history.${value}`) }))}
      />
    </FormDialog>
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
