import { Users } from 'lucide-react'
import type { Chat } from '../../../node-core/contract/api/chats.ts'
import { people } from '../../../node-core/contract/api/people.ts'
import { useClient } from '../../app/client-context.tsx'
import social from '../../components/social/social.module.css'
import { useImage } from '../../components/social/use-image.ts'

/** The other person's picture or initial, or the icon of a group. */
export function ChatAvatar({ chat: { kind, name, members } }: { chat: Chat }) {
  const { download } = useClient()
  const { id = '', avatar } = (kind === 'direct' && members[0]) || {}
  const image = useImage(
    [id, avatar],
    avatar ? async () => (await download(people['people.avatar'], { person: id, version: avatar })).blob() : undefined,
  )
  if (image) return <img className={social.avatar} src={image} alt="" />
  return (
    <span className={social.avatar} aria-hidden>
      {kind === 'group' ? <Users size={20} /> : [...name][0]?.toUpperCase()}
    </span>
  )
}
