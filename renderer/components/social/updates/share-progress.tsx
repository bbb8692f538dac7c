/** How far a conversation is shared, with the buttons that send its corrections and new turns. */

import { lazy, Suspense, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { type Following, isUpToDate, shareUpdates } from '../../../../node-core/contract/api/social/share-updates.ts'
import { type Share, type ShareSource, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import type { MessageId } from '../../../messages/shape.ts'
import { useRead } from '../../../queries/social.ts'
import { useStatus } from '../../../queries/status.ts'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { ActionButton } from '../../forms/action-button.tsx'
import { ErrorNotice } from '../../notice.tsx'
import { AwaitedDeletions } from '../links/awaited-deletion.tsx'
import css from '../social.module.css'
import { useAudienceName } from './audience-name.ts'
import { FollowChoice, type FollowMode, setFollowing } from './follow-choice.tsx'
import { isReady, sendWaiting } from './send-waiting.ts'
import { correctsOf, useComparison } from './use-comparison.ts'

const AddPart = lazy(() => import('./add-part.tsx'))
const UpdateDialog = lazy(() => import('./update-dialog.tsx'))
/** Each share that is shown is compared with its conversation. */
const MAX_SHOWN = 3

const useFollowing = (id: string): Following | undefined =>
  useRead(shareUpdates['shares.following'], {}).data?.items.find((one) => one.id === id)

/** The live shares of one conversation. With `updated`, they are offered instead of a new share, and it is called after an update. */
export default function EarlierShares({ conversation, updated }: { conversation: ConversationId; updated?: () => void }) {
  const found = useRead(shares['shares.of-conversations'], { conversations: [conversation] }).data?.items ?? []
  const newest = found.filter((share) => !updated || (share.conversation && !share.picked)).sort((a, b) => b.created - a.created)
  return (
    <>
      {newest.slice(0, MAX_SHOWN).map((share) => (
        <ShareProgress key={share.id} share={share} updated={updated} />
      ))}
      {!updated && <AwaitedDeletions conversations={[conversation]} />}
    </>
  )
}

/** Why a share cannot be compared with its conversations. */
function obstacleOf(error: unknown, isIncomplete: boolean): MessageId | undefined {
  if (isVivimError(error, 'too-large')) return 'updates.ended.full'
  if (isVivimError(error, 'private-conversation')) return 'updates.private'
  if (isVivimError(error, 'not-found')) return isIncomplete ? 'updates.not-copied' : 'updates.deleted'
  // A session that may only read is offered nothing.
  return error && !isVivimError(error, 'forbidden') ? 'updates.unknown' : undefined
}

interface ProgressProps {
  share: Share
  /** The ids of the post's items. Present only if a part can be added here. */
  items?: readonly string[]
  updated?: (() => void) | undefined
}

function ShareProgress({ share, items, updated }: ProgressProps) {
  const text = useText()
  const audience = useAudienceName(share)
  const following = useFollowing(share.id)
  const [opened, setOpened] = useState<{ corrects?: { hasNews: boolean }; addsPart?: boolean }>()
  const close = (): void => setOpened(undefined)
  const { id, messages } = share
  const isFollowed = following !== undefined && !following.ended
  const { preview, error } = useComparison(id, isFollowed)
  const obstacle = obstacleOf(error, useStatus().data?.account.incomplete === true)
  const isCurrent = preview && isUpToDate(preview)
  const isBeingSent = isFollowed && following.automatic && preview?.reasons.length === 0
  const behind = isCurrent || isBeingSent ? undefined : preview
  const ready = following && isReady(following) && following.waiting?.digest === behind?.digest ? following : undefined
  const corrects = behind && correctsOf(behind)
  const sharedAs = !share.conversation ? 'updates.shared.several' : share.picked ? 'updates.shared.picked' : 'updates.shared'
  return (
    <div className={css.row}>
      <span className={css.soft}>
        <Link href={`/shares/${id}`}>
          {share.state === 'active' ? text(sharedAs, { audience }) : `${text(`social.state.${share.state}`)} · ${audience}`}
        </Link>
        {messages !== undefined && ` · ${text('library.messages', { count: messages })}`}
        {isFollowed && ` · ${text((preview ? behind : following.waiting) ? 'updates.waiting' : 'updates.following')}`}
        {isCurrent && ` · ${text('updates.current')}`}
        {obstacle && ` · ${text(obstacle)}`}
      </span>
      {behind && ready && (
        <ActionButton
          kind="primary"
          label={text('updates.send', { count: behind.messages })}
          action={(call) => sendWaiting(call, ready)}
          done={updated}
        />
      )}
      {behind && (
        <Button kind={ready ? 'quiet' : 'primary'} onClick={() => setOpened(corrects ? { corrects } : {})}>
          {corrects
            ? text('updates.correct')
            : ready || behind.removedTurns > 0 || !behind.messages
              ? text('updates.review')
              : text('updates.add', { count: behind.messages })}
        </Button>
      )}
      {items && !isVivimError(error, 'private-conversation', 'not-found') && (
        <Button onClick={() => setOpened({ addsPart: true })}>{text('updates.part')}</Button>
      )}
      {opened && (
        <Suspense>
          {opened.addsPart ? (
            <AddPart share={share} shared={items ?? []} close={close} />
          ) : (
            <UpdateDialog
              share={share}
              corrects={opened.corrects}
              close={close}
              sent={() => {
                close()
                updated?.()
              }}
            />
          )}
        </Suspense>
      )}
    </div>
  )
}

/** A share's progress, why it is paused or no longer followed, and the switches. */
export function KeepUp({ share }: { share: Share & { source: ShareSource } }) {
  const text = useText()
  const intl = useIntl()
  const following = useFollowing(share.id)
  const { run: change, error, pending } = useWrite((call, next: FollowMode) => setFollowing(call, share.id, next, share.policy))
  const { items } = share.source
  if (!items?.length || !['active', 'pending', 'scheduled'].includes(share.state)) return null
  const mode = !following || following.ended ? 'off' : following.automatic ? 'automatic' : 'ask'
  const reasons = mode === 'off' ? [] : (following?.waiting?.reasons ?? [])
  return (
    <div className={css.stack}>
      <ShareProgress share={share} items={items} />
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
      {share.conversation && share.hostedLink?.state !== 'live' && (
        <FollowChoice mode={pending ?? mode} change={change} policy={share.policy} />
      )}
      <ErrorNotice error={error} />
    </div>
  )
}
