import { Highlighter, Quote, Share2, SquarePen } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import type { Share, ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { Button, type ButtonProps, IconButton } from '../../button.tsx'

const ShareDialog = lazy(() => import('./share-dialog.tsx'))

interface Props {
  label: string
  source: ShareSource
  share?: Share
  /** The share to repeat for another audience. */
  again?: Share
  /** The audience to start with. */
  circle?: string
  kind?: ButtonProps['kind'] | 'icon'
  onOpen?: () => void
}

/** Opens the share dialog for new content, or for an existing `share`. */
export function ShareButton({ label, source, share, again, circle, kind = 'quiet', onOpen }: Props) {
  const [open, setOpen] = useState(false)
  function show(): void {
    setOpen(true)
    onOpen?.()
  }
  const Icon = again
    ? Share2
    : source.highlight && !share
      ? Highlighter
      : source.quote && !share
        ? Quote
        : source.items && !share
          ? Share2
          : SquarePen
  const icon = <Icon size={16} aria-hidden />
  return (
    <>
      {kind === 'icon' ? (
        <IconButton label={label} onClick={show}>
          {icon}
        </IconButton>
      ) : (
        <Button kind={kind} onClick={show}>
          {icon}
          <span>{label}</span>
        </Button>
      )}
      {open && (
        <Suspense>
          <ShareDialog initial={source} share={share} again={again} circle={circle} close={() => setOpen(false)} />
        </Suspense>
      )}
    </>
  )
}
