import { useId, useState } from 'react'
import { useLocation, useSearch } from 'wouter'
import { circleModeration } from '../../../node-core/contract/api/social/circle-moderation.ts'
import type { CircleDetail } from '../../../node-core/contract/api/social/circles.ts'
import { assignableRole, circles, DEFAULT_ROTATE_DAYS } from '../../../node-core/contract/api/social/circles.ts'
import { notificationLevel } from '../../../node-core/contract/api/social/notifications.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { circleRoles, circleVisibility, outranks } from '../../../node-core/contract/social/policy.ts'
import { useEntryState } from '../../app/entry-state.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Checkbox, Field, Select, TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { More, Rare } from '../../components/more.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Pending, Tabs } from '../../components/social/controls.tsx'
import { Avatar, Monogram, PersonRow } from '../../components/social/people/person.tsx'
import { ShareButton } from '../../components/social/sharing/share-button.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { useRead } from '../../queries/social.ts'
import { useWrite, type Write } from '../../queries/write.ts'
import own from './circle.module.css'
import { CirclePosts } from './circle-posts.tsx'
import { EndingQuestion, MemberQuestion, type Role } from './effects.tsx'
import { ExportButton } from './export.tsx'
import { InviteButton } from './invite.tsx'
import { Reports } from './reports.tsx'

const MAX_FACES = 5

type Ending = 'delete' | 'leave'
type Tab = 'posts' | 'library' | 'members' | 'reports' | 'settings'

export default function CircleScreen({ id: circle }: { id: string }) {
  const text = useText()
  const { data, error } = useRead(circles['circles.get'], { circle })
  const asked = new URLSearchParams(useSearch()).get('tab')
  const opens = asked === 'members' || asked === 'reports' ? asked : undefined
  const [, navigate] = useLocation()
  // The change removes the circle's page, so its write lives here.
  const end = useWrite((call, ending: Ending) => call(circles[`circles.${ending}`], { circle }), {
    about: 'circle',
    done: () => location.pathname.startsWith('/circles/') && navigate('/circles'),
  })
  const isShown = data && !isVivimError(error, 'not-found')
  return (
    <ErrorSubject value="circle">
      <SocialPage back={<BackLink to="/circles" name={text('social.nav.circles')} />}>
        {isShown ? (
          <CirclePage key={`${circle} ${opens}`} circle={data} opens={opens} end={end} />
        ) : (
          <Pending error={!end.isPending && error} />
        )}
      </SocialPage>
    </ErrorSubject>
  )
}

function CirclePage({ circle, opens, end }: { circle: CircleDetail; opens: Tab | undefined; end: Write<Ending, unknown> }) {
  const text = useText()
  const [isAsking, setAsking] = useState(false)
  const { id, name, description, members, memberCount, invitedCount, openLinks, can } = circle
  const [tab, setTab] = useEntryState<Tab>(`tab ${opens}`, opens ?? (members.length > 1 ? 'posts' : 'members'))
  const reports = useRead(
    circleModeration['circle-moderation.list'],
    { circle: id, limit: 1 },
    { enabled: circle.state === 'active' },
  ).data
  const reportsTab = ['reports', text(can.includes('remove') ? 'moderation.tab' : 'moderation.tab.own'), reports?.open] as const
  const isAlone = members.length === 1
  const ending = circle.role === 'owner' ? 'delete' : 'leave'
  return (
    <>
      <header className={`${css.hero} ${own.head}`}>
        <Monogram id={id} name={name} size="large" square />
        <div>
          <h1 dir="auto">{name}</h1>
          <span className={css.soft}>
            {text('places.circle.count', { count: memberCount })} ·{' '}
            {invitedCount > 0 ? text('places.circle.invited-count', { count: invitedCount }) : text('places.circle.private')}
          </span>
        </div>
        <span className={css.row}>
          {can.includes('invite') && <InviteButton circle={circle} kind={isAlone ? 'primary' : 'plain'} />}
          {can.includes('share') && (
            <ShareButton kind={isAlone ? 'plain' : 'primary'} label={text('social.feed.new')} source={{}} circle={id} />
          )}
        </span>
      </header>
      <div className={css.row}>
        {description && (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls on a phone, so the keyboard must reach it.
          <p className={own.description} dir="auto" tabIndex={0}>
            {description}
          </p>
        )}
        <span className={css.faces}>
          {members.slice(0, MAX_FACES).map(({ person }) => (
            <Avatar key={person.id} person={person} size="small" />
          ))}
        </span>
        <ExportButton circle={circle} />
      </div>
      <WaitingForOwner circle={circle} />
      <Tabs<typeof tab>
        chosen={tab}
        choose={setTab}
        tabs={[
          ['posts', text('places.posts')],
          ['library', text('circles.library')],
          ['members', text('places.circle.members'), memberCount],
          ...(reports?.items.length || tab === 'reports' ? [reportsTab] : []),
          ['settings', text('app.settings')],
        ]}
      />
      {(tab === 'posts' || tab === 'library') && <CirclePosts circle={circle} asLibrary={tab === 'library'} />}
      {tab === 'members' && (
        <>
          <Members circle={circle} />
          {openLinks > 0 && <p className={css.soft}>{text('places.circle.links', { count: openLinks })}</p>}
          <Disclosure title={text('moderation.roles')}>
            {circleRoles.map((role) => (
              <p key={role}>{text(`moderation.role.${role}`)}</p>
            ))}
          </Disclosure>
        </>
      )}
      {tab === 'reports' && <Reports circle={circle} />}
      {tab === 'settings' && (
        <>
          <NotificationChoice circle={circle} />
          {can.includes('edit') && <CircleSettings circle={circle} />}
          <div>
            <Button kind="danger" aria-busy={end.isPending} onClick={() => setAsking(!end.isPending)}>
              {text(`social.circle.${ending}`)}
            </Button>
            <ErrorNotice error={end.error} />
            {isAsking && (
              <EndingQuestion
                circle={circle}
                ending={ending}
                close={() => setAsking(false)}
                confirm={() => {
                  setAsking(false)
                  void end.run(ending)
                }}
              />
            )}
          </div>
        </>
      )}
    </>
  )
}

