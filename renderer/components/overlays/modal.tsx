import { Dialog, DialogDismiss, DialogHeading, type DialogProps } from '@ariakit/react'
import { X } from 'lucide-react'
import { type ReactNode, useRef } from 'react'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../button.tsx'
import { useFocusFallback } from '../hooks/use-focus-fallback.ts'
import { useReturnFocus } from '../hooks/use-return-focus.ts'
import css from './dialog.module.css'
import sheets from './sheet.module.css'
import { BackCloses, backdrop } from './sheet.tsx'

/** An error can arrive while a dialog is open, so toasts stay readable. */
const toasts = () => document.querySelectorAll('[data-toasts]')

/** The box and backdrop of every dialog. With a `place`, it has no padding, and its content supplies the title bar. */
export function ModalFrame(props: Omit<DialogProps, 'children'> & { place?: 'top' | 'side' | 'full'; children: ReactNode }) {
  const { place, className = '', children, ...dialog } = props
  const sheet = place === undefined || place === 'side' ? sheets.sheet : ''
  return (
    <Dialog
      data-place={place}
      className={`${css.dialog} ${sheet} ${className}`}
      backdrop={backdrop}
      getPersistentElements={toasts}
      {...dialog}
    >
      <BackCloses />
      {children}
    </Dialog>
  )
}

interface ModalProps {
  title: string
  close: () => void
  /** `alertdialog` is a short question. It has no input to lose, so a press outside closes it. */
  role?: 'dialog' | 'alertdialog'
  className?: string | undefined
  children: ReactNode
}

/** The app's dialog. Focus starts on the element with `data-autofocus`, and moves to the title if its element is removed. */
export function Modal({ title, close, role = 'dialog', className, children }: ModalProps) {
  const text = useText()
  const heading = useRef<HTMLHeadingElement>(null)
  const focusHandlers = useFocusFallback(heading)
  useReturnFocus()
  return (
    // Key presses must not reach the shortcuts of the screen that opened the dialog.
    <ModalFrame
      open
      role={role}
      onClose={close}
      hideOnInteractOutside={role === 'alertdialog'}
      onKeyDown={(event) => event.key !== 'Escape' && event.stopPropagation()}
      className={className}
      {...focusHandlers}
    >
      <DialogHeading ref={heading} tabIndex={-1} className={css.heading} aria-live="polite">
        {title}
      </DialogHeading>
      {children}
      {/* Without a DialogDismiss, Ariakit adds a second, hidden close button. */}
      <DialogDismiss render={<IconButton label={text('places.dismiss')} className={css.dismiss} />}>
        <X size={16} aria-hidden />
      </DialogDismiss>
    </ModalFrame>
  )
}
