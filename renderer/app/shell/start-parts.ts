import { lazyComponent } from '../lazy-component.tsx'

export const lazyDeviceStart = lazyComponent(() => import('./device-start.tsx'))
export const lazyNewsStart = lazyComponent(() => import('./news-start.tsx'))
