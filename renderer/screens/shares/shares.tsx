import { useState } from 'react'
import { Link, useLocation } from 'wouter'
import type { Share } from '../../../node-core/contract/api/social/shares.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import type { CardSource } from '../../../node-core/contract/social/card.ts'
import { actions } from '../../../node-core/contract/social/policy.ts'
import { shownTitle } from '../../../node-core/text/shown-title.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Empty } from '../../components/empty.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { ErrorSubject } from '../../components/notice.tsx'
import { Fact, Facts } from '../../components/parts.tsx'
import { ActionButton, Fold, PagedList, Pending } from '../../components/social/controls.tsx'
import DeviceDrafts from '../../components/social/device-drafts.tsx'
import { GuestReplies } from '../../components/social/links/guest-replies.tsx'
import { AwaitedDeletion } from '../../components/social/links/hosted-link.tsx'
import { PersonRow } from '../../components/social/person.tsx'
import { PersonPicker } from '../../components/social/person-picker.tsx'
import { RestoredLinks } from '../../components/social/restored-links.tsx'
import { ShareButton } from '../../components/social/share-button.tsx'
import { ShareCard } from '../../components/social/share-card.tsx'
import { LostLink, ShareLink } from '../../components/social/share-link.tsx'
import { NotTold, Recipients, ShareState } from '../../components/social/share-state.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { KeepUp } from '../../components/social/updates/share-progress.tsx'
import { OwnTrouble } from '../../components/social/why-waiting.tsx'
import { WaitingChanges } from '../../components/waiting-changes.tsx'
import { usePages, useRead } from '../../queries/social.ts'
import { useWebAddress } from '../../queries/web-address.ts'

export default function SharesScreen({ id }: { id: string | undefined }) {
  const text = useText()
  const title = text('social.nav.shares')
  return (
    <ErrorSubject value="share">
      {id ? (
        <SocialPage back={<BackLink to="/shares" name={title} />}>
          <ShareDetails id={id} />
        </SocialPage>
      ) : (
        <SocialPage title={title}>
          <OwnTrouble />
          <WaitingChanges />
          <RestoredLinks />
          <DeviceDrafts />
          <ShareList />
        </SocialPage>
      )}
    </ErrorSubject>
  )
}

const MAX_NAME = 80
function nameOf({ title, summary }: Share): string {
  const name = shownTitle(title || summary)
  return name.length > MAX_NAME ? `${name.slice(0, MAX_NAME).toWellFormed()}…` : name
}

function ShareList() {
  const text = useText()
  useWebAddress()
  const empty = (
    <Empty title={text('social.feed.empty')} actions={<Link href="/">{text('places.feed.share')}</Link>}>
      {text('social.shares.none')}
    </Empty>
  )
  return (
    <PagedList pages={usePages(shares['shares.list'], {})} empty={empty}>
      {(share) => (
        <article key={share.id} className={css.tile}>
          <div>
            <h2>
              <Link href={`/shares/${share.id}`}>
                <bdi>{nameOf(share) || text('social.post')}</bdi>
              </Link>
            </h2>
            <ShareFacts share={share} />
            <LostLink share={share} />
          </div>
        </article>
      )}
    </PagedList>
  )
}

function ShareFacts({ share }: { share: Share }) {
  const text = useText()
  const open = (['public', 'link'] as const).filter((kind) => share.policy[kind]).map((kind) => text(`social.audience.${kind}`))
  const excluded = share.people.filter(({ id }) => share.policy.except.includes(id))
  const included = [...share.circles, ...share.people.filter((person) => !excluded.includes(person))]
  return (
    <div className={css.row}>
      <span className={css.badge}>
        <ShareState share={share} />
      </span>
      <bdi className={css.soft}>{[...open, ...included.map(({ name }) => name)].join(', ')}</bdi>
      {excluded.length > 0 && (
        <span className={css.soft}>
          {text('social.policy.except')}: <bdi>{excluded.map(({ name }) => name).join(', ')}</bdi>
        </span>
      )}
      <span className={css.soft}>
        <TimeAgo time={share.created} />
      </span>
      {share.notTold && <NotTold {...share.notTold} />}
    </div>
  )
}

function ShareDetails({ id }: { id: string }) {
  const text = useText()
  const [, navigate] = useLocation()
  const { data: share, error } = useRead(shares['shares.get'], { share: id })
  if (!share) return <Pending error={error} />
  const { content, history } = share
  const isDraft = share.state === 'draft'
  return (
    <>
      <h1 dir="auto">{nameOf(share) || text('social.post')}</h1>
      <ShareFacts share={share} />
      <Recipients share={share} />
      <AwaitedDeletion share={share} />
      {!content && <GuestReplies share={id} />}
      {share.stakeholders.map(({ person, answer }) => (
        <PersonRow key={person.id} person={person}>
          <span className={css.badge}>{text(answer ? `social.answer.${answer}` : 'social.pending')}</span>
        </PersonRow>
      ))}
      {content && (
        <>
          <div className={css.row}>
            <ShareButton
              kind="primary"
              label={text(isDraft ? 'social.shares.review' : 'social.shares.edit')}
              source={share.source}
              share={share}
            />
            <ActionButton
              label={text(isDraft ? 'social.delete' : 'social.shares.revoke')}
              warning={text(isDraft ? 'social.final' : 'social.share.revoking')}
              action={async (call) => {
                await call(shares['shares.revoke'], { share: id })
                navigate('/shares')
              }}
            />
            {share.state === 'active' && (
              <Link href={`/post/${id}`} className={css.action}>
                {text('places.share.open')}
              </Link>
            )}
          </div>
          <KeepUp share={share} />
          <ShareLink share={share} />
          <GuestReplies share={id} />
          <ShareCard key={share.digest} id={id} post={{ content, highlight: share.highlight }} />
          <Fold title={text('social.shares.as')}>
            <ViewAs share={id} highlight={share.highlight} limited={Boolean(share.policy.maxViews)} />
          </Fold>
        </>
      )}
      {share.delivery?.lastingKey && (
        <Fold title={text('social.details')}>
          <p>{text('places.share.lasting-key', { names: share.delivery.lastingKey.map(({ name }) => name).join(', ') })}</p>
        </Fold>
      )}
      {history.length > 0 && (
        <Fold title={text('social.shares.history')}>
          {history.map(({ person, answer, time, statement }) => (
            <p key={statement}>
              <bdi>{person.name}</bdi>: {text(`social.answer.${answer}`)} · <TimeAgo time={time} />
            </p>
          ))}
        </Fold>
      )}
    </>
  )
}

function ViewAs({ share, ...card }: { share: string } & Pick<CardSource, 'highlight' | 'limited'>) {
  const text = useText()
  const [result, setResult] = useState<Output<(typeof shares)['shares.view-as']>>()
  return (
    <>
      <PersonPicker
        anyone
        label={text('social.check')}
        pick={async ({ id: who }, call) => setResult(await call(shares['shares.view-as'], { share, who }))}
      />
      <div>
        <ActionButton
          kind="quiet"
          label={text('places.share.visitor')}
          action={async (call) => setResult(await call(shares['shares.view-as'], { share }))}
        />
      </div>
      {result && (
        <Facts>
          {actions.map((action) => (
            <Fact key={action} name={text(`social.action.${action}`)}>
              {text(`social.decision.${result.decisions[action].reason ?? 'allowed'}`)}
            </Fact>
          ))}
        </Facts>
      )}
      {result?.content && <ShareCard id={share} post={{ ...card, content: result.content }} />}
    </>
  )
}
