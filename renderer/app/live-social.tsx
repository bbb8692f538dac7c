import { lazy } from 'react'
import { useProfile } from '../queries/social.ts'

const Realtime = lazy(() => import('../components/realtime/realtime.tsx'))

/** Loads presence and calls once the account has a profile. */
export default function LiveSocial() {
  return useProfile().data?.profile ? <Realtime /> : null
}
