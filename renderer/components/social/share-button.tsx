import { Share2 } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import type { Share, ShareSource } from '../../../node-core/contract/api/shares.ts'
import { Button, type ButtonProps, IconButton } from '../button.tsx'

const ShareDialog = lazy(() => import('./share-dialog.tsx'))

/** Opens the share dialog for new content, or for an existing `share`. */
export function ShareButton({
  label,
  source,
  share,
  kind = 'quiet',
}: {
  label: string
  source: ShareSource
  share?: Share
  kind?: ButtonProps['kind'] | 'icon'
}) {
  const [open, setOpen] = useState(false)
  const icon = <Share2 size={kind === 'icon' ? 18 : 16} strokeWidth={1.75} aria-hidden />
  return (
    <>
      {kind === 'icon' ? (
        <IconButton label={label} onClick={() => setOpen(true)}>
          {icon}
        </IconButton>
      ) : (
        <Button kind={kind} onClick={() => setOpen(true)}>
          {icon}
          <span>{label}</span>
        </Button>
      )}
      {open && (
        <Suspense>
          <ShareDialog initial={source} share={share} close={() => setOpen(false)} />
        </Suspense>
      )}
    </>
  )
}
