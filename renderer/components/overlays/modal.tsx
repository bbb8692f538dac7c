import { Dialog, DialogDismiss, DialogHeading } from '@ariakit/react'
import { X } from 'lucide-react'
import type { ReactNode } from 'react'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../button.tsx'
import { useReturnFocus } from '../hooks/use-return-focus.ts'
import css from '../social/social.module.css'
import dialog from './dialog.module.css'

interface ModalProps {
  title: string
  close: () => void
  className?: string | undefined
  children: ReactNode
}

/** Focus starts on the element with `data-autofocus`, if there is one. */
export function Modal({ title, close, className = '', children }: ModalProps) {
  const text = useText()
  useReturnFocus()
  return (
    // Key presses must not reach the shortcuts of the screen that opened the dialog.
    <Dialog
      open
      onClose={close}
      hideOnInteractOutside={false}
      onKeyDown={(event) => event.key !== 'Escape' && event.stopPropagation()}
      className={`${dialog.dialog} ${css.modal} ${className}`}
      backdrop={<div className={dialog.backdrop} />}
    >
      <DialogHeading className={`${dialog.heading} ${css.modalTitle}`} aria-live="polite">
        {title}
      </DialogHeading>
      {children}
      {/* Without a DialogDismiss, Ariakit adds a second, hidden close button. */}
      <DialogDismiss render={<IconButton label={text('places.dismiss')} className={css.dismiss} />}>
        <X size={16} aria-hidden />
      </DialogDismiss>
    </Dialog>
  )
}
