/** How far a conversation is shared, with the button that adds its new turns. */
import { lazy, Suspense, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { type Following, shareUpdates } from '../../../../node-core/contract/api/social/share-updates.ts'
import { type Share, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead, useSnapshot } from '../../../queries/social.ts'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { ActionButton } from '../../forms/action-button.tsx'
import { ErrorNotice } from '../../notice.tsx'
import css from '../social.module.css'
import { useAudienceName } from './audience-name.ts'
import { FollowChoice, type FollowMode, setFollowing } from './follow-choice.tsx'
import { isReady, sendWaiting } from './send-waiting.ts'

const UpdateDialog = lazy(() => import('./update-dialog.tsx'))
/** Each share that is shown is compared with its conversation. */
const MAX_SHOWN = 3

const useFollowing = (id: string): Following | undefined =>
  useRead(shareUpdates['shares.following'], {}).data?.items.find((one) => one.id === id)

/** The live shares of one conversation. With `updated`, they are offered instead of a new share, and it is called after an update. */
export default function EarlierShares({ conversation, updated }: { conversation: ConversationId; updated?: () => void }) {
  const found = useRead(shares['shares.of-conversations'], { conversations: [conversation] }).data?.items ?? []
  const newest = found.filter((share) => share.conversation && !(updated && share.picked)).sort((a, b) => b.created - a.created)
  return newest
    .slice(0, MAX_SHOWN)
    .map((share) => <ShareProgress key={share.id} conversation={conversation} share={share} updated={updated} />)
}

function ShareProgress({
  share,
  conversation,
  updated,
}: {
  share: Share
  conversation: ConversationId
  updated?: (() => void) | undefined
}) {
  const text = useText()
  const audience = useAudienceName(share)
  const following = useFollowing(share.id)
  const [isOpen, setOpen] = useState(false)
  const { id, messages } = share
  const latest = useRead(conversations['conversations.get'], { conversation }).data
  // The node compares a followed share itself.
  const isFollowed = following !== undefined && !following.ended
  const version = `update ${share.updated} ${latest?.updated} ${latest?.leaves[0]?.message}`
  const preview = useSnapshot(
    version,
    shareUpdates['shares.preview-update'],
    { share: id, nameModel: 'skip' },
    { enabled: !!latest && !isFollowed },
  )
  const waiting = isFollowed ? following.waiting : preview.data
  const isBehind = waiting && (waiting.turns + waiting.removedTurns > 0 || waiting.reasons.includes('not-understood'))
  const ready = following && isReady(following) ? following : undefined
  return (
    <div className={css.row}>
      <span className={css.soft}>
        <Link href={`/shares/${id}`}>{text(share.picked ? 'updates.shared.picked' : 'updates.shared', { audience })}</Link>
        {messages !== undefined && ` · ${text('library.messages', { count: messages })}`}
        {isFollowed && ` · ${text(isBehind ? 'updates.waiting' : 'updates.following')}`}
        {!isBehind && (isFollowed || waiting) && ` · ${text('updates.current')}`}
        {isVivimError(preview.error, 'too-large') && ` · ${text('updates.ended.full')}`}
      </span>
      {isBehind && ready && (
        <ActionButton
          kind="primary"
          label={text('updates.send', { count: waiting.messages ?? 0 })}
          action={(call) => sendWaiting(call, ready)}
          done={updated}
        />
      )}
      {isBehind && (
        <Button kind={ready ? 'quiet' : 'primary'} onClick={() => setOpen(true)}>
          {ready || waiting.removedTurns > 0 || !waiting.messages
            ? text('updates.review')
            : text('updates.add', { count: waiting.messages })}
        </Button>
      )}
      {isOpen && (
        <Suspense>
          <UpdateDialog
            share={share}
            close={() => setOpen(false)}
            sent={() => {
              setOpen(false)
              updated?.()
            }}
          />
        </Suspense>
      )}
    </div>
  )
}

/** A share's progress, why it is paused or no longer followed, and the switches. */
export function KeepUp({ share }: { share: Share }) {
  const text = useText()
  const intl = useIntl()
  const following = useFollowing(share.id)
  const { run: change, error, pending } = useWrite((call, next: FollowMode) => setFollowing(call, share.id, next, share.policy))
  if (!share.conversation || !['active', 'pending', 'scheduled'].includes(share.state)) return null
  const mode = !following || following.ended ? 'off' : following.automatic ? 'automatic' : 'ask'
  const reasons = mode === 'off' ? [] : (following?.waiting?.reasons ?? [])
  return (
    <div className={css.stack}>
      <ShareProgress share={share} conversation={share.conversation} />
      {reasons.length > 0 && (
        <p>{text('updates.paused', { reasons: intl.formatList(reasons.map((one) => text(`updates.reason.${one}`))) })}</p>
      )}
      {reasons.length > 0 && following?.waiting?.namesUnread && <p>{text('redaction.model.waiting')}</p>}
      {following?.ended && (
        <div className={css.row}>
          <span>
            {text('updates.stopped')}: {text(`updates.ended.${following.ended}`)}
          </span>
          <Button kind="quiet" onClick={() => change('off')}>
            {text('updates.dismiss')}
          </Button>
        </div>
      )}
      {share.hostedLink?.state !== 'live' && <FollowChoice mode={pending ?? mode} change={change} policy={share.policy} />}
      <ErrorNotice error={error} />
    </div>
  )
}
