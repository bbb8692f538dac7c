/** Shows only what an update adds to a share or removes from it, and sends it. */
import { useState } from 'react'
import { shareUpdates, type UpdateChoices } from '../../../../node-core/contract/api/social/share-updates.ts'
import type { Share, ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePreview } from '../../../queries/share-preview.ts'
import { Button } from '../../button.tsx'
import { useThrottled } from '../../hooks/use-throttled.ts'
import { Notice } from '../../notice.tsx'
import dialog from '../../overlays/dialog.module.css'
import { ActionButton, Modal, Pending } from '../controls.tsx'
import { PostBody } from '../post-body.tsx'
import { ShareChecks } from '../share-checks.tsx'
import { Preview } from '../share-preview.tsx'
import css from '../social.module.css'
import { useAudienceName } from './audience-name.ts'

export default function UpdateDialog({ share, close, sent }: { share: Share; close(): void; sent(): void }) {
  const text = useText()
  const audience = useAudienceName(share)
  const [choices, setChoices] = useState<UpdateChoices>({})
  const previewed = useThrottled(choices, 400)
  const input = { share: share.id, ...previewed }
  const { data, error, isReady, refetch, search, nameModel } = usePreview('update', shareUpdates['shares.preview-update'], input)
  function change(changes: ShareSource): void {
    const { keep, accept, redact, alt, hidePersonal, unchecked } = { ...choices, ...changes }
    // The share's own list of such files names the earlier ones, so a new one is left out as a unit.
    const leftOut = data?.files.filter(({ status, unit }) => status === 'unchecked' && unchecked?.includes(unit) === false) ?? []
    setChoices({ keep, accept, redact, alt, hidePersonal, omit: [...(choices.omit ?? []), ...leftOut.map(({ unit }) => unit)] })
  }
  const removes = Boolean(data?.removed.length)
  return (
    <Modal title={text('updates.title')} close={close}>
      {data && !error ? (
        <>
          <p className={css.soft}>{text('updates.same', { audience })}</p>
          {removes && (
            <Notice kind="warning">
              <p>{text('updates.removed', { count: data.removedTurns })}</p>
            </Notice>
          )}
          {removes && (
            <div className={css.card}>
              <PostBody content={{ units: data.removed, attachments: [] }} limit={20} loadFile={async () => new Blob()} />
            </div>
          )}
          <ShareChecks search={search} preview={data} source={choices} change={change} policy={share.policy} />
          {data.turns > 0 ? (
            <Preview preview={data} source={choices} change={change} />
          ) : (
            !removes && !data.notUnderstood && <p>{text('updates.current')}</p>
          )}
        </>
      ) : (
        <Pending error={error} />
      )}
      <div className={`${dialog.actions} ${css.footer}`}>
        <Button onClick={close}>{text('app.cancel')}</Button>
        <ActionButton
          kind="primary"
          disabled={!data || !isReady || previewed !== choices || (data.turns === 0 && !removes && !data.notUnderstood)}
          label={removes || !data?.turns ? text('updates.title') : text('updates.add', { count: data.turns })}
          action={async (call) => {
            try {
              await call(shareUpdates['shares.update'], { ...input, nameModel, digest: data?.digest, replace: removes })
            } catch (cause) {
              // The conversation may have grown since the preview.
              void refetch()
              throw cause
            }
            sent()
          }}
        />
      </div>
    </Modal>
  )
}
