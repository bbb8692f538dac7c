/** The “Add a friend” dialog: send an invite, or paste one. */

import { useState } from 'react'
import { useLocation } from 'wouter'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { findInvite, MAX_PASTED_LENGTH } from '../../../node-core/contract/social/invite-text.ts'
import { useText } from '../../app/language/language.tsx'
import { Button, type ButtonProps } from '../../components/button.tsx'
import { ErrorSubject } from '../../components/notice.tsx'
import { Form, Modal, TextArea } from '../../components/social/controls.tsx'
import { NeedsProfile } from '../../components/social/profile-form.tsx'
import css from '../../components/social/social.module.css'
import { canAskAnyway } from './accept-invite.ts'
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
  /** Set while the field holds an invite that was refused as used or expired. */
  const [ask, setAsk] = useState(false)
  return (
    <div className={css.card}>
      <ErrorSubject value="invite">
        <Form
          kind={invite === undefined ? 'plain' : 'primary'}
          submit={text(ask ? 'friends.ask-anyway' : 'friends.paste.submit')}
          action={async (call, field) => {
            const pasted = field('invite')
            if (findInvite(pasted) || /\s/.test(pasted)) {
              const { id } = await call(invites['invites.accept'], { text: pasted, ...(ask && { ask }) }).catch(
                (error: unknown) => {
                  setAsk(canAskAnyway(error))
                  throw error
                },
              )
              setAsk(false)
              return show(id)
            }
            const { id } = await call(people['people.lookup'], { who: pasted })
            close()
            navigate(`/people?${new URLSearchParams({ id })}`)
          }}
        >
          <TextArea
            label={text('friends.paste')}
            name="invite"
            required
            maxLength={MAX_PASTED_LENGTH}
            defaultValue={invite}
            onChange={() => setAsk(false)}
          />
        </Form>
      </ErrorSubject>
      <div role="status" className={css.stack}>
        {shown.map((connection) => (
          <ConnectionProgress key={connection.id} connection={connection} onLeave={close} />
        ))}
      </div>
      <OpenInviteFile
        before={(open) => {
          close()
          open()
        }}
      />
    </div>
  )
}
