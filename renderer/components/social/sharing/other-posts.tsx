/** Offers a conversation's other posts when one of them is changed or revoked. Each audience has a post of its own. */
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { type Share, shares } from '../../../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { Button } from '../../button.tsx'
import { TimeAgo } from '../../format/time-ago.tsx'
import { Checkbox } from '../../forms/fields.tsx'
import { Confirm } from '../../overlays/confirm.tsx'
import dialog from '../../overlays/dialog.module.css'
import { Modal } from '../../overlays/modal.tsx'
import css from '../social.module.css'
import { audienceName } from '../updates/audience-name.ts'
import { toggled } from './share-policy.tsx'

/** The live posts that are made from one of this post's conversations. */
export function useOtherPosts(id: string | undefined): { posts: Share[]; isLoading: boolean } {
  const items = useRead(shares['shares.get'], { share: id ?? '' }, { enabled: id !== undefined }).data?.source.items ?? []
  const conversations = [...new Set(items.map((item) => item.slice(0, 26) as ConversationId))]
  const { data, isLoading } = useRead(shares['shares.of-conversations'], { conversations }, { enabled: conversations.length > 0 })
  return { posts: data?.items.filter((one) => one.id !== id) ?? [], isLoading }
}

interface OtherPostsProps {
  posts: readonly Share[]
  /** The label of each post's button. */
  action: string
  open(share: Share): void
  close(): void
}

export function OtherPosts({ posts, action, open, close }: OtherPostsProps) {
  const text = useText()
  const intl = useIntl()
  return (
    <Modal title={text('updates.others')} close={close}>
      <p>{text('updates.others.unchanged')}</p>
      {posts.map((share) => {
        const audience = audienceName(share, text, intl)
        return (
          <div key={share.id} className={css.row}>
            <bdi>{audience}</bdi>
            <span className={css.soft}>
              <TimeAgo time={share.created} />
            </span>
            <Button aria-label={`${action}: ${audience}`} onClick={() => open(share)}>
              {action}
            </Button>
          </div>
        )
      })}
      <div className={dialog.actions}>
        <Button kind="primary" data-autofocus onClick={close}>
          {text('app.done')}
        </Button>
      </div>
    </Modal>
  )
}

/** `confirm` gets the ids of the ticked posts, and this post's id last. After a failure, this post is then still there to try again. */
export function ConfirmRevoking({ id, confirm, close }: { id: string; confirm(ids: string[]): void; close(): void }) {
  const text = useText()
  const intl = useIntl()
  const { posts, isLoading } = useOtherPosts(id)
  const [ticked, setTicked] = useState<string[]>([])
  const label = text('social.shares.revoke')
  return (
    <Confirm title={label} action={label} danger confirm={() => confirm([...ticked, id])} close={close}>
      <p>{text('social.share.revoking')}</p>
      {isLoading && (
        <p className={css.soft} role="status">
          {text('app.loading')}
        </p>
      )}
      {posts.map((share) => (
        <div key={share.id} className={css.row}>
          <Checkbox
            label={text('updates.others.revoke', { audience: audienceName(share, text, intl) })}
            checked={ticked.includes(share.id)}
            onChange={() => setTicked(toggled(ticked, share.id))}
          />
          <span className={css.soft}>
            <TimeAgo time={share.created} />
          </span>
        </div>
      ))}
    </Confirm>
  )
}
