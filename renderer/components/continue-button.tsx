import { MessageSquareShare } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { useText } from '../app/language/language.tsx'
import { Button, IconButton } from './button.tsx'
import type { Continued } from './continue-original.tsx'

const ContinueDialog = lazy(() => import('./continue-dialog.tsx'))

/** An icon, or with `label` a button with text. */
export function ContinueButton({ label, ...continued }: Continued & { label?: string }) {
  const text = useText()
  const [open, setOpen] = useState(false)
  return (
    <>
      {label ? (
        <Button onClick={() => setOpen(true)}>{label}</Button>
      ) : (
        <IconButton label={text('agents.continue.action')} onClick={() => setOpen(true)}>
          <MessageSquareShare size={16} aria-hidden />
        </IconButton>
      )}
      {open && (
        <Suspense>
          <ContinueDialog {...continued} close={() => setOpen(false)} />
        </Suspense>
      )}
    </>
  )
}
