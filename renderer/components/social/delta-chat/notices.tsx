/** What the screens say about friends on Delta Chat. */
import { useIntl } from 'react-intl'
import { deltaChat } from '../../../../node-core/contract/api/social/delta-chat.ts'
import type { Reply } from '../../../../node-core/contract/api/social/feed.ts'
import type { PolicyInput } from '../../../../node-core/contract/api/social/shares.ts'
import type { Person } from '../../../../node-core/contract/social/person.ts'
import { useText } from '../../../app/language/language.tsx'
import { useDeltaChat } from '../../../queries/delta-chat.ts'
import { ActionButton } from '../../forms/action-button.tsx'
import { Notice } from '../../notice.tsx'
import css from '../social.module.css'

function usePhoneNames(policy: PolicyInput, enabled: boolean): string[] {
  return (useDeltaChat(enabled)?.friends ?? [])
    .filter(
      ({ person, circles }) =>
        policy.friends || policy.people?.includes(person.id) || circles.some((id) => policy.circles?.includes(id)),
    )
    .map(({ person }) => person.name)
}

/** Whether the audience has a friend on Delta Chat. */
export const useReachesPhones = (policy: PolicyInput): boolean =>
  usePhoneNames(policy, Boolean(policy.friends || policy.people?.length || policy.circles?.length)).length > 0

/** Names the friends in the audience who would not get a share with a view limit. */
export function usePhonesLeftOut(policy: PolicyInput, hasInvite: boolean): string | undefined {
  const text = useText()
  const intl = useIntl()
  const isLimited = Boolean(policy.maxViews)
  const names = usePhoneNames(policy, isLimited)
  if (!isLimited || (names.length === 0 && !hasInvite)) return undefined
  return names.length > 0 ? text('delta.left-out', { names: intl.formatList(names) }) : text('delta.left-out.new')
}

/** Names the friends whose chats have ended, and says when a phone could not join. */
export function DeltaChatTrouble() {
  const text = useText()
  const intl = useIntl()
  const { friends = [], refused = [], unfinished = [] } = useDeltaChat() ?? {}
  const names = friends.flatMap(({ person, needsInvite }) => (needsInvite ? person.name : []))
  const outdated = refused.find(({ reason }) => reason === 'old-core')
  if (names.length + unfinished.length === 0 && !outdated) return null
  return (
    <Notice kind="warning">
      {names.length > 0 && <p>{text('delta.needs-invite', { names: intl.formatList(names) })}</p>}
      {outdated && <p>{text('delta.old-core', { date: intl.formatDate(outdated.last, { dateStyle: 'medium' }) })}</p>}
      {unfinished.map(({ id, started }) => (
        <div key={id} className={css.stack}>
          <p>{text('delta.unfinished', { date: started ? intl.formatDate(started, { dateStyle: 'medium' }) : 'unknown' })}</p>
          <div>
            <ActionButton
              label={text('delta.unfinished.cancel')}
              action={(call) => call(deltaChat['delta-chat.remove'], { id })}
            />
          </div>
        </div>
      ))}
    </Notice>
  )
}

/** The friend on Delta Chat who alone shares this reply with the user, if there is one. */
export const privateWith = (reply: Reply, replies: readonly Reply[]): Person | undefined =>
  [reply.author, replies.find(({ id }) => id === reply.parent)?.author].find((author) => author?.deltaChat)

/** In a chat with a friend who has turned on disappearing messages. */
export function TimerNote({ person, className }: { person: Person; className: string | undefined }) {
  const text = useText()
  const friend = useDeltaChat()?.friends.find((one) => one.person.id === person.id)
  return friend?.timer ? <p className={className}>{text('delta.timer', { name: person.name })}</p> : null
}

/** Asked before a device is revoked, if that would end any chats. */
export function WasItLost({ isLost, always, change }: { isLost: boolean; always: boolean; change(isLost: boolean): void }) {
  const text = useText()
  const intl = useIntl()
  const { friends = [], phones = [] } = useDeltaChat() ?? {}
  const all = [...friends.map(({ person, needsInvite }) => ({ name: person.name, needsInvite })), ...phones]
  const names = all.flatMap(({ name, needsInvite }) => (needsInvite ? [] : name))
  if (names.length === 0 && !always) return null
  return (
    <div role="radiogroup" aria-label={text('delta.revoke.lost')} className={css.stack}>
      <strong>{text('delta.revoke.lost')}</strong>
      {[true, false].map((value) => (
        <label key={String(value)} className={css.check}>
          <input type="radio" name="lost" checked={isLost === value} onChange={() => change(value)} />
          {text(value ? 'delta.revoke.lost.yes' : 'delta.revoke.lost.no')}
        </label>
      ))}
      {names.length > 0 && <p>{text(isLost ? 'delta.revoke.ends' : 'delta.revoke.keeps', { names: intl.formatList(names) })}</p>}
    </div>
  )
}
