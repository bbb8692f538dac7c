import { Play } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import type { MessageId } from '../../node-core/contract/ids.ts'
import { useText } from '../app/language.tsx'
import { Button, IconButton } from './button.tsx'

const ContinueDialog = lazy(() => import('./continue-dialog.tsx'))

/** `id` is a conversation, or a post that may be saved. */
export function ContinueButton({ id, leaf, iconOnly }: { id: string; leaf?: MessageId | undefined; iconOnly?: true }) {
  const label = useText()('continue.action')
  const [open, setOpen] = useState(false)
  const icon = <Play size={iconOnly ? 18 : 16} strokeWidth={1.75} aria-hidden />
  return (
    <>
      {iconOnly ? (
        <IconButton label={label} onClick={() => setOpen(true)}>
          {icon}
        </IconButton>
      ) : (
        <Button kind="quiet" onClick={() => setOpen(true)}>
          {icon}
          <span>{label}</span>
        </Button>
      )}
      {open && (
        <Suspense>
          <ContinueDialog id={id} leaf={leaf} close={() => setOpen(false)} />
        </Suspense>
      )}
    </>
  )
}
