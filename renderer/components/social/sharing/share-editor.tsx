/** Previews a share exactly as the node will send it, then creates or edits it. */

import { type ReactNode, useMemo, useState } from 'react'
import { shareInvites } from '../../../../node-core/contract/api/social/share-invites.ts'
import { type PolicyInput, type Share, type ShareSource, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { consentRule } from '../../../../node-core/contract/social/policy.ts'
import { outsideAudience } from '../../../../node-core/contract/social/saved-copy.ts'
import { withChips } from '../../../../node-core/view/hidden-detail.ts'
import { useClock } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useIsAway } from '../../../app/offline-context.tsx'
import { usePreference } from '../../../app/preferences-context.tsx'
import type { Call } from '../../../client.ts'
import { usePhoneLink } from '../../../queries/delta-chat.ts'
import { usePreview } from '../../../queries/share-preview.ts'
import { useProfile } from '../../../queries/social.ts'
import { useWebAddress } from '../../../queries/web-address.ts'
import { Button } from '../../button.tsx'
import { errorText } from '../../errors.ts'
import { Disclosure } from '../../forms/disclosure.tsx'
import { Checkbox, Field, Select, TextArea } from '../../forms/fields.tsx'
import { limitOf } from '../../forms/limits.ts'
import { useThrottled } from '../../hooks/use-throttled.ts'
import { Loading } from '../../loading.tsx'
import { More, Rare } from '../../more.tsx'
import { ErrorNotice } from '../../notice.tsx'
import { useToast } from '../../overlays/toasts.tsx'
import { usePhonesLeftOut, useReachesPhones } from '../delta-chat/notices.tsx'
import { reveal } from '../links/host-choice.tsx'
import { LinkOptions, useLinkPlan } from '../links/link-options.tsx'
import { usePageNotes } from '../links/page-notes.tsx'
import { PartList } from '../parts/part-list.tsx'
import { NeedsProfile } from '../people/needs-profile.tsx'
import { ReviewDialog, SendButton } from '../review/review-dialog.tsx'
import { conversationOf } from '../review/trim.ts'
import { useReview } from '../review/use-review.ts'
import css from '../social.module.css'
import { NetworkOff } from '../social-page.tsx'
import { FollowChoice, type FollowMode, setFollowing } from '../updates/follow-choice.tsx'
import EarlierShares from '../updates/share-progress.tsx'
import { CircleHints } from './circle-hints.tsx'
import { ContentOptions, includesOtherParts } from './content-options.tsx'
import { AttachConversation } from './conversation-picker.tsx'
import { CopyLimits, SavedTexts } from './saved-texts.tsx'
import own from './share.module.css'
import { Audience, type AudienceChoice, SentAudience } from './share-audience.tsx'
import { defaultRule, firstPolicy, localRegion, type Opening, type ShareDraft, useEditShare } from './share-draft.ts'
import { ShareAsFile } from './share-file.tsx'
import { Invitees, type SentShare, useLacksAddress } from './share-invite.tsx'
import { NeedsAddress } from './share-link.tsx'
import { Pictures } from './share-pictures.tsx'
import { changedIn, PeopleField, PolicyFields } from './share-policy.tsx'
import { LiveState, type Saved } from './share-result.tsx'
import { ShareSteps, withSteps } from './share-steps.tsx'

export interface DialogProps extends Opening {
  /** Shown above the fields. */
  note?: ReactNode
  /** Called once the node has the share. The dialog may stay open, to hand out a link. */
  shared?: (() => void) | undefined
  close: () => void
}

/** Whether a choice can take words out of a post. */
const hides = (choice: string): boolean => ['redact', 'accept', 'keep', 'hidePersonal', 'attachments', 'include'].includes(choice)

/** Leaves out the conversation, and the choices that repeat its text. */
const noItems: ShareSource = { items: [], highlight: '', highlightUnit: undefined, cardUnit: undefined, summary: false }

