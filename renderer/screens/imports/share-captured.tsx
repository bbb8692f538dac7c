/** Opens the share preview of a conversation that the extension has just saved. */
import { Redirect, useLocation } from 'wouter'
import { type ConversationId, entityPattern } from '../../../node-core/contract/ids.ts'
import ShareDialog from '../../components/social/sharing/share-dialog.tsx'

export default function ShareCaptured({ id }: { id: string }) {
  const [, navigate] = useLocation()
  if (!entityPattern.test(id)) return <Redirect to="/" replace />
  return (
    <ShareDialog
      initial={{ items: [id as ConversationId] }}
      share={undefined}
      close={() => navigate(`/c/${id}`, { replace: true })}
    />
  )
}
