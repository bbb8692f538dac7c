import { lazyComponent } from '../../app/lazy-component.tsx'
import type { ConfirmProps } from './confirm-dialog.tsx'

const dialog = lazyComponent(() => import('./confirm-dialog.tsx'))
/** Preloads the dialog. */
export const preloadConfirm = dialog.begin

/** Confirmation dialog for irreversible actions. */
export const Confirm = (props: ConfirmProps) => <dialog.Part {...props} />
