import { useLocation } from 'wouter'
import type { CircleDetail } from '../../../node-core/contract/api/circles.ts'
import { assignableRole, circles } from '../../../node-core/contract/api/circles.ts'
import { people } from '../../../node-core/contract/api/people.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { circleVisibility, outranks } from '../../../node-core/contract/policy.ts'
import { useText } from '../../app/language.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { ActionButton, Checkbox, Field, Fold, Form, Pending, Select, TextArea } from '../../components/social/controls.tsx'
import { PersonRow } from '../../components/social/person.tsx'
import { Posts } from '../../components/social/post-card.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { useAction, useRead } from '../../queries/social.ts'
import { AnonymousPosts } from './anonymous-posts.tsx'

export default function CircleScreen({ id: circle }: { id: string }) {
  const text = useText()
  const [, navigate] = useLocation()
  const { data, error } = useRead(circles['circles.get'], { circle })
  if (!data || isVivimError(error, 'not-found'))
    return (
      <SocialPage title={text('social.nav.circles')}>
        <Pending error={error} />
      </SocialPage>
    )
  const ending = data.role === 'owner' ? 'delete' : 'leave'
  return (
    <SocialPage title={data.name}>
      {data.description && <p dir="auto">{data.description}</p>}
      <div className={css.card}>
        <Members circle={data} />
        {data.can.includes('invite') && <InviteMember circle={data} />}
        <Fold title={text('app.settings')}>
          {data.can.includes('edit') && <CircleSettings circle={data} />}
          <ActionButton
            label={text(`social.circle.${ending}`)}
            warning={text('social.final')}
            action={async (call) => {
              await call(circles[`circles.${ending}`], { circle })
              navigate('/circles')
            }}
          />
        </Fold>
      </div>
      <AnonymousPosts circle={data} />
      <Posts filter={{ circle }} />
    </SocialPage>
  )
}

function Members({ circle: { id: circle, members, role: ownRole, can } }: { circle: CircleDetail }) {
  const text = useText()
  const { mutate, error } = useAction()
  const assign = (who: string, role: string): void =>
    mutate((call) => call(circles['circles.set-role'], { circle, who, role: assignableRole.parse(role) }))
  return (
    <>
      {members.map(({ person, role, state }) => (
        <PersonRow key={person.id} person={person}>
          {state === 'invited' && <span className={css.badge}>{text('social.pending')}</span>}
          {can.includes('assign') && outranks(ownRole, role) ? (
            <Select
              label=""
              aria-label={text('social.circle.role')}
              value={role}
              onChange={({ target }) => assign(person.id, target.value)}
              options={assignableRole.options
                .filter((one) => outranks(ownRole, one))
                .map((one) => [one, text(`social.role.${one}`)])}
            />
          ) : (
            <span className={css.badge}>{text(`social.role.${role}`)}</span>
          )}
          {can.includes('remove') && outranks(ownRole, role) && (
            <ActionButton
              label={text('social.remove')}
              warning={text('social.circle.remove')}
              action={(call) => call(circles['circles.remove'], { circle, who: person.id })}
            />
          )}
        </PersonRow>
      ))}
      {error && <ErrorNotice error={error} />}
    </>
  )
}

function InviteMember({ circle: { id: circle, members } }: { circle: CircleDetail }) {
  const text = useText()
  const followed = useRead(people['people.list'], { limit: 200 }).data?.items ?? []
  const candidates = followed.filter(({ id, vivim }) => vivim && !members.some(({ person }) => person.id === id))
  return (
    <Fold title={text('social.circle.add')}>
      <Form
        submit={text('social.invite')}
        action={(call, field) => call(circles['circles.invite'], { circle, who: field('who') })}
      >
        <Field label={text('social.who')} name="who" required autoCapitalize="none" />
      </Form>
      {candidates.map((person) => (
        <PersonRow key={person.id} person={person}>
          <ActionButton
            label={text('social.invite')}
            action={(call) => call(circles['circles.invite'], { circle, who: person.id })}
          />
        </PersonRow>
      ))}
    </Fold>
  )
}

function CircleSettings({ circle }: { circle: CircleDetail }) {
  const text = useText()
  return (
    <Form
      keep
      submit={text('social.save')}
      action={(call, field, data) =>
        call(circles['circles.edit'], {
          circle: circle.id,
          name: field('name'),
          description: field('description'),
          visibility: circleVisibility.parse(field('visibility')),
          history: data.has('history'),
          anonymous: data.has('anonymous'),
          rotateDays: Number(field('days')),
        })
      }
    >
      <Field label={text('social.circle.name')} name="name" required maxLength={200} defaultValue={circle.name} />
      <TextArea label={text('social.circle.description')} name="description" maxLength={1000} defaultValue={circle.description} />
      <Select
        label={text('social.visibility')}
        name="visibility"
        defaultValue={circle.visibility}
        options={circleVisibility.options.map((one) => [one, text(`social.visibility.${one}`)])}
      />
      <Checkbox label={text('social.circle.history')} name="history" defaultChecked={circle.history} />
      <Checkbox label={text('anonymous.allow')} name="anonymous" defaultChecked={circle.anonymous} />
      <Field
        label={text('social.circle.rotate')}
        name="days"
        type="number"
        required
        min={1}
        max={365}
        defaultValue={circle.rotateDays}
      />
    </Form>
  )
}
