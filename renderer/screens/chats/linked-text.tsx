import { Fragment } from 'react'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { splitText } from '../../../node-core/contract/social/post-text.ts'
import { targetOf } from '../../../node-core/text/links.ts'
import { safeHref } from '../../../node-core/view/markdown/links.ts'
import { openInvite } from '../../app/open-invite.ts'
import { Mention } from '../../components/social/people/mentions.tsx'
import { useProfile } from '../../queries/social.ts'

/** A message's text, with links for web addresses, invites and mentions. */
export const LinkedText = ({ text, members }: { text: string; members: readonly Person[] }) =>
  [...splitText(text).entries()].map(([n, { kind, text: piece }]) => (
    <Fragment key={n}>
      {kind === 'link' ? (
        <Address address={piece} />
      ) : kind === 'mention' ? (
        <Member name={piece.slice(1)} members={members} />
      ) : (
        piece
      )}
    </Fragment>
  ))

function Address({ address }: { address: string }) {
  const href = /^vivim:/i.test(address) ? address.replace(/^vivim/i, 'vivim') : safeHref(targetOf(address))
  if (!href) return address
  return (
    <a href={href} target="_blank" rel="noopener noreferrer" onClick={(event) => openInvite(href) && event.preventDefault()}>
      {address}
    </a>
  )
}

function Member({ name, members }: { name: string; members: readonly Person[] }) {
  const own = useProfile().data?.profile
  return <Mention name={name} among={own ? [own, ...members] : members} />
}
