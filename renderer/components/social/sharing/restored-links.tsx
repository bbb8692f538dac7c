/** Asks about the shares that a restore brought back. */

import { Link } from 'wouter'
import { needsConfirmation, restoredLinks } from '../../../../node-core/contract/api/social/restored-links.ts'
import { shownTitle } from '../../../../node-core/text/shown-title.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/api.ts'
import { useProfile } from '../../../queries/social.ts'
import { ActionButton } from '../../forms/action-button.tsx'
import { PageSection } from '../../parts.tsx'
import css from '../social.module.css'
import { revokeShares, useOpenLinksWarning } from './revoking.ts'

export function RestoredLinks() {
  const text = useText()
  const { data } = useRead(restoredLinks['shares.restored-links'], {})
  const warnOfLinks = useOpenLinksWarning()
  if (!data || !needsConfirmation(data)) return null
  return (
    <PageSection title={text('restore.links')}>
      <p>{text('restore.links.closed')}</p>
      {data.items.map(({ id, title }) => (
        <div key={id} className={css.row}>
          <ActionButton
            label={text('social.shares.revoke')}
            warning={text('social.share.revoking')}
            action={(call) => revokeShares(call, [id])}
            confirm={warnOfLinks}
          />
          <Link href={`/shares/${id}`} className={css.rest}>
            <bdi>{shownTitle(title ?? '') || text('social.post')}</bdi>
          </Link>
        </div>
      ))}
      {!!data.replies && <p>{text('restore.links.replies', { count: data.replies })}</p>}
      {!!data.messages && <p>{text('restore.links.messages', { count: data.messages })}</p>}
      {data.profile && <HeldProfile />}
      <div>
        <ActionButton
          kind="primary"
          label={text('restore.links.keep')}
          action={(call) => call(restoredLinks['shares.keep-links'], {})}
        />
      </div>
    </PageSection>
  )
}

/** Quotes the name and bio, because the profile's own page shows only the handle until the confirmation. */
function HeldProfile() {
  const text = useText()
  const profile = useProfile().data?.profile
  return (
    <div>
      <Link href="/profile">{text('restore.links.profile')}</Link>
      <p className={css.soft}>
        <bdi>{profile?.name}</bdi>
        {profile?.name && profile.bio && ' · '}
        <bdi>{profile?.bio}</bdi>
      </p>
    </div>
  )
}
