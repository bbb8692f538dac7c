/** One offered session: its tick, its line of finds, and the same preview as in the share dialog. */
import { useEffect, useMemo, useState } from 'react'
import { useIntl } from 'react-intl'
import type { z } from 'zod'
import type { SharePreview } from '../../../node-core/contract/api/social/share-preview.ts'
import { type ShareSource, shares } from '../../../node-core/contract/api/social/shares.ts'
import type { Offer } from '../../../node-core/contract/api/social/team.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useClock } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { Button } from '../../components/button.tsx'
import { DotSeparated } from '../../components/dotted.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { sourceName } from '../../components/format/source-name.ts'
import { Checkbox } from '../../components/forms/fields.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { OutcomeText } from '../../components/outcome-line.tsx'
import { ReviewDialog } from '../../components/social/review/review-dialog.tsx'
import { useFindsLine } from '../../components/social/review/review-line.tsx'
import { useReview } from '../../components/social/review/use-review.ts'
import { defaultRule, localRegion } from '../../components/social/sharing/share-draft.ts'
import { ShareSteps, withSteps } from '../../components/social/sharing/share-steps.tsx'
import social from '../../components/social/social.module.css'
import { usePreview } from '../../queries/share-preview.ts'
import css from './project.module.css'

export interface RowState {
  isChecking: boolean
  /** What to send. Present only while the row is ticked and its preview is current. */
  input: z.input<(typeof shares)['shares.create']['input']> | undefined
}
interface Props {
  offer: Offer
  /** Rows are checked one after the other. */
  isNext: boolean
  /** Why the last attempt to share it failed. */
  refusal: unknown
  report(conversation: ConversationId, state: RowState): void
  skip(): void
}

/** Why a session starts unticked. A secret counts even when it is hidden, because others like it may have been missed. */
function doubtAbout({ redactions, uncertain, files, documents, notUnderstood }: SharePreview): 'secret' | 'unread' | undefined {
  const isSecret = [...redactions, ...uncertain].some(({ kind, detail, personal }) => kind === 'secret' && !detail && !personal)
  if (isSecret) return 'secret'
  return notUnderstood?.length || documents?.length || files.some(({ attachment }) => attachment !== undefined)
    ? 'unread'
    : undefined
}

export function OfferRow({ offer, isNext, refusal, report, skip }: Props) {
  const text = useText()
  const intl = useIntl()
  const now = useClock()
  const { conversation, circle } = offer
  const [{ sharedSteps }] = usePreference()
  const [source, setSource] = useState<ShareSource>(() => ({
    items: [conversation],
    region: localRegion(),
    unchecked: [],
    ...(offer.summary && { summary: true }),
    ...withSteps({}, sharedSteps),
  }))
  const [hasStarted, setStarted] = useState(false)
  if (isNext && !hasStarted) setStarted(true)
  const preview = usePreview('offer-preview', shares['shares.preview'], source, hasStarted)
  const { data, isReady, nameModel, refetch } = preview
  const change = (more: ShareSource): void => setSource({ ...source, ...more })
  const review = useReview({ preview: data, source, change, isCurrent: preview.isCurrent })
  const findsLine = useFindsLine(review)
  const [isOpen, setOpen] = useState(false)

  // A tick stands for the content that was there at the time. After a refusal, the user must tick what is there now.
  const [choice, setChoice] = useState<{ isTicked: boolean; after: unknown }>()
  useEffect(() => {
    if (refusal) void refetch()
  }, [refusal, refetch])
  const doubt = data && doubtAbout(data)
  const isTicked = choice && choice.after === refusal ? choice.isTicked : Boolean(data) && !doubt && !refusal
  const policy = useMemo(() => ({ circles: [circle.id] }), [circle.id])
  const isChecking = !isReady && !preview.error && !(preview.search.progress?.state === 'failed' && preview.isCurrent)
  useEffect(() => {
    const input =
      isTicked && isReady && data ? { ...source, policy, nameModel, digest: data.digest, rule: defaultRule(data) } : undefined
    report(conversation, { isChecking, input })
  }, [conversation, report, isChecking, isTicked, isReady, data, source, policy, nameModel])

  const title = offer.title ?? text('team.untitled')
  const needsModel = !isReady && !isChecking && !preview.error
  return (
    <article className={css.offer} aria-label={title}>
      <Checkbox
        label={title}
        checked={isTicked && !needsModel && !preview.error}
        disabled={!isReady}
        onChange={({ target }) => setChoice({ isTicked: target.checked, after: refusal })}
      />
      {offer.outcome?.[0] && <OutcomeText>{offer.outcome[0]}</OutcomeText>}
      <p className={social.soft}>
        <DotSeparated
          facts={[
            text('team.offers.to', { circle: circle.name }),
            offer.project.name !== circle.name && offer.project.name,
            sourceName(offer.source, text),
            formatWhen(offer.updated, now(), intl),
          ]}
        />
      </p>
      {data && (
        <p className={social.soft}>
          {doubt && <b className={css.doubt}>{text(`team.offers.doubt.${doubt}`)} </b>}
          {needsModel && <b className={css.doubt}>{text('team.offers.doubt.model')} </b>}
          {findsLine}
        </p>
      )}
      <ErrorNotice error={preview.error ?? refusal} />
      <div className={social.row}>
        <Button disabled={!data} onClick={() => setOpen(true)}>
          {text('team.offers.preview')}
        </Button>
        <Button kind="quiet" onClick={skip}>
          {text('team.offers.skip')}
        </Button>
      </div>
      {isOpen && (
        <ReviewDialog
          title={title}
          close={() => setOpen(false)}
          review={review}
          search={preview.search}
          policy={policy}
          hint={text('team.offers.to', { circle: circle.name })}
          actions={
            <Button kind="primary" onClick={() => setOpen(false)}>
              {text('app.done')}
            </Button>
          }
        >
          {data?.steps ? <ShareSteps count={data.steps} source={source} change={change} /> : null}
        </ReviewDialog>
      )}
    </article>
  )
}
