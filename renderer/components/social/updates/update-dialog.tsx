/** Shows only what an update adds to a share or removes from it, and sends it. */
import { useState } from 'react'
import { shareUpdates, type UpdateChoices } from '../../../../node-core/contract/api/social/share-updates.ts'
import type { Share, ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { countMessages } from '../../../../node-core/contract/social/turns.ts'
import { plainLine } from '../../../../node-core/text/strip-markdown.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePreview } from '../../../queries/share-preview.ts'
import { Button } from '../../button.tsx'
import { useThrottled } from '../../hooks/use-throttled.ts'
import { Notice } from '../../notice.tsx'
import { Pending } from '../controls.tsx'
import { NewLinkNotice, useLinkPlan } from '../links/link-options.tsx'
import { ReviewDialog, SendButton } from '../review/review-dialog.tsx'
import { useReview } from '../review/use-review.ts'
import { Sent, useHandOut } from '../share-result.tsx'
import css from '../social.module.css'
import { useAudienceName } from './audience-name.ts'

export default function UpdateDialog({ share, close, sent }: { share: Share; close(): void; sent(): void }) {
  const text = useText()
  const audience = useAudienceName(share)
  const isExposed = share.policy.public || share.policy.link
  const [choices, setChoices] = useState<UpdateChoices>(isExposed ? { hideSecrets: true } : {})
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
  const hasNews = data !== undefined && (data.turns > 0 || Boolean(data.notUnderstood))
  const preview = hasNews && !error ? data : undefined
  const review = useReview({ preview, source: choices, change, isCurrent: isCurrent && previewed === choices })
  const links = useLinkPlan({ policy: share.policy, hasInvite: false, isFollowed: false, share })
  const { sent: result, handOut } = useHandOut(share.link)
  if (result) return <Sent sent={result} close={sent} />
  return (
    <ReviewDialog
      title={text('updates.title')}
      close={close}
      review={review}
      search={search}
      policy={share.policy}
      notice={!data || error ? <Pending error={error} /> : !hasNews && !removes && <p>{text('updates.current')}</p>}
      actions={
        <>
          <Button onClick={close}>{text('app.cancel')}</Button>
          <SendButton
            review={review}
            isExposed={isExposed}
            disabled={!isReady || previewed !== choices || (!hasNews && !removes)}
            label={removes || !data?.messages ? text('updates.title') : text('updates.add', { count: data.messages })}
            action={(call) =>
              call(shareUpdates['shares.update'], { ...input, nameModel, digest: data?.digest, replace: removes })
            }
            // The conversation may have grown since the preview.
            failed={() => refetch()}
            done={(saved) => {
              const upload = links.uploadOf(saved, undefined)
              if (upload) handOut({ share: saved, upload })
              else sent()
            }}
          />
        </>
      }
    >
      {share.hostedLink?.state === 'live' ? <NewLinkNotice /> : <p className={css.soft}>{text('updates.same', { audience })}</p>}
      {data && removes && !error && (
        <>
          <Notice kind="warning">
            <p>{text('updates.removed', { count: Math.max(1, countMessages(data.removed)) })}</p>
          </Notice>
          <div className={css.card}>
            {[...new Set(data.removed.slice(0, 20).map((unit) => plainLine(unit.text || (unit.name ?? ''), 300)))].map((line) => (
              <p key={line} dir="auto">
                {line}
              </p>
            ))}
          </div>
        </>
      )}
    </ReviewDialog>
  )
}
