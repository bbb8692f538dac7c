/** What the screens say about friends on Delta Chat. */
import { useIntl } from 'react-intl'
import type { Reply } from '../../../../node-core/contract/api/social/feed.ts'
import type { PolicyInput } from '../../../../node-core/contract/api/social/shares.ts'
import type { Person } from '../../../../node-core/contract/social/person.ts'
import { useText } from '../../../app/language/language.tsx'
import { useDeltaChat } from '../../../queries/delta-chat.ts'
import { Notice } from '../../notice.tsx'

/** Names the friends in the audience who would not get a share with a view limit. */
export function usePhonesLeftOut(policy: PolicyInput, hasInvite: boolean): string | undefined {
  const text = useText()
  const intl = useIntl()
  const isLimited = Boolean(policy.maxViews)
  const names = (useDeltaChat(isLimited)?.friends ?? [])
    .filter(
      ({ person, circles }) =>
        policy.friends || policy.people?.includes(person.id) || circles.some((id) => policy.circles?.includes(id)),
    )
    .map(({ person }) => person.name)
  if (!isLimited || (names.length === 0 && !hasInvite)) return undefined
  return names.length > 0 ? text('delta.left-out', { names: intl.formatList(names) }) : text('delta.left-out.new')
}

/** Names the friends whose chats have ended, and says when a phone could not join. */
export function DeltaChatTrouble() {
  const text = useText()
  const intl = useIntl()
  const { friends = [], refused = [] } = useDeltaChat() ?? {}
  const names = friends.flatMap(({ person, needsInvite }) => (needsInvite ? person.name : []))
  const outdated = refused.find(({ reason }) => reason === 'old-core')
  if (names.length === 0 && !outdated) return null
  return (
    <Notice kind="warning">
      {names.length > 0 && <p>{text('delta.needs-invite', { names: intl.formatList(names) })}</p>}
      {outdated && <p>{text('delta.old-core', { date: intl.formatDate(outdated.last, { dateStyle: 'medium' }) })}</p>}
    </Notice>
  )
}

/** The friend on Delta Chat who alone shares this reply with the user, if there is one. */
export const privateWith = (reply: Reply, replies: readonly Reply[]): Person | undefined =>
  [reply.author, replies.find(({ id }) => id === reply.parent)?.author].find((author) => author?.deltaChat)

/** A warning before a device is revoked. */
export function ChatsWouldEnd() {
  const text = useText()
  const intl = useIntl()
  const { friends = [], phones = [] } = useDeltaChat() ?? {}
  const all = [...friends.map(({ person, needsInvite }) => ({ name: person.name, needsInvite })), ...phones]
  const names = all.flatMap(({ name, needsInvite }) => (needsInvite ? [] : name))
  return names.length > 0 && <p>{text('delta.revoke.ends', { names: intl.formatList(names) })}</p>
}
