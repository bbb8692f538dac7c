import { type ReactNode, useCallback } from 'react'
import { Link, useLocation } from 'wouter'
import { feed } from '../../../../node-core/contract/api/social/feed.ts'
import { people } from '../../../../node-core/contract/api/social/people.ts'
import type { Person } from '../../../../node-core/contract/social/person.ts'
import { MentionLink } from '../../../../node-core/view/markdown/mentions.ts'
import { useRead } from '../../../queries/social.ts'
import { useWrite } from '../../../queries/write.ts'
import { personNamed } from './mention-names.ts'
import { profilePath } from './person.tsx'

/** Links the mentions inside to the post's readers, who are loaded only if there is one. */
export function PostMentions({ post, children }: { post: string; children: ReactNode }) {
  const link = useCallback((name: string) => <Reader post={post} name={name} />, [post])
  return <MentionLink value={link}>{children}</MentionLink>
}

const Reader = ({ post, name }: { post: string; name: string }) => (
  <Mention name={name} among={useRead(feed['feed.readers'], { id: post }).data?.items ?? []} />
)

/** An unknown address is looked up only on a press, because that contacts a host which the writer chose. */
export function Mention({ name, among }: { name: string; among: readonly Person[] }) {
  const [, navigate] = useLocation()
  const lookUp = useWrite(people['people.lookup'], {
    about: 'person',
    reload: false,
    done: ({ id }) => navigate(profilePath(id)),
  })
  const person = personNamed(name, among)
  if (person)
    return (
      <Link href={profilePath(person.id)} title={person.name} dir="ltr">
        @{name}
      </Link>
    )
  if (!name.includes('@')) return `@${name}`
  return (
    <Link
      href="/people"
      dir="ltr"
      onClick={(event) => {
        event.preventDefault()
        void lookUp.run({ who: name })
      }}
    >
      @{name}
    </Link>
  )
}
