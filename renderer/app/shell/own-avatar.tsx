import type { ReactNode } from 'react'
import { Avatar } from '../../components/social/people/person.tsx'
import { useProfile } from '../../queries/social.ts'

export default function OwnAvatar({ blank }: { blank: ReactNode }) {
  const profile = useProfile().data?.profile
  return profile ? <Avatar person={profile} size="small" /> : blank
}
