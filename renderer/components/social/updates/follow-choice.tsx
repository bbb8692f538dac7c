import { shareUpdates } from '../../../../node-core/contract/api/social/share-updates.ts'
import type { PolicyInput } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import type { Client } from '../../../client.ts'
import { Checkbox } from '../../forms/fields.tsx'
import css from '../social.module.css'

export type FollowMode = 'off' | 'ask' | 'automatic'
const isPrivate = (policy: PolicyInput): boolean => !policy.public && !policy.link

export const setFollowing = (call: Client['call'], share: string, mode: FollowMode, policy: PolicyInput): Promise<unknown> =>
  mode === 'off'
    ? call(shareUpdates['shares.unfollow'], { share })
    : call(shareUpdates['shares.follow'], { share, automatic: mode === 'automatic' && isPrivate(policy) })

/** Whether a share keeps up with its conversation, and whether new turns wait for the user. */
export function FollowChoice({
  mode,
  change,
  policy,
}: {
  mode: FollowMode
  change(mode: FollowMode): void
  policy: PolicyInput
}) {
  const text = useText()
  const isAutomatic = mode === 'automatic' && isPrivate(policy)
  return (
    <div>
      <Checkbox
        label={text('updates.follow')}
        checked={mode !== 'off'}
        onChange={({ target }) => change(target.checked ? 'ask' : 'off')}
      />
      {mode !== 'off' && isPrivate(policy) && (
        <Checkbox
          label={text('updates.automatic')}
          checked={isAutomatic}
          onChange={({ target }) => change(target.checked ? 'automatic' : 'ask')}
        />
      )}
      {mode !== 'off' && <p className={css.soft}>{text(isAutomatic ? 'updates.automatic.text' : 'updates.follow.text')}</p>}
    </div>
  )
}
