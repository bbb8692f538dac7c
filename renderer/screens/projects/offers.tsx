/** The sessions that wait to be shared. Nothing is sent but by the Share button, and then exactly what was previewed. */
import { useCallback, useState } from 'react'
import { Link } from 'wouter'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { type Offer, team } from '../../../node-core/contract/api/social/team.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Pending } from '../../components/social/controls.tsx'
import social from '../../components/social/social.module.css'
import { Back, NetworkOff, SocialPage } from '../../components/social/social-page.tsx'
import { useSnapshot } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'
import { OfferRow, type RowState } from './offer-row.tsx'
import css from './project.module.css'

const OFFERS_PER_REVIEW = 20

export default function OffersScreen() {
  const text = useText()
  // The list must not change while it is reviewed: a row that appeared just before the press would be sent unseen.
  const { data, error } = useSnapshot('offers', team['offers.list'], {})
  const [first, setFirst] = useState<Offer[]>()
  if (data && !first) setFirst(data.items)
  return (
    <ErrorSubject value="share">
      <SocialPage title={text('team.offers')} back={<Back to="/feed" />}>
        {first ? <Review offers={first} /> : <Pending error={error} />}
      </SocialPage>
    </ErrorSubject>
  )
}

function Review({ offers }: { offers: readonly Offer[] }) {
  const text = useText()
  const [end, setEnd] = useState(OFFERS_PER_REVIEW)
  const [answers, setAnswers] = useState<Record<string, 'shared' | 'skipped'>>({})
  const [states, setStates] = useState<Record<string, RowState>>({})
  const [errors, setErrors] = useState<Record<string, unknown>>({})
  const report = useCallback((id: ConversationId, state: RowState) => setStates((now) => ({ ...now, [id]: state })), [])
  const answer = (ids: readonly string[], as: 'shared' | 'skipped'): void =>
    setAnswers((now) => ({ ...now, ...Object.fromEntries(ids.map((id) => [id, as])) }))

  const rows = offers.slice(0, end).filter(({ conversation }) => !answers[conversation])
  const idsWhere = (test: (state: RowState | undefined) => boolean): ConversationId[] =>
    rows.flatMap(({ conversation }) => (test(states[conversation]) ? conversation : []))
  const checking = idsWhere((state) => !state || state.isChecking)
  const ticked = idsWhere((state) => state?.input !== undefined)
  const unticked = idsWhere((state) => state?.isChecking === false && !state.input)
  const shared = Object.values(answers).filter((as) => as === 'shared').length

  const skip = useWrite(team['offers.skip'], { answered: (_, { conversations }) => answer(conversations, 'skipped') })
  const share = useWrite(async (call, ids: readonly ConversationId[]) => {
    for (const id of ids) {
      const input = states[id]?.input
      if (!input) continue
      await call(shares['shares.create'], input).then(
        () => answer([id], 'shared'),
        (error: unknown) => setErrors((now) => ({ ...now, [id]: error })),
      )
    }
  })

  return (
    <>
      {shared > 0 && (
        <Notice>
          <p>
            {text('team.offers.shared', { count: shared })} <Link href="/shares">{text('team.offers.delivery')}</Link>
          </p>
        </Notice>
      )}
      {rows.length === 0 && offers.length <= end && (
        <Empty title={text('team.offers.none')}>{text('team.offers.none.text')}</Empty>
      )}
      {rows.length > 0 && <p className={social.soft}>{text('team.offers.lead')}</p>}
      {rows.length > 0 && <NetworkOff />}
      <fieldset className={css.offers} disabled={share.isPending} aria-label={text('team.offers')}>
        {rows.map((offer) => (
          <OfferRow
            key={offer.conversation}
            offer={offer}
            isNext={checking[0] === offer.conversation}
            refusal={errors[offer.conversation]}
            report={report}
            skip={() => skip.run({ conversations: [offer.conversation] })}
          />
        ))}
      </fieldset>
      {offers.length > end && <Button onClick={() => setEnd(end + OFFERS_PER_REVIEW)}>{text('social.more')}</Button>}
      <ErrorNotice error={skip.error} />
      {rows.length > 0 && (
        <div className={css.footer}>
          <p className={social.soft} role="status">
            {checking.length > 0 && text('team.offers.checking', { count: checking.length })}
          </p>
          {unticked.length > 1 && (
            <Button disabled={share.isPending} onClick={() => skip.run({ conversations: unticked })}>
              {text('team.offers.skip-unticked')}
            </Button>
          )}
          <Button
            kind="primary"
            disabled={ticked.length === 0 || checking.length > 0}
            aria-busy={share.isPending}
            onClick={() => share.isPending || share.run(ticked)}
          >
            {text('team.offers.share', { count: ticked.length })}
          </Button>
        </div>
      )}
    </>
  )
}
