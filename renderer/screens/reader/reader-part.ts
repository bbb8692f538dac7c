import { lazyComponent } from '../../app/lazy-component.tsx'

export const lazyReader = lazyComponent(() => import('./reader.tsx'))
