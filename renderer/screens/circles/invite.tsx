/** A circle's one way to invite: a friend by name, or a newcomer with a link. */
import { useState } from 'react'
import { type CircleDetail, circles } from '../../../node-core/contract/api/social/circles.ts'
import { useText } from '../../app/language/language.tsx'
import { Button, type ButtonProps } from '../../components/button.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { PersonPicker } from '../../components/social/people/person-picker.tsx'
import css from '../../components/social/social.module.css'
import { ConnectOverInternet, useNetworkStatus } from '../network/connect.tsx'
import { SendInvite } from '../network/send-invite.tsx'
import { EarlierPosts } from './earlier-posts.tsx'

export function InviteButton({ circle, ...button }: { circle: CircleDetail } & Pick<ButtonProps, 'kind'>) {
  const text = useText()
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button {...button} onClick={() => setOpen(true)}>
        {text('social.invite')}
      </Button>
      {isOpen && <InviteDialog circle={circle} close={() => setOpen(false)} />}
    </>
  )
}

function InviteDialog({ circle, close }: { circle: CircleDetail; close(): void }) {
  const text = useText()
  const reach = useNetworkStatus().data?.reach
  const [earlierPosts, setEarlierPosts] = useState(false)
  const [invited, setInvited] = useState<string>()
  // Only the owner's links can lead into a circle.
  const isOwner = circle.role === 'owner'
  const isWaiting = circle.waiting.some(({ person }) => person.id === invited)
  const name = [...circle.members, ...circle.waiting].find(({ person }) => person.id === invited)?.person.name
  return (
    <Modal title={text('places.circle.invite', { name: circle.name })} close={close}>
      <p className={css.soft}>{text('places.circle.invite-lead')}</p>
      <EarlierPosts circle={circle} checked={earlierPosts} onChange={({ target }) => setEarlierPosts(target.checked)} />
      <fieldset className={css.group}>
        <legend>{text('places.circle.invite.friend')}</legend>
        <PersonPicker
          label={text('social.add')}
          exclude={[...circle.members, ...circle.waiting].map(({ person }) => person.id)}
          action={(call, { id: who }) => call(circles['circles.invite'], { circle: circle.id, who, earlierPosts })}
          pick={({ id }) => {
            setEarlierPosts(false)
            setInvited(id)
          }}
        />
        {circle.hasFormerMembers && <p className={css.soft}>{text('moderation.return')}</p>}
        <p role="status">{name && text(isWaiting ? 'places.circle.waiting.invite' : 'places.circle.invite.done', { name })}</p>
      </fieldset>
      <fieldset className={css.group}>
        <legend>{text('friends.share.someone')}</legend>
        {!isOwner && <p>{text('places.circle.invite.first')}</p>}
        {reach !== 'internet' && <ConnectOverInternet />}
        {/* A link that was made with the other choice of earlier posts must not stay on offer. */}
        <SendInvite key={String(earlierPosts)} into={isOwner ? { circle: circle.id, earlierPosts } : {}} reach={reach} />
      </fieldset>
    </Modal>
  )
}
