import { MessageSquareShare } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import type { MessageId } from '../../node-core/contract/ids.ts'
import { useText } from '../app/language/language.tsx'
import { IconButton } from './button.tsx'

const ContinueDialog = lazy(() => import('./continue-dialog.tsx'))

/** `id` is a conversation, or with `isPost` a post that may be saved. */
export function ContinueButton({ id, leaf, isPost = false }: { id: string; leaf?: MessageId | undefined; isPost?: boolean }) {
  const label = useText()('agents.continue.action')
  const [open, setOpen] = useState(false)
  return (
    <>
      <IconButton label={label} onClick={() => setOpen(true)}>
        <MessageSquareShare size={16} aria-hidden />
      </IconButton>
      {open && (
        <Suspense>
          <ContinueDialog id={id} leaf={leaf} isPost={isPost} close={() => setOpen(false)} />
        </Suspense>
      )}
    </>
  )
}
