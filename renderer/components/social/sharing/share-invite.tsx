/** “Someone new” in the share dialog: who a circle's share reaches, the invite's options, and the invite itself. */

import { useState } from 'react'
import { useIntl } from 'react-intl'
import { mail } from '../../../../node-core/contract/api/mail.ts'
import { network } from '../../../../node-core/contract/api/network.ts'
import { circles } from '../../../../node-core/contract/api/social/circles.ts'
import { delivery } from '../../../../node-core/contract/api/social/delivery.ts'
import type { PhoneLink } from '../../../../node-core/contract/api/social/delta-chat.ts'
import { invites } from '../../../../node-core/contract/api/social/invites.ts'
import { people } from '../../../../node-core/contract/api/social/people.ts'
import { shareInvites } from '../../../../node-core/contract/api/social/share-invites.ts'
import type { PolicyInput, Share } from '../../../../node-core/contract/api/social/shares.ts'
import { fileLanguages } from '../../../../node-core/contract/social/share-file.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { EarlierPosts } from '../../../screens/circles/earlier-posts.tsx'
import { ConnectOverInternet, useNetworkStatus } from '../../../screens/network/connect.tsx'
import { OneTimeInvite } from '../../../screens/network/send-invite.tsx'
import { Button } from '../../button.tsx'
import { ActionButton } from '../../forms/action-button.tsx'
import { Disclosure } from '../../forms/disclosure.tsx'
import { useLatch } from '../../hooks/use-latch.ts'
import { ShareSheetButton, savePage } from '../../share-sheet.tsx'
import { PhoneInvite } from '../delta-chat/phone-invite.tsx'
import type { LinkOutcome } from '../links/link-options.tsx'
import css from '../social.module.css'
import type { InviteChoice } from './share-draft.ts'

export type SentShare = Share &
  LinkOutcome & { invite?: { id: string; link: string; reachable: boolean; expires: number } & PhoneLink }

interface Props {
  policy: PolicyInput
  invite: InviteChoice | undefined
  /** Absent when a share is edited. */
  setInvite: ((invite: InviteChoice) => void) | undefined
}

export function Invitees({ policy, invite, setInvite }: Props) {
  const text = useText()
  const all = useRead(circles['circles.list'], { limit: 200 }).data?.items ?? []
  const chosen = all.filter(({ id }) => policy.circles?.includes(id))
  const joined = chosen.find(({ id }) => id === invite?.circle)
  return (
    <>
      {chosen.map(({ id, name, role, memberCount, invitedCount = 0 }) => {
        const counts = { name, members: memberCount - 1, invited: invitedCount + Number(invite?.circle === id) }
        const isEmpty = counts.members + counts.invited === 0
        return (
          <div key={id} className={css.row}>
            <p className={css.soft}>
              {text(isEmpty ? 'friends.share.circle.empty' : 'friends.share.circle.count', counts)}
              <BlockedMembers circle={id} />
            </p>
            {isEmpty && role === 'owner' && setInvite && !invite && (
              <Button onClick={() => setInvite({ circle: id })}>{text('friends.share.circle.offer')}</Button>
            )}
          </div>
        )
      })}
      {invite && <p className={css.soft}>{text('friends.share.about')}</p>}
      {joined && <p className={css.soft}>{text('updates.invite.joins', { circle: joined.name })}</p>}
      {joined && (
        <EarlierPosts
          circle={joined}
          checked={invite?.earlierPosts ?? false}
          onChange={({ target }) => setInvite?.({ ...invite, earlierPosts: target.checked })}
        />
      )}
      {invite && <ConnectIfNeeded />}
    </>
  )
}

/** Shows nothing to someone who was connected already, and the result to someone who connects here. */
function ConnectIfNeeded() {
  const reach = useNetworkStatus().data?.reach
  const isNeeded = useLatch(reach && reach !== 'internet')
  return isNeeded && <ConnectOverInternet />
}

/** An invite holds the addresses of the moment, so it waits for one. On another device, it leads to the home node. */
export function useLacksAddress(enabled: boolean): boolean {
  const reach = useRead(network['network.status'], {}, { enabled, watch: true }).data?.reach
  const isSigningUp = useRead(mail['mail.status'], {}, { enabled, watch: true }).data?.state === 'connecting'
  const isHome = useRead(delivery['delivery.status'], {}, { enabled }).data?.home.here !== false
  return enabled && isHome && (reach === 'none' || isSigningUp)
}

/** Passes an invite on, until it is used. The file holds both links, so it is the main way wherever the share allows one. */
export function SendShareInvite({ share, invite }: { share: Share; invite: NonNullable<SentShare['invite']> }) {
  const text = useText()
  const { locale, formatDate } = useIntl()
  const [saved, setSaved] = useState<File>()
  const usedBy = useRead(invites['invites.list'], {}).data?.items.find(({ id }) => id === invite.id)?.usedBy
  const language = fileLanguages.find((one) => locale.startsWith(one))
  if (usedBy) return <p role="status">{text('friends.progress.connected', { name: usedBy.name })}</p>
  const hasFile = share.state === 'active' && share.policy.maxViews === null
  const isMain = share.hostedLink?.state !== 'live'
  return (
    <>
      {hasFile ? (
        <>
          <p>{text('friends.share.file.about')}</p>
          <div className={css.row}>
            <ActionButton
              {...(isMain && { 'kind': 'primary', 'data-autofocus': true })}
              label={text('file.save')}
              action={(call) => call(shareInvites['shares.invite-file'], { link: invite.link, language })}
              reload={false}
              done={(page) => setSaved(savePage(page))}
            />
            {saved && <ShareSheetButton files={[saved]} />}
            <span role="status">{saved && text('file.saved', { name: saved.name })}</span>
          </div>
        </>
      ) : (
        <OneTimeInvite {...invite} />
      )}
      <p className={css.soft}>
        {text('friends.share.ready.about', { date: formatDate(invite.expires, { dateStyle: 'medium' }) })}
      </p>
      {!invite.phoneLink && <PhoneInvite {...invite} />}
      {(hasFile || invite.phoneLink) && (
        <Disclosure title={text('friends.share.other')}>
          {invite.phoneLink && <PhoneInvite {...invite} />}
          {hasFile && (
            <section className={css.card}>
              <h2>{text('friends.share.link')}</h2>
              <OneTimeInvite {...invite} isMain={false} />
            </section>
          )}
        </Disclosure>
      )}
    </>
  )
}

function BlockedMembers({ circle }: { circle: string }) {
  const text = useText()
  const blocked = useRead(people['people.list'], { relation: 'blocked', limit: 200 }).data?.items ?? []
  const members = useRead(circles['circles.get'], { circle }, { enabled: blocked.length > 0 }).data?.members
  const count = blocked.filter(({ id }) => members?.some(({ person }) => person.id === id)).length
  return count > 0 && ` · ${text('friends.share.circle.blocked', { count })}`
}
