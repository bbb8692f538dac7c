import { useState } from 'react'
import { useIntl } from 'react-intl'
import type { NetworkStatus } from '../../../node-core/contract/api/network.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { delivery, inviteLinks } from '../../../node-core/contract/api/social/delivery.ts'
import type { PhoneLink } from '../../../node-core/contract/api/social/delta-chat.ts'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { useText } from '../../app/language/language.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Select } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { ShareSheetButton } from '../../components/share-sheet.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { PhoneInvite } from '../../components/social/delta-chat/phone-invite.tsx'
import css from '../../components/social/social.module.css'
import { usePhoneLink } from '../../queries/delta-chat.ts'
import { useItems, useProfile, useRead } from '../../queries/social.ts'
import { EarlierPosts } from '../circles/earlier-posts.tsx'
import { QrCode } from '../settings/devices/qr-code.tsx'
import { useMailStatus } from './mail-consent.tsx'
import own from './send-invite.module.css'

interface Props {
  reach: NetworkStatus['reach'] | undefined
  /** Where the invite leads, if that is already decided. Otherwise the form asks. */
  into?: { circle?: string; earlierPosts?: boolean }
}

/** Makes a one-time invite, and shows when it is used. */
export function SendInvite({ into, reach }: Props) {
  const text = useText()
  const intl = useIntl()
  const owned = useItems(circles['circles.list']).data?.filter(({ role }) => role === 'owner') ?? []
  const { data: all = [] } = useItems(invites['invites.list'], { watch: true })
  // On another device, the invite leads to the home node, whatever this one's network is.
  const isHome = useRead(delivery['delivery.status'], {}).data?.home.here !== false
  const [made, setMade] = useState<{ id: string; link: string; reachable: boolean } & PhoneLink>()
  const phoneLink = usePhoneLink()
  const [chosenId, setChosenId] = useState('')
  const chosen = owned.find(({ id }) => id === chosenId)
  const current = all.find(({ id }) => id === made?.id)
  const open = all.filter(({ state }) => state === 'open')
  if (reach === undefined || (reach === 'none' && isHome)) return null
  return (
    <div className={css.card}>
      {made && (current?.state ?? 'open') === 'open' && (made.reachable || reach !== 'internet') ? (
        <>
          <OneTimeInvite {...made} />
          <PhoneInvite {...made} />
        </>
      ) : (
        <Form
          submit={text('friends.invite.create')}
          action={(call, _, data) =>
            call(invites['invites.create'], {
              ...phoneLink,
              circle: chosenId || undefined,
              earlierPosts: data.has('earlier'),
              ...into,
            })
          }
          answered={setMade}
        >
          <p>{text('friends.invite.about')}</p>
          {!into && owned.length > 0 && (
            <Select
              label={text('friends.invite.circle')}
              name="circle"
              value={chosenId}
              onChange={({ target }) => setChosenId(target.value)}
              options={[['', text('friends.invite.no-circle')], ...owned.map(({ id, name }) => [id, name] as const)]}
            />
          )}
          {chosen && <EarlierPosts key={chosen.id} circle={chosen} name="earlier" />}
        </Form>
      )}
      <div role="status">{current?.usedBy && text('friends.progress.connected', { name: current.usedBy.name })}</div>
      <div>
        {open.length > 0 && (
          <Disclosure title={text('friends.invite.open', { count: open.length })}>
            {open.map(({ id, created }) => (
              <div key={id} className={css.row}>
                <span>{intl.formatDate(created, { dateStyle: 'medium', timeStyle: 'short' })}</span>
                <ActionButton label={text('friends.invite.revoke')} action={(call) => call(invites['invites.revoke'], { id })} />
              </div>
            ))}
          </Disclosure>
        )}
        {!into && (
          <Disclosure title={text('friends.link')}>
            <LinkForAnyone />
          </Disclosure>
        )}
      </div>
    </div>
  )
}

/** A one-time link, with a message to send it in. Beside a link for a phone it has no QR code, so that nobody scans the wrong one. */
export function OneTimeInvite({
  link,
  reachable,
  phoneLink,
  isMain = true,
}: { isMain?: boolean; link: string; reachable: boolean } & PhoneLink) {
  const text = useText()
  const name = useProfile().data?.profile?.name ?? ''
  const hasMailbox = useMailStatus()?.state === 'ready'
  /** An invite page says how to get VIVIM. */
  const isPage = link.startsWith('http')
  return (
    <>
      <p>{text(hasMailbox ? 'friends.invite.send.mail' : 'friends.invite.send')}</p>
      {!reachable && <p>{text('friends.invite.nearby')}</p>}
      <InviteLink
        link={link}
        hasCode={!phoneLink}
        isMain={isMain}
        message={text(isPage ? 'friends.invite.message' : 'friends.invite.message.source', { name, link })}
      />
      {!isPage && <p className={css.soft}>{text('friends.invite.source')}</p>}
    </>
  )
}

function InviteLink({
  link,
  message,
  hasCode = true,
  isMain,
}: {
  link: string
  message: string
  hasCode?: boolean
  isMain?: boolean
}) {
  const text = useText()
  return (
    <div className={own.invite}>
      {hasCode && <QrCode content={link} label={text('friends.invite.qr')} />}
      <div className={css.stack}>
        <code dir="ltr">{link}</code>
        <div className={css.row}>
          <CopyButton content={message} what={text('friends.invite.copy')} kind={isMain ? 'primary' : 'plain'} wide />
          <ShareSheetButton text={message} />
        </div>
      </div>
    </div>
  )
}

function LinkForAnyone() {
  const text = useText()
  const { data, error } = useRead(inviteLinks['delivery.invite'], {}, { watch: true })
  if (!data) return <Pending error={error} />
  return (
    <>
      <p>{text('friends.link.about')}</p>
      <InviteLink link={data.shortLink} message={data.shortLink} />
    </>
  )
}
