import type { ReactNode } from 'react'
import { useProfile } from '../../queries/social.ts'

/** Shows its children once the user follows someone or is followed. */
export default function IfContacts({ children }: { children: ReactNode }) {
  const profile = useProfile().data?.profile
  return profile && profile.following + profile.followers > 0 ? children : null
}
