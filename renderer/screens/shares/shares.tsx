import { useState } from 'react'
import { useIntl } from 'react-intl'
import { Link, useLocation } from 'wouter'
import type { Share } from '../../../node-core/contract/api/social/shares.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import type { CardSource } from '../../../node-core/contract/social/card.ts'
import { actions } from '../../../node-core/contract/social/policy.ts'
import { shownTitle } from '../../../node-core/text/shown-title.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { Fact, Facts } from '../../components/parts.tsx'
import { PagedList, Pending } from '../../components/social/controls.tsx'
import { AwaitedDeletion } from '../../components/social/links/awaited-deletion.tsx'
import { GuestReplies } from '../../components/social/links/guest-replies.tsx'
import { ShareLimits } from '../../components/social/links/share-limits.tsx'
import { PersonRow } from '../../components/social/people/person.tsx'
import { PersonPicker } from '../../components/social/people/person-picker.tsx'
import { ConfirmRevoking } from '../../components/social/sharing/other-posts.tsx'
import { RestoredLinks } from '../../components/social/sharing/restored-links.tsx'
import { revokeShares, useOpenLinksWarning } from '../../components/social/sharing/revoking.ts'
import { ShareButton } from '../../components/social/sharing/share-button.tsx'
import { ShareCard } from '../../components/social/sharing/share-card.tsx'
import { LostLink, ShareLink } from '../../components/social/sharing/share-link.tsx'
import { NotTold, Recipients, ShareState } from '../../components/social/sharing/share-state.tsx'
import DeviceDrafts, { UnfinishedCollection } from '../../components/social/sharing/unsent-drafts.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { KeepUp } from '../../components/social/updates/share-progress.tsx'
import { OwnTrouble } from '../../components/social/why-waiting.tsx'
import { WaitingChanges } from '../../components/waiting-changes.tsx'
import { usePages, useRead } from '../../queries/social.ts'
import { useWebAddress } from '../../queries/web-address.ts'
import { useWrite } from '../../queries/write.ts'

export default function SharesScreen({ id }: { id: string | undefined }) {
  const text = useText()
  const title = text('social.nav.shares')
  return (
    <ErrorSubject value="share">
      {id ? (
        <SocialPage back={<BackLink to="/shares" name={title} />}>
          <ShareDetails key={id} id={id} />
        </SocialPage>
      ) : (
        <SocialPage title={title}>
          <OwnTrouble />
          <WaitingChanges />
          <RestoredLinks />
          <DeviceDrafts />
          <UnfinishedCollection />
          <ShareList />
        </SocialPage>
      )}
    </ErrorSubject>
  )
}

const MAX_NAME = 80
/** A share has no name of its own if it is only pictures, or was revoked and its conversation deleted. */
function ShareName({ share: { title, summary, created } }: { share: Share }): string {
  const text = useText()
  const intl = useIntl()
  const name = shownTitle(title || summary)
  if (!name) return text('social.shares.unnamed', { time: intl.formatDate(created, { dateStyle: 'medium', timeStyle: 'short' }) })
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
                <bdi>
                  <ShareName share={share} />
                </bdi>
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
      <ShareLimits share={share} />
      {share.notTold && <NotTold {...share.notTold} />}
    </div>
  )
}

function ShareDetails({ id }: { id: string }) {
  const text = useText()
  const [, navigate] = useLocation()
  const { data: share, error } = useRead(shares['shares.get'], { share: id })
  const warnOfLinks = useOpenLinksWarning()
  const [isAsking, setAsking] = useState(false)
  // While a link may still open, this page stays, because it says so.
  const revoke = useWrite((call, ids: string[]) => revokeShares(call, ids), {
    confirm: warnOfLinks,
    done: (hosts) => hosts?.length === 0 && navigate('/shares'),
  })
  if (!share) return <Pending error={error} />
  const { content, history } = share
  const isDraft = share.state === 'draft'
  const ending = text(isDraft ? 'social.delete' : 'social.shares.revoke')
  function end(ids: string[]): void {
    setAsking(false)
    void revoke.run(ids)
  }
  return (
    <>
      <h1 dir="auto">
        <ShareName share={share} />
      </h1>
      <ShareFacts share={share} />
      <Recipients share={share} />
      <AwaitedDeletion share={share} />
      <ErrorNotice error={revoke.error} />
      {isAsking &&
        (isDraft ? (
          <Confirm title={ending} action={ending} danger close={() => setAsking(false)} confirm={() => end([id])}>
            <p>{text('social.final')}</p>
          </Confirm>
        ) : (
          <ConfirmRevoking id={id} confirm={end} close={() => setAsking(false)} />
        ))}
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
            {!isDraft && <ShareButton kind="plain" label={text('updates.again')} source={share.source} again={share} />}
            <Button aria-busy={revoke.isPending} onClick={() => setAsking(!revoke.isPending)}>
              {ending}
            </Button>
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
          <Disclosure title={text('social.shares.as')}>
            <ViewAs share={id} highlight={share.highlight} limited={Boolean(share.policy.maxViews)} />
          </Disclosure>
        </>
      )}
      {share.delivery?.lastingKey && (
        <Disclosure title={text('social.details')}>
          <p>{text('places.share.lasting-key', { names: share.delivery.lastingKey.map(({ name }) => name).join(', ') })}</p>
        </Disclosure>
      )}
      {history.length > 0 && (
        <Disclosure title={text('social.shares.history')}>
          {history.map(({ person, answer, time, statement }) => (
            <p key={statement}>
              <bdi>{person.name}</bdi>: {text(`social.answer.${answer}`)} · <TimeAgo time={time} />
            </p>
          ))}
        </Disclosure>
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
        action={async (call, { id: who }) => setResult(await call(shares['shares.view-as'], { share, who }))}
      />
      <div>
        <ActionButton
          kind="quiet"
          label={text('places.share.visitor')}
          action={(call) => call(shares['shares.view-as'], { share })}
          reload={false}
          done={setResult}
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
