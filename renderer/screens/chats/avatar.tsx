import { Users } from 'lucide-react'
import type { Chat } from '../../../node-core/contract/api/social/chats.ts'
import { Avatar } from '../../components/social/people/person.tsx'
import social from '../../components/social/social.module.css'

/** The other person's avatar, or the icon of a group. */
export function ChatAvatar({ chat: { kind, members } }: { chat: Chat }) {
  if (kind === 'direct' && members[0]) return <Avatar person={members[0]} />
  return (
    <span className={social.avatar} aria-hidden>
      <Users size={20} />
    </span>
  )
}
