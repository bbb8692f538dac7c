import { lazyComponent } from '../../app/lazy-component.tsx'

export const lazyThread = lazyComponent(() => import('./thread.tsx'))
