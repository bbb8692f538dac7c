import { DialogDescription } from '@ariakit/react'
import type { ReactNode } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../button.tsx'
import { dropSecondClick } from '../second-click.ts'
import css from './dialog.module.css'
import { Modal } from './modal.tsx'

export interface ConfirmProps {
  readonly title: string
  readonly children: ReactNode
  /** The button label: “Delete”, never “OK”. */
  readonly action: string
  readonly danger?: boolean
  readonly busy?: boolean
  readonly confirm: () => void
  readonly close: () => void
}

/** Loaded lazily by confirm.tsx. */
export default function ConfirmDialog(props: ConfirmProps) {
  const text = useText()
  return (
    <Modal title={props.title} close={props.close} role="alertdialog">
      <DialogDescription render={<div />} className={css.text}>
        {props.children}
      </DialogDescription>
      <div className={css.actions} onClickCapture={dropSecondClick}>
        <Button onClick={props.close}>{text('app.cancel')}</Button>
        <Button kind={props.danger ? 'danger' : 'primary'} disabled={props.busy} onClick={props.confirm}>
          {props.action}
        </Button>
      </div>
    </Modal>
  )
}
