import { lazyComponent } from '../../app/lazy-component.tsx'

/** Loaded on demand, because the library is the first screen. */
export const ConfirmDeletion = lazyComponent(() => import('./deletion-dialog.tsx')).Part
