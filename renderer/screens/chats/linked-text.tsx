import { Fragment } from 'react'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { MentionLink, withMentions } from '../../../node-core/view/markdown/mentions.ts'
import { openInvite } from '../../app/open-invite.ts'
import { Mention } from '../../components/social/mentions.tsx'
import { useProfile } from '../../queries/social.ts'

const address = /((?:https?:\/\/|vivim:\/\/invite\/)[^\s<>"]*[^\s<>".,;:!?)\]])/

/** A message's text, with links for web addresses, invites and mentions. */
export const LinkedText = ({ text, members }: { text: string; members: readonly Person[] }) => (
  <MentionLink value={(name) => <Member name={name} members={members} />}>
    {[...text.split(address).entries()].map(([n, part]) =>
      n % 2 === 0 ? (
        <Fragment key={n}>{withMentions(part)}</Fragment>
      ) : (
        <a
          key={n}
          href={part}
          target="_blank"
          rel="noopener noreferrer"
          onClick={(event) => openInvite(part) && event.preventDefault()}
        >
          {part}
        </a>
      ),
    )}
  </MentionLink>
)

function Member({ name, members }: { name: string; members: readonly Person[] }) {
  const own = useProfile().data?.profile
  return <Mention name={name} among={own ? [own, ...members] : members} />
}
