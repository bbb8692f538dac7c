import { lazy, Suspense } from 'react'
import { useSettled } from '../../../app/preload.ts'

const Links = lazy(() => import('./saved-links.tsx'))

/** Loaded after the first screen, because most users have none. */
export const SavedLinks = () => <Suspense>{useSettled() && <Links />}</Suspense>
