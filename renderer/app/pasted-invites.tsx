import { lazy, Suspense, useEffect, useState } from 'react'
import { findInvite } from '../../node-core/contract/social/invite-text.ts'
import { inviteListeners, openInvite } from './open-invite.ts'
import { pastedText } from './pasted-text.ts'

const AddFriendDialog = lazy(async () => ({ default: (await import('../screens/network/add-friend.tsx')).AddFriendDialog }))
const PastedLink = lazy(() => import('../screens/link/pasted-link.tsx'))

/** Offers to accept an invite, or to open a link to a share, that is pasted anywhere, except into a text that the user is writing. */
export function PastedInvites() {
  const [invite, setInvite] = useState<string>()
  useEffect(() => {
    function onPaste(event: ClipboardEvent): void {
      const isWriting = event.target instanceof Element && event.target.closest('textarea, [contenteditable]')
      if (!isWriting && openInvite(pastedText(event.clipboardData))) event.preventDefault()
    }
    inviteListeners.add(setInvite)
    window.addEventListener('paste', onPaste)
    return () => {
      inviteListeners.delete(setInvite)
      window.removeEventListener('paste', onPaste)
    }
  }, [])
  if (!invite) return null
  const close = (): void => setInvite(undefined)
  return (
    <Suspense key={invite}>
      {findInvite(invite) ? <AddFriendDialog invite={invite} close={close} /> : <PastedLink pasted={invite} close={close} />}
    </Suspense>
  )
}