function WaitingForOwner({ circle: { state, confirmed, waiting, owner, can } }: { circle: CircleDetail }) {
  const text = useText()
  if (state !== 'active') return null
  if (!confirmed && can.includes('share')) return <Notice>{text('places.circle.unconfirmed', { name: owner.name })}</Notice>
  if (waiting.length === 0) return null
  return (
    <Notice>
      <p>{text('places.circle.waiting', { name: owner.name })}</p>
      {waiting.map(({ action, person, by, role = 'member' }) => (
        <p key={action + person.id}>
          {text(`places.circle.waiting.${action}`, { name: person.name, by: by.name, role: text(`social.role.${role}`) })}
        </p>
      ))}
    </Notice>
  )
}

function Members({ circle: detail }: { circle: CircleDetail }) {
  const { members, waiting, role: ownRole, can } = detail
  const [asked, setAsked] = useState<{ person: Person; change: 'remove' | Role }>()
  const isLeaving = (who: string): boolean => waiting.some(({ action, person }) => action === 'remove' && person.id === who)
  const text = useText()
  return (
    <More>
      {members.map(({ person, role, state }) => (
        <PersonRow key={person.id} person={person}>
          {state === 'invited' && <span className={css.badge}>{text('places.circle.invited')}</span>}
          {isLeaving(person.id) ? (
            <span className={css.badge}>{text('places.circle.removing')}</span>
          ) : person.deltaChat ? (
            <span className={css.badge}>{text('delta.circle')}</span>
          ) : can.includes('assign') && outranks(ownRole, role) ? (
            <Rare shown={role !== 'member'}>
              <Select
                label=""
                aria-label={text('social.circle.role')}
                value={role}
                onChange={({ target }) => setAsked({ person, change: assignableRole.parse(target.value) })}
                options={assignableRole.options
                  .filter((one) => outranks(ownRole, one))
                  .map((one) => [one, text(`social.role.${one}`)])}
              />
            </Rare>
          ) : (
            <span className={css.badge}>{text(`social.role.${role}`)}</span>
          )}
          {(person.deltaChat || (can.includes('remove') && !isLeaving(person.id) && outranks(ownRole, role))) && (
            <Button kind="quiet" onClick={() => setAsked({ person, change: 'remove' })}>
              {text('social.remove')}
            </Button>
          )}
        </PersonRow>
      ))}
      {asked && <MemberQuestion circle={detail} {...asked} close={() => setAsked(undefined)} />}
    </More>
  )
}

function NotificationChoice({ circle: { id: circle, notifications } }: { circle: CircleDetail }) {
  const text = useText()
  const { run, error, pending } = useWrite(circles['circles.set-notifications'])
  return (
    <>
      <Select
        label={text('circles.level')}
        value={pending?.level ?? notifications}
        options={notificationLevel.options.map((one) => [one, text(`circles.level.${one}`)])}
        onChange={({ target: { value } }) => run({ circle, level: notificationLevel.parse(value) })}
      />
      <ErrorNotice error={error} />
    </>
  )
}

function CircleSettings({ circle }: { circle: CircleDetail }) {
  const needs = useId()
  const text = useText()
  return (
    <Form
      keep
      method={circles['circles.edit']}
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
      <Field label={text('social.circle.name')} name="name" required defaultValue={circle.name} />
      <TextArea label={text('social.circle.description')} name="description" defaultValue={circle.description} />
      <Select
        label={text('social.visibility')}
        name="visibility"
        defaultValue={circle.visibility}
        options={circleVisibility.options.map((one) => [one, text(`social.visibility.${one}`)])}
      />
      <Checkbox label={text('social.circle.history')} name="history" defaultChecked={circle.history} />
      <Checkbox label={text('anonymous.allow')} name="anonymous" defaultChecked={circle.anonymous} aria-describedby={needs} />
      <p id={needs} className={css.soft}>
        {text('moderation.anonymous.needs')}
      </p>
      <More>
        <Rare shown={circle.rotateDays !== DEFAULT_ROTATE_DAYS}>
          <Field
            label={text('social.circle.rotate')}
            name="days"
            type="number"
            required
            min={1}
            max={365}
            defaultValue={circle.rotateDays}
          />
        </Rare>
      </More>
    </Form>
  )
}
