import { lazyComponent } from '../../app/lazy-component.tsx'

export const lazyLibrary = lazyComponent(() => import('./library.tsx'))
