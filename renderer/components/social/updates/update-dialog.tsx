/** Shows only what an update adds to a share, corrects or removes, and sends it. */

import { useMemo, useState } from 'react'
import { isUpToDate, shareUpdates, type UpdateChoices } from '../../../../node-core/contract/api/social/share-updates.ts'
import {
  MAX_HEADING_LENGTH,
  type PartHeading,
  type Share,
  type ShareSource,
} from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePreview } from '../../../queries/share-preview.ts'
import { Button } from '../../button.tsx'
import { Checkbox, Field } from '../../forms/fields.tsx'
import { useReturnFocus } from '../../hooks/use-return-focus.ts'
import { useThrottled } from '../../hooks/use-throttled.ts'
import { Notice } from '../../notice.tsx'
import { Pending } from '../controls.tsx'
import { nameOfHost } from '../links/host-choice.tsx'
import { useLinkPlan } from '../links/link-options.tsx'
import { ReviewDialog, SendButton } from '../review/review-dialog.tsx'
import { useReview } from '../review/use-review.ts'
import { OtherPosts, useOtherPosts } from '../sharing/other-posts.tsx'
import { Sent, useHandOut } from '../sharing/share-result.tsx'
import css from '../social.module.css'
import { useAudienceName } from './audience-name.ts'
import { Changes } from './changes.tsx'

interface Props {
  share: Share
  /** Starts with only the user's corrections. */
  corrects?: { hasNews: boolean } | undefined
  /** A part to add, with its suggested heading. */
  part?: PartHeading
  close(): void
  sent(): void
}

/** After a correction, offers the same for the conversation's other posts. */
export default function UpdateDialog(props: Props) {
  const text = useText()
  const [other, setOther] = useState<Share>()
  const [corrected, setCorrected] = useState<readonly string[]>([])
  const others = useOtherPosts(props.share.id).posts.filter(({ id }) => !corrected.includes(id))
  useReturnFocus()
  const share = other ?? props.share
  if (corrected.includes(share.id))
    return <OtherPosts posts={others} action={text('updates.correct')} open={setOther} close={props.sent} />
  const finish = (hasCorrected: boolean): void =>
    hasCorrected && others.some(({ id }) => id !== share.id) ? setCorrected([...corrected, share.id]) : props.sent()
  const step = other ? { share, corrects: { hasNews: false }, close: () => setOther(undefined) } : props
  return <Update key={share.id} {...step} finish={finish} />
}

function Update({ share, corrects, part, close, finish }: Omit<Props, 'sent'> & { finish(hasCorrected: boolean): void }) {
  const text = useText()
  const audience = useAudienceName(share)
  const isExposed = share.policy.public || share.policy.link
  const [choices, setChoices] = useState<UpdateChoices>({
    ...(isExposed && { hideSecrets: true }),
    ...(corrects && { newMessages: false }),
    ...(part && { add: [part] }),
  })
  const previewed = useThrottled(choices, 400)
  const input = { share: share.id, ...previewed }
  const { data, error, isReady, isCurrent, refetch, search, nameModel } = usePreview(
    'update',
    shareUpdates['shares.preview-update'],
    input,
  )
  function change(changes: ShareSource): void {
    const { keep, accept, redact, alt, hidePersonal, hideSecrets, unchecked, versions } = { ...choices, ...changes }
    // The share's own list of such files names the earlier ones, so a new one is left out as a unit.
    const leftOut = data?.files.filter(({ status, unit }) => status === 'unchecked' && unchecked?.includes(unit) === false) ?? []
    setChoices({
      ...choices,
      keep,
      accept,
      redact,
      alt,
      hidePersonal,
      hideSecrets,
      versions,
      omit: [...(choices.omit ?? []), ...leftOut.map(({ unit }) => unit)],
    })
  }
  const removes = Boolean(data?.removed.length)
  const changed = data && !error && !isUpToDate(data) ? data : undefined
  // The edit was of a turn that replaces a shared one, so it can go only with that turn.
  if (isCurrent && !changed && corrects?.hasNews && choices.newMessages === false) setChoices({ ...choices, newMessages: true })
  // An update cannot include other kinds of content, so the preview must not offer that.
  const preview = useMemo(
    () => (changed?.content.units.length || changed?.notUnderstood ? { ...changed, omitted: 0 } : undefined),
    [changed],
  )
  const hosted = share.hostedLink?.state === 'live' ? share.hostedLink : undefined
  const isCorrection = corrects !== undefined && choices.newMessages === false
  const title = text(part ? 'updates.part' : isCorrection ? 'updates.correct' : 'updates.title')
  const review = useReview({ preview, source: choices, change, isCurrent: isCurrent && previewed === choices })
  const links = useLinkPlan({ policy: share.policy, hasInvite: false, isFollowed: false, share })
  const { sent: result, handOut } = useHandOut(share.link)
  const [hasCorrected, setCorrected] = useState(false)
  if (result) return <Sent sent={result} close={() => finish(hasCorrected)} />
  return (
    <ReviewDialog
      title={title}
      close={close}
      review={review}
      search={search}
      policy={share.policy}
      notice={
        !data || error ? (
          <Pending error={error} />
        ) : (
          !changed && <p>{text(isCorrection ? 'updates.correct.none' : 'updates.current')}</p>
        )
      }
      actions={
        <>
          <Button onClick={close}>{text('app.cancel')}</Button>
          <SendButton
            review={review}
            isExposed={isExposed}
            disabled={!isReady || previewed !== choices || !changed}
            label={
              part
                ? text('updates.part.add')
                : isCorrection || removes || !data?.messages
                  ? title
                  : text('updates.add', { count: data.messages })
            }
            action={(call) =>
              call(shareUpdates['shares.update'], { ...input, nameModel, digest: data?.digest, replace: removes })
            }
            // The conversation may have grown since the preview.
            failed={() => refetch()}
            done={(saved) => {
              const upload = links.uploadOf(saved, undefined)
              setCorrected(removes)
              if (upload) handOut({ share: saved, upload })
              else finish(removes)
            }}
          />
        </>
      }
    >
      <p className={css.soft}>{text('updates.same', { audience })}</p>
      {hosted && (
        <Notice kind="warning">
          <p>{text('updates.link', { host: nameOfHost(hosted.host) })}</p>
        </Notice>
      )}
      {share.stakeholders.length > 0 && (
        <Notice kind="warning">
          <p>{text(share.rule === 'author' ? 'updates.consent' : 'updates.consent.waits')}</p>
        </Notice>
      )}
      {part && (
        <Field
          label={text('updates.part.heading')}
          limit={MAX_HEADING_LENGTH}
          value={choices.add?.[0]?.text ?? ''}
          onChange={({ target }) => setChoices({ ...choices, add: [{ items: part.items, text: target.value }] })}
        />
      )}
      {changed && <Changes preview={changed} />}
      {corrects?.hasNews && (
        <Checkbox
          label={text('updates.correct.more')}
          checked={choices.newMessages !== false}
          onChange={({ target }) => setChoices({ ...choices, newMessages: target.checked })}
        />
      )}
    </ReviewDialog>
  )
}
