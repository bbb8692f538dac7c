/** Previews a share exactly as the node will send it, then creates or edits it. */
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { type PolicyInput, type Share, type ShareSource, shares } from '../../../node-core/contract/api/shares.ts'
import { consentRule } from '../../../node-core/contract/policy.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language.tsx'
import { type Action, useProfile } from '../../queries/social.ts'
import { Button } from '../button.tsx'
import dialog from '../dialog.module.css'
import { ErrorNotice } from '../notice.tsx'
import { useThrottled } from '../use-throttled.ts'
import { ActionButton, Field, Fold, Modal, Select, TextArea } from './controls.tsx'
import { NeedsProfile } from './profile-form.tsx'
import { ShareChecks } from './share-checks.tsx'
import { ShareAsFile } from './share-file.tsx'
import { ShareLink } from './share-link.tsx'
import { Audience, PeopleField, PolicyFields } from './share-policy.tsx'
import { ContentOptions, Preview } from './share-preview.tsx'
import css from './social.module.css'
import { NetworkOff } from './social-page.tsx'

export default function ShareDialog({
  initial,
  share,
  close,
}: {
  initial: ShareSource
  share: Share | undefined
  close: () => void
}) {
  const text = useText()
  const client = useClient()
  // An edit sends only its changes. Naming the conversation again would add the messages written since it was shared.
  const [changes, setChanges] = useState<ShareSource>(share ? {} : { region: localRegion(), ...initial })
  const source = { ...initial, ...changes }
  const [policy, setPolicy] = useState<PolicyInput>(share && share.state !== 'draft' ? share.policy : {})
  const [chosenRule, setRule] = useState(share?.rule)
  const [sent, setSent] = useState<Share>()
  const change = (more: ShareSource): void => setChanges((current) => ({ ...current, ...more }))
  const previewed = useThrottled(changes, 400)
  const enabled = Boolean(useProfile().data?.profile && (source.items?.length || (previewed.comment ?? initial.comment)?.trim()))
  const preview = useQuery({
    queryKey: ['share-preview', share?.id, previewed],
    queryFn: ({ signal }) => client.call(shares['shares.preview'], { ...previewed, share: share?.id }, signal),
    placeholderData: keepPreviousData,
    gcTime: 0,
    enabled,
  })
  // Wait for consent if everyone involved can give it. A quoted author has already allowed quoting.
  const involved = preview.data?.stakeholders ?? []
  const canWait = involved.every(({ reachable }) => reachable) && involved.some(({ reason }) => reason !== 'quoted')
  const rule = chosenRule ?? (canWait || source.stakeholders?.length ? 'unanimous' : 'author')
  const hasAudience = policy.public || policy.link || policy.circles?.length || policy.people?.length
  const ready = hasAudience && enabled && preview.isSuccess && !preview.isPlaceholderData && previewed === changes
  const send: Action = async (call) => {
    const input = { ...changes, policy, rule, digest: preview.data?.digest }
    const saved = await (share
      ? call(shares['shares.edit'], { share: share.id, ...input })
      : call(shares['shares.create'], input))
    setSent(saved.state === 'draft' ? await call(shares['shares.confirm'], { share: saved.id, digest: input.digest }) : saved)
  }
  if (sent)
    return (
      <Modal key="sent" title={text(`social.state.${sent.state}`)} close={close}>
        <ShareLink share={sent} />
        <p>{text('social.share.manage')}</p>
        <div className={dialog.actions}>
          <Button kind="primary" onClick={close}>
            {text('app.done')}
          </Button>
        </div>
      </Modal>
    )
  return (
    <Modal title={text('social.share')} close={close}>
      <NeedsProfile>
        <NetworkOff />
        <TextArea
          label={text('social.share.comment')}
          maxLength={5000}
          value={source.comment ?? ''}
          onChange={({ target }) => change({ comment: target.value })}
        />
        {preview.error && <ErrorNotice error={preview.error} />}
        {enabled && preview.data && <Preview preview={preview.data} source={source} change={change} />}
        {enabled && preview.data && <ShareChecks preview={preview.data} source={source} change={change} policy={policy} />}
        {involved.length > 0 && (
          <p className={css.soft}>
            {text('social.rule')}: {text(`social.rule.${rule}`)}
          </p>
        )}
        <Audience policy={policy} change={setPolicy} />
        <Fold title={text('social.share.options')}>
          <Field
            label={text('social.share.title')}
            maxLength={1000}
            value={source.title ?? preview.data?.content.title ?? ''}
            onChange={({ target }) => change({ title: target.value })}
          />
          <ContentOptions source={source} change={change} />
          <PolicyFields policy={policy} change={setPolicy} />
          <PeopleField
            label={text('social.share.ask')}
            value={source.stakeholders}
            change={(stakeholders) => change({ stakeholders })}
          />
          <Select
            label={text('social.rule')}
            value={rule}
            onChange={({ target }) => setRule(consentRule.parse(target.value))}
            options={consentRule.options.map((one) => [one, text(`social.rule.${one}`)])}
          />
        </Fold>
        <p className={css.soft}>{text(policy.public ? 'social.share.public' : 'social.share.private')}</p>
      </NeedsProfile>
      <div className={`${dialog.actions} ${css.footer}`}>
        <p className={css.soft}>{text('social.share.keep')}</p>
        <Button onClick={close}>{text('app.cancel')}</Button>
        {Boolean(source.items?.length) && <ShareAsFile source={{ ...source, stakeholders: undefined }} />}
        <ActionButton
          kind="primary"
          disabled={!ready}
          label={text(share && share.state !== 'draft' ? 'social.save' : 'social.share')}
          action={send}
        />
      </div>
    </Modal>
  )
}

/** The browser's country, whose national phone numbers are redacted too. */
const localRegion = (): string | undefined => /-([A-Z]{2})\b/.exec(navigator.language)?.[1]