interface EditorProps extends DialogProps {
  /** What the user has just hidden in another post of the conversation. */
  hidden: ShareSource | undefined
  shareAgain(share: Share): void
  /** Replaces `close` after an edit that changed the content. */
  changed(source: ShareSource): void
  draft: ShareDraft
  hasDraft: boolean
  save(draft: ShareDraft | undefined): void
  finish(): void
  handOut(saved: Saved, hiding: ShareSource | undefined): void
}

export function Editor(props: EditorProps) {
  const { initial, share, again, note, shared, close, draft, hasDraft, save, finish, handOut } = props
  /** The post whose selection stays as it is. */
  const earlier = share ?? again
  const text = useText()
  const now = useClock()
  // An edit sends only its changes. Naming the conversation again would add the messages written since it was shared.
  const [base, setBase] = useState<ShareSource>(
    earlier ? { ...props.hidden } : { region: localRegion(), unchecked: [], ...initial },
  )
  const isEdit = share !== undefined && share.state !== 'draft'
  const policy: PolicyInput = draft.policy ?? firstPolicy(props, now())
  const { invite } = draft
  const isExposed = Boolean(policy.public || policy.link || invite)
  const hidesSecrets = isExposed && !(isEdit && (share.policy.public || share.policy.link))
  const isLeftOut = draft.leftOut === true
  const changes = useMemo(
    () => ({ ...base, ...(hidesSecrets && { hideSecrets: true }), ...draft.changes, ...(isLeftOut && noItems) }),
    [base, hidesSecrets, draft.changes, isLeftOut],
  )
  const source = { ...initial, ...changes }
  const hiding = isEdit && Object.keys(changes).some(hides) ? changes : undefined
  const choose = (choice: AudienceChoice): void => save({ ...draft, ...choice })
  const change = (more: ShareSource): void => save({ ...draft, changes: { ...draft.changes, ...more } })
  const previewed = useThrottled(changes, 400)
  const items = draft.attached ? [draft.attached] : isLeftOut ? [] : initial.items
  const hasItems = Boolean(items?.length)
  const conversation = earlier ? undefined : conversationOf(items)
  const attach = (id: ConversationId | undefined): void =>
    save({ ...draft, attached: id, changes: { comment: source.comment, pictures: source.pictures, ...(id && { items: [id] }) } })
  const hasContent = ({ items, comment, pictures }: ShareSource): boolean =>
    Boolean(hasItems ? items?.length : comment?.trim() || pictures?.length)
  const hasProfile = Boolean(useProfile().data?.profile)
  const isWritten = hasContent({ ...initial, ...previewed })
  // A quote is shown, with its warning, before anything is typed.
  const enabled = isWritten || Boolean(source.quote)
  const request = { ...previewed, share: share?.id, from: again?.id }
  const preview = usePreview('share-preview', shares['shares.preview'], request, enabled)
  const shown = enabled ? preview.data : undefined
  // Only a preview shows that this is an agent's session. The remembered choice applies from then on.
  const [{ sharedSteps }] = usePreference()
  if (!earlier && shown?.steps && !base.include && sharedSteps !== 'none') setBase({ ...base, ...withSteps(base, sharedSteps) })
  // An edit may narrow a share from an earlier release, so there the node decides.
  const refused = isEdit ? [] : outsideAudience(shown?.saved ?? [], { ...policy, link: policy.link || invite !== undefined })
  function leaveOutSaved(): void {
    const rest = source.items?.filter((item) => !refused.some(({ conversation }) => item.startsWith(conversation))) ?? []
    // The title repeats the text. What the user has hidden or trimmed stays, also for putting the conversation back.
    const kept = { ...draft.changes, title: undefined }
    if (rest.length === 0 && !draft.attached) save({ ...draft, leftOut: true, changes: kept })
    else save({ ...draft, attached: undefined, changes: { ...kept, ...noItems, items: rest } })
  }
  const involved = shown?.stakeholders ?? []
  const rule = draft.rule ?? earlier?.rule ?? (source.stakeholders?.length ? 'unanimous' : defaultRule(shown))
  const hasInvite = Boolean(invite) || (share?.noRecipients === 'invited' && share.policy.circles.length === 0)
  const hasAudience =
    policy.public || hasInvite || policy.friends || policy.link || policy.circles?.length || policy.people?.length
  const isEmpty = hasItems && shown?.parts.shared === 0 && !source.comment?.trim()
  const isCurrent = isWritten && !isEmpty && preview.isReady && previewed === changes
  const [follow, setFollow] = useState<FollowMode>('off')
  const toast = useToast()
  const isAway = useIsAway()
  const phoneLink = usePhoneLink()
  const plan = useLinkPlan({ policy, hasInvite: invite !== undefined, isFollowed: follow !== 'off', share })
  const guestReplies = draft.guestReplies ?? share?.guestReplies ?? true
  const edit = useEditShare(initial, share)
  async function send(call: Call): Promise<Saved> {
    const input = {
      ...changes,
      policy: plan.usesHost ? { ...policy, link: true } : policy,
      guestReplies,
      rule,
      digest: preview.data?.digest,
      nameModel: preview.nameModel,
    }
    await plan.agree(call)
    const saved: SentShare = await (share
      ? edit(call, { share: share.id, ...input })
      : invite
        ? call(shareInvites['shares.invite'], { ...input, ...invite, ...phoneLink, from: again?.id, phone: !policy.maxViews })
        : call(shares['shares.create'], { ...input, from: again?.id, key: draft.key }))
    const sent = saved.state === 'draft' ? await call(shares['shares.confirm'], { share: saved.id, digest: input.digest }) : saved
    // The share exists now, so a failure to follow must not invite sending it again.
    if (follow !== 'off' && sent.conversation)
      await setFollowing(call, sent.id, follow, policy).catch((error) => toast({ words: errorText(error, text) }))
    return { share: { ...sent, ...(saved.invite && { invite: saved.invite }) }, upload: plan.uploadOf(sent, saved.invite?.link) }
  }
  /** Whether an invite or a new link has yet to be passed on. */
  const needsHandOut = ({ share: sent, upload }: Saved): boolean =>
    Boolean(invite || upload || (sent.link && sent.link !== share?.link))
  // A plain post is its own preview, unless something in it changes or needs attention.
  const needsPreview =
    shown && (hasItems || source.quote || shown.redactions.length > 0 || shown.uncertain.length > 0 || involved.length > 0)
  const review = useReview({
    preview: needsPreview ? shown : undefined,
    source,
    change,
    isCurrent: preview.isCurrent && previewed === changes,
    keepsSelection: earlier !== undefined,
  })
  const lacksAddress = useLacksAddress(invite !== undefined)
  const isOnWeb = useWebAddress(policy.public === true)?.state !== 'none'
  const asksConsent = Boolean(source.stakeholders?.length) || (shown !== undefined && rule !== defaultRule(shown))
  const hasOptions =
    asksConsent || Boolean(source.warning) || includesOtherParts(source) || Object.values(changedIn(policy)).includes(true)
  const isSearching = preview.search.isUnfinished && !preview.search.isSkipped
  const leftOut = usePhonesLeftOut(policy, invite !== undefined)
  const reachesPhones = useReachesPhones(policy)
  const isOnHostPage = plan.usesHost && (!plan.host || plan.host.viewer === plan.hostName)
  const isPlain = isOnHostPage && plan.host?.plainText === true
  const isFederated = policy.public === true && isOnWeb
  const page = usePageNotes(request, shown, {
    drawn: (isOnHostPage && !isPlain) || isFederated || reachesPhones || invite !== undefined,
    site: plan.usesHost && !isOnHostPage,
    plain: isPlain,
    fediverse: isFederated,
  })
  // There is no link to copy before the others have consented.
  const copies = plan.copies && (involved.length === 0 || rule === 'author')
  const label =
    plan.suggestion && plan.hostName
      ? text(copies ? 'links.copy.at' : 'links.share.at', { host: plan.hostName })
      : text(copies ? 'links.copy' : invite ? 'friends.invite.create' : isEdit ? 'social.save' : 'social.share')
  const hint =
    hasInvite && !policy.link && !policy.public && !plan.usesHost
      ? 'friends.share.readers'
      : hasAudience
        ? readersOf({ ...policy, link: policy.link || plan.usesHost }, isOnWeb)
        : 'places.share.choose'
  const hasParts = hasItems && Boolean(source.headings?.length)
  const titleField = (
    <Field
      label={text('social.share.title')}
      limit={limitOf(shares['shares.create'], 'title')}
      value={source.title ?? preview.data?.content.title ?? ''}
      onChange={({ target }) => change({ title: target.value })}
    />
  )
  function leave(kept: ShareDraft | undefined): void {
    save(kept)
    close()
  }
  return (
    <ReviewDialog
      title={text(again ? 'updates.again' : initial.items?.length || share ? 'social.share' : 'social.feed.new')}
      close={close}
      review={review}
      search={preview.search}
      policy={invite ? { ...policy, link: true } : policy}
      isWide={hasItems}
      notice={
        preview.error && !isAway ? (
          <ErrorNotice
            error={preview.error}
            again={isVivimError(preview.error, 'unavailable', 'internal') ? () => void preview.refetch() : undefined}
          />
        ) : (
          hasItems && preview.isLoading && <Loading />
        )
      }
      hint={
        isAway || isSearching ? (
          text(isAway ? 'phone.draft.why' : 'redaction.model.waiting')
        ) : leftOut ? (
          <strong>{leftOut}</strong>
        ) : (
          text(hint)
        )
      }
      actions={
        <>
          {isAway && (
            <Button disabled={!isWritten} onClick={() => leave(draft)}>
              {text('phone.draft.save')}
            </Button>
          )}
          <SendButton
            review={review}
            isExposed={isExposed}
            disabled={
              !hasProfile || refused.length > 0 || !hasAudience || !isCurrent || lacksAddress || plan.isBlocked || page.isLoading
            }
            label={label}
            action={send}
            answered={(saved) => {
              finish()
              shared?.()
              if (needsHandOut(saved)) handOut(saved, hiding)
            }}
            confirm={(saved) =>
              !needsHandOut(saved) && {
                words: <LiveState sent={saved.share} />,
                link: { to: `/shares/${saved.share.id}`, words: text('social.manage') },
              }
            }
            done={(saved) => needsHandOut(saved) || (hiding ? props.changed(hiding) : close())}
            // The key's share was revoked, so the next press makes a new one.
            failed={(error) => isVivimError(error, 'already-there') && save(draft)}
          />
        </>
      }
    >
      {note}
      {again && <p className={css.soft}>{text('updates.again.about')}</p>}
      {conversation && <EarlierShares conversation={conversation} updated={close} />}
      <NeedsProfile>
        {isEdit && !share.policy.public ? (
          <SentAudience
            share={share}
            policy={policy}
            change={choose}
            focused={hasItems}
            shareAgain={() => props.shareAgain(share)}
          />
        ) : (
          <Audience policy={policy} invite={invite} change={choose} focused={hasItems} mayInvite={!share} />
        )}
        {refused.length === 0 && Boolean(policy.circles?.length) && <CopyLimits saved={shown?.saved ?? []} />}
        <SavedTexts refused={refused} leaveOut={again || refused.some(({ quoted }) => quoted) ? undefined : leaveOutSaved} />
        {isLeftOut && (
          <div>
            <Button onClick={() => save({ ...draft, leftOut: false })}>{text('social.saved.put-back')}</Button>
          </div>
        )}
        <Invitees policy={policy} invite={invite} setInvite={share ? undefined : (next) => choose({ policy, invite: next })} />
        <LinkOptions
          plan={plan}
          isLink={Boolean(policy.link)}
          replies={guestReplies}
          setReplies={(allowed) => save({ ...draft, guestReplies: allowed })}
        />
        {policy.public && !policy.link && <NeedsAddress kind="public" />}
        {page.notes && <div ref={reveal}>{page.notes}</div>}
        {!invite && Boolean(policy.friends || policy.circles?.length || policy.people?.length) && <NetworkOff />}
      </NeedsProfile>
      {initial.quotePassage && shown?.content.quote && (
        <blockquote className="v-prompt" dir="auto">
          {withChips(shown.content.quote.text)}
        </blockquote>
      )}
      <TextArea
        label={text(hasItems ? 'social.share.comment' : 'places.share.text')}
        rows={hasItems ? 2 : 4}
        limit={limitOf(shares['shares.create'], 'comment')}
        data-autofocus={hasItems ? undefined : true}
        value={source.comment ?? ''}
        onChange={({ target }) => change({ comment: target.value })}
      />
      <CircleHints circles={policy.circles} comment={source.comment} change={change} />
      {hasParts && titleField}
      {hasParts && <PartList review={review} initial={initial.headings ?? []} canArrange={!earlier} />}
      {!initial.items?.length && (
        <>
          <Pictures pictures={source.pictures} change={(pictures) => change({ pictures })} />
          {!earlier && !isAway && <AttachConversation isAttached={hasItems} attach={attach} />}
        </>
      )}
      {shown?.steps && (conversation || earlier?.conversation) && (
        <Checkbox
          label={text('redaction.summary')}
          checked={source.summary ?? false}
          onChange={({ target }) => change({ summary: target.checked })}
        />
      )}
      {involved.length > 0 && (
        <p className={css.soft}>
          {text('social.rule')}: {text(`social.rule.${rule}`)}
        </p>
      )}
      <div className={own.more}>
        <Disclosure title={text('social.share.options')} isSet={hasOptions}>
          {shown?.steps && <ShareSteps count={shown.steps} source={source} change={change} />}
          {conversation && source.items?.includes(conversation) && (!plan.isOnlyOnHost || follow !== 'off') && (
            <FollowChoice mode={follow} change={setFollow} policy={policy} />
          )}
          {!hasParts && titleField}
          <More>
            <PolicyFields
              policy={policy}
              change={(next) => choose({ policy: next, invite })}
              isOnHost={plan.isOnlyOnHost}
              hasInvite={hasInvite}
            />
            <ContentOptions source={source} change={change} />
            <Rare shown={asksConsent}>
              <PeopleField
                label={text('social.share.ask')}
                value={source.stakeholders}
                change={(stakeholders) => change({ stakeholders })}
              />
              <Select
                label={text('social.rule')}
                value={rule}
                onChange={({ target }) => save({ ...draft, rule: consentRule.parse(target.value) })}
                options={consentRule.options.map((one) => [one, text(`social.rule.${one}`)])}
              />
            </Rare>
          </More>
        </Disclosure>
        {hasDraft && (
          <Button kind="quiet" className={css.minor} onClick={() => leave(undefined)}>
            {text('places.share.discard')}
          </Button>
        )}
        {!invite && hasItems && isWritten && !isAway && (
          <ShareAsFile source={{ ...source, stakeholders: undefined }} edited={earlier && { id: earlier.id, source: initial }} />
        )}
      </div>
    </ReviewDialog>
  )
}

function readersOf(policy: PolicyInput, isOnWeb: boolean) {
  if (policy.public) return isOnWeb ? 'social.share.public' : 'social.share.public.vivim'
  return policy.link ? 'social.share.by-link' : 'social.share.private'
}
