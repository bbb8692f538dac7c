/** The “Add a friend” dialog: send an invite, or paste one. */
import { useState } from 'react'
import { Link, useLocation } from 'wouter'
import { type FriendConnection, invites } from '../../../node-core/contract/api/social/invites.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { findInvite, MAX_PASTED_LENGTH } from '../../../node-core/contract/social/invite-text.ts'
import { useText } from '../../app/language/language.tsx'
import { Button, type ButtonProps } from '../../components/button.tsx'
import { ActionButton, Form, Modal, TextArea } from '../../components/social/controls.tsx'
import { NeedsProfile } from '../../components/social/profile-form.tsx'
import css from '../../components/social/social.module.css'
import { useItems } from '../../queries/social.ts'
import { ConnectOverInternet, useNetworkStatus } from './connect.tsx'
import { HelpOffers } from './help.tsx'
import { SendInvite } from './send-invite.tsx'

interface Props {
  /** Text to show in the field for pasting. */
  invite?: string | undefined
  /** The circle that a new invite leads to. */
  circle?: string | undefined
}

export function AddFriendButton({ kind = 'primary', ...props }: Props & Pick<ButtonProps, 'kind'>) {
  const text = useText()
  const [isOpen, setOpen] = useState(props.invite !== undefined)
  return (
    <>
      <Button kind={kind} onClick={() => setOpen(true)}>
        {text('friends.add')}
      </Button>
      {isOpen && <AddFriendDialog {...props} close={() => setOpen(false)} />}
    </>
  )
}

function AddFriendDialog({ close, invite, circle }: Props & { close: () => void }) {
  const text = useText()
  const reach = useNetworkStatus().data?.reach
  return (
    <Modal title={text('friends.add')} close={close}>
      <NeedsProfile>
        <ConnectOverInternet />
        {invite === undefined && <SendInvite circle={circle} reach={reach} />}
        <PasteInvite invite={invite} close={close} />
        <HelpOffers />
      </NeedsProfile>
    </Modal>
  )
}

function PasteInvite({ invite, close }: Pick<Props, 'invite'> & { close: () => void }) {
  const text = useText()
  const [, navigate] = useLocation()
  const { data: connections = [] } = useItems(invites['invites.connections'], { watch: true })
  const [added, setAdded] = useState<string[]>([])
  const show = (id: string): void => setAdded((ids) => [...ids, id])
  // A connection that was in progress here stays in view once it is done.
  const unfinished = connections.find(({ id, state }) => state !== 'connected' && !added.includes(id))
  if (unfinished) show(unfinished.id)
  return (
    <div className={css.card}>
      <Form
        submit={text('friends.paste.submit')}
        action={async (call, field) => {
          const pasted = field('invite')
          if (findInvite(pasted) || /\s/.test(pasted)) return show((await call(invites['invites.accept'], { text: pasted })).id)
          const { id } = await call(people['people.lookup'], { who: pasted })
          close()
          navigate(`/people?${new URLSearchParams({ id })}`)
        }}
      >
        <TextArea label={text('friends.paste')} name="invite" required maxLength={MAX_PASTED_LENGTH} defaultValue={invite} />
      </Form>
      <div role="status" className={css.stack}>
        {connections
          .filter(({ id }) => added.includes(id))
          .map((connection) => (
            <Progress key={connection.id} connection={connection} close={close} />
          ))}
      </div>
    </div>
  )
}

function Progress({ connection: { id, person, state, error }, close }: { connection: FriendConnection; close: () => void }) {
  const text = useText()
  return (
    <div className={css.row}>
      <p>
        {state === 'failed' ? text(`error.${error ?? 'internal'}`) : text(`friends.progress.${state}`, { name: person.name })}
      </p>
      {state === 'connected' && (
        <Link href={`/people?${new URLSearchParams({ id })}`} onClick={close}>
          {text('friends.progress.open')}
        </Link>
      )}
      {(state === 'waiting' || state === 'failed') && (
        <ActionButton
          kind="quiet"
          label={text('friends.progress.dismiss')}
          action={(call) => call(invites['invites.dismiss'], { id })}
        />
      )}
    </div>
  )
}
