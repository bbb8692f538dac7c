import { lazy, Suspense, useState } from 'react'
import { Button, type ButtonProps } from '../../../components/button.tsx'
import type { Purpose } from './level.tsx'

const WebAddressDialog = lazy(() => import('./dialog.tsx'))

/**
 * Opens the “Get a web address” dialog over the current screen. Render `dialog` outside anything that disappears once the address
 * works, so that the user sees the result.
 */
export function useWebAddressDialog(purpose: Purpose) {
  const [isOpen, setOpen] = useState(false)
  return {
    button: (label: string, kind: ButtonProps['kind'] = 'plain') => (
      <Button kind={kind} onClick={() => setOpen(true)}>
        {label}
      </Button>
    ),
    dialog: isOpen && (
      <Suspense>
        <WebAddressDialog purpose={purpose} close={() => setOpen(false)} />
      </Suspense>
    ),
  }
}
