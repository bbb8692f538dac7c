/** The “Add a friend” dialog: send an invite, or paste one. */

import { useState } from 'react'
import { useLocation } from 'wouter'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { findInvite, MAX_PASTED_LENGTH } from '../../../node-core/contract/social/invite-text.ts'
import { useText } from '../../app/language/language.tsx'
import { Button, type ButtonProps } from '../../components/button.tsx'
import { ActionButton, Form, Modal, TextArea } from '../../components/social/controls.tsx'
import { NeedsProfile } from '../../components/social/profile-form.tsx'
import css from '../../components/social/social.module.css'
import { canAskAnyway } from './ask-anyway.tsx'
import { ConnectOverInternet, useNetworkStatus } from './connect.tsx'
import { ConnectionProgress, useShownConnections } from './connections.tsx'
import { HelpOffers } from './help.tsx'
import { OpenInviteFile } from './open-invite-file.tsx'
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
  const { shown, show } = useShownConnections()
  /** The invite that was refused as used or expired. */
  const [refused, setRefused] = useState<string>()
  /** A new value clears the form and its error. */
  const [asked, setAsked] = useState<string>()
  return (
    <div className={css.card}>
      <Form
        key={asked}
        kind={invite === undefined ? 'plain' : 'primary'}
        submit={text('friends.paste.submit')}
        action={async (call, field) => {
          const pasted = field('invite')
          setRefused(undefined)
          if (findInvite(pasted) || /\s/.test(pasted))
            return await call(invites['invites.accept'], { text: pasted }).then(
              ({ id }) => show(id),
              (error: unknown) => {
                if (canAskAnyway(error)) setRefused(pasted)
                throw error
              },
            )
          const { id } = await call(people['people.lookup'], { who: pasted })
          close()
          navigate(`/people?${new URLSearchParams({ id })}`)
        }}
      >
        <TextArea label={text('friends.paste')} name="invite" required maxLength={MAX_PASTED_LENGTH} defaultValue={invite} />
      </Form>
      {refused && (
        <div>
          <ActionButton
            label={text('friends.ask-anyway')}
            action={async (call) => {
              show((await call(invites['invites.accept'], { text: refused, ask: true })).id)
              setAsked(refused)
              setRefused(undefined)
            }}
          />
        </div>
      )}
      <OpenInviteFile
        before={(open) => {
          close()
          open()
        }}
      />
      <div role="status" className={css.stack}>
        {shown.map((connection) => (
          <ConnectionProgress key={connection.id} connection={connection} onLeave={close} />
        ))}
      </div>
    </div>
  )
}
