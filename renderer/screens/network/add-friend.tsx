/** The “Add a friend” dialog: send an invite, or paste one. */

import { useState } from 'react'
import { useLocation } from 'wouter'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { findInvite, MAX_PASTED_LENGTH } from '../../../node-core/contract/social/invite-text.ts'
import { findLink } from '../../../node-core/contract/social/links/address.ts'
import { useText } from '../../app/language/language.tsx'
import { openInvite } from '../../app/open-invite.ts'
import type { Call } from '../../client.ts'
import { Button, type ButtonProps } from '../../components/button.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { NeedsProfile } from '../../components/social/people/needs-profile.tsx'
import css from '../../components/social/social.module.css'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { bareHandle, lookUp, useSharedHost } from '../../queries/look-up.ts'
import { acceptInvite, canAskAnyway } from './accept-invite.ts'
import { ConnectConsent, ConnectOverInternet, useNetworkStatus } from './connect.tsx'
import { ConnectionProgress, useShownConnections } from './connections.tsx'
import { HelpOffers } from './help.tsx'
import { OpenInviteFile } from './open-invite-file.tsx'
import { SendInvite } from './send-invite.tsx'

interface Props {
  /** Text to show in the field for pasting. */
  invite?: string | undefined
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

export function AddFriendDialog({ close, invite }: Props & { close: () => void }) {
  const text = useText()
  const status = useNetworkStatus().data
  const [wasRefused, setRefused] = useState(false)
  const mayConnect = !useIsHostedUser() && status?.mode === 'off' && !status.torOnly
  const asksToConnect = mayConnect && (wasRefused || (invite !== undefined && status.reach === 'none'))
  return (
    <Modal title={text('friends.add')} close={close}>
      <NeedsProfile>
        {!asksToConnect && <ConnectOverInternet />}
        {invite === undefined && <SendInvite reach={status?.reach} />}
        <PasteInvite
          invite={invite}
          asksToConnect={asksToConnect}
          offerToConnect={mayConnect && !asksToConnect ? () => setRefused(true) : undefined}
          close={close}
        />
        <HelpOffers />
      </NeedsProfile>
    </Modal>
  )
}

interface PasteProps extends Pick<Props, 'invite'> {
  /** The form says what connecting means, and its button connects before it accepts. */
  asksToConnect: boolean
  /** Called instead of showing that the network is off. Absent if the user cannot turn it on. */
  offerToConnect: (() => void) | undefined
  close(): void
}

function PasteInvite({ invite, asksToConnect, offerToConnect, close }: PasteProps) {
  const text = useText()
  const [, navigate] = useLocation()
  const host = useSharedHost()
  const { shown, show } = useShownConnections()
  /** Set while the field holds an invite that was refused as used or expired. */
  const [ask, setAsk] = useState(false)
  const [pasted, setPasted] = useState(invite ?? '')
  /** Resolves to what follows once the dialog has closed, if it is to close. */
  async function accept(call: Call): Promise<(() => unknown) | undefined> {
    const given = pasted.trim()
    // A link to a share opens first, and then offers the invite inside.
    if (!findInvite(given) && findLink(given)) return () => openInvite(given)
    if (findInvite(given) || /\s/.test(given))
      return void show((await call(invites['invites.accept'], { text: given, ...(ask && { ask }) })).id)
    const { id } = await lookUp(call, given, host)
    return () => navigate(`/people?${new URLSearchParams({ id })}`)
  }
  async function submit(call: Call): ReturnType<typeof accept> {
    try {
      const leave = await acceptInvite(call, () => accept(call), asksToConnect)
      setAsk(false)
      setPasted('')
      return leave
    } catch (error) {
      if (offerToConnect && isVivimError(error, 'network-off')) return void offerToConnect()
      setAsk(canAskAnyway(error))
      throw error
    }
  }
  const plainSubmit = host && bareHandle(pasted.trim()) ? 'hosting.find.submit' : 'friends.paste.submit'
  return (
    <div className={css.card}>
      <ErrorSubject value={host && bareHandle(pasted.trim()) ? 'person' : 'invite'}>
        <Form
          kind={invite !== undefined || asksToConnect ? 'primary' : 'plain'}
          submit={text(ask ? 'friends.ask-anyway' : asksToConnect ? 'friends.paste.connect' : plainSubmit)}
          action={submit}
          done={(leave) => {
            if (!leave) return
            close()
            leave()
          }}
        >
          <TextArea
            label={host ? text('hosting.find', { host }) : text('friends.paste')}
            name="invite"
            required
            limit={MAX_PASTED_LENGTH}
            value={pasted}
            onChange={({ target }) => {
              setPasted(target.value)
              setAsk(false)
            }}
          />
          <div role="status">{asksToConnect && <ConnectConsent onAccepting />}</div>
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
