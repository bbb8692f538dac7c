import { lazy, Suspense, useEffect, useState } from 'react'
import { inviteListeners, openInvite } from './open-invite.ts'

const AddFriendDialog = lazy(async () => ({ default: (await import('../screens/network/add-friend.tsx')).AddFriendDialog }))

/** Offers to accept an invite that is pasted anywhere, except into a text that the user is writing. */
export function PastedInvites() {
  const [invite, setInvite] = useState<string>()
  useEffect(() => {
    function onPaste(event: ClipboardEvent): void {
      const isWriting = event.target instanceof Element && event.target.closest('textarea, [contenteditable]')
      if (!isWriting && openInvite(event.clipboardData?.getData('text') ?? '')) event.preventDefault()
    }
    inviteListeners.add(setInvite)
    window.addEventListener('paste', onPaste)
    return () => {
      inviteListeners.delete(setInvite)
      window.removeEventListener('paste', onPaste)
    }
  }, [])
  return <Suspense>{invite && <AddFriendDialog key={invite} invite={invite} close={() => setInvite(undefined)} />}</Suspense>
}
