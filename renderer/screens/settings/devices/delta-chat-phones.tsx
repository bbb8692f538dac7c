/** The user's own phone through Delta Chat: pairing it, and its entry among the devices. */
import { useCallback, useEffect, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { type DeltaChatStatus, deltaChat, phoneNotices } from '../../../../node-core/contract/api/social/delta-chat.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { Button } from '../../../components/button.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Select } from '../../../components/forms/fields.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { Entry, EntryFact } from '../../../components/parts.tsx'
import { NeedsProfile } from '../../../components/social/people/needs-profile.tsx'
import { useDeltaChat, usePhoneLink } from '../../../queries/delta-chat.ts'
import { useProfile } from '../../../queries/social.ts'
import { useWrite } from '../../../queries/write.ts'
import { ConnectOverInternet } from '../../network/connect.tsx'
import { useMailStatus } from '../../network/mail-consent.tsx'
import css from './pair-device.module.css'
import { QrCode } from './qr-code.tsx'

type Phone = DeltaChatStatus['phones'][number]

export function PairDeltaChat({ close }: { close: () => void }) {
  const text = usePlaceText()
  const status = useDeltaChat()
  const mail = useMailStatus()?.state
  const [approvedId, setApprovedId] = useState<string>()
  const waiting = status?.phones.find(({ approved, needsInvite }) => !approved && !needsInvite)
  const paired = status?.phones.find(({ id, approved }) => id === approvedId && approved)
  const hasProfile = Boolean(useProfile().data?.profile)
  const pairing = usePairingLink(!waiting && !paired, mail === 'ready' && hasProfile)
  return (
    <Modal title={text(waiting ? 'devices.confirm.title' : 'delta.pair')} close={close}>
      {paired ? (
        <>
          <p role="status">{text('delta.pair.done', { name: paired.name })}</p>
          <Notices phone={paired} />
        </>
      ) : waiting ? (
        <div className={css.claim}>
          <p>
            {text('devices.confirm.who')} <bdi>{waiting.name}</bdi>
          </p>
          <p>{text('delta.pair.compare')}</p>
          <output className={css.number} dir="ltr">
            {waiting.code}
          </output>
          <p className={css.soft}>{text('delta.pair.may')}</p>
        </div>
      ) : (
        <NeedsProfile>
          {pairing.made || mail === 'ready' ? (
            <PairingCode {...pairing} />
          ) : mail === undefined || mail === 'connecting' ? (
            <Loading />
          ) : (
            <>
              <p>{text('delta.unavailable.no-mailboxes')}</p>
              <ConnectOverInternet />
            </>
          )}
        </NeedsProfile>
      )}
      <div className={dialog.actions}>
        {waiting && !paired ? (
          <Approval phone={waiting} approving={setApprovedId} />
        ) : (
          <Button onClick={close}>{text(paired ? 'app.done' : 'app.cancel')}</Button>
        )}
      </div>
    </Modal>
  )
}

/** Each request cancels the link before it, so this must be called outside the dialog, whose content can mount twice. */
function usePairingLink(isWanted: boolean, canMake: boolean) {
  const { language } = usePhoneLink()
  const [made, setMade] = useState<{ link: string; expires: number }>()
  const { run, error } = useWrite(deltaChat['delta-chat.pair'], { answered: setMade })
  const isAsked = useRef(false)
  const discard = useCallback(() => {
    isAsked.current = false
    setMade(undefined)
  }, [])
  useEffect(() => {
    if (!isWanted) return discard()
    if (made || !canMake || isAsked.current) return
    isAsked.current = true
    void run({ language })
  }, [isWanted, canMake, made, discard, run, language])
  return { made, error, discard }
}

function PairingCode({ made, error, discard }: ReturnType<typeof usePairingLink>) {
  const text = useText()
  const now = useNow(1000)
  if (!made) return error ? <ErrorNotice error={error} /> : <Loading />
  if (made.expires <= now)
    return (
      <div>
        <p>{text('devices.add.over')}</p>
        <Button onClick={discard}>{text('app.again')}</Button>
      </div>
    )
  return (
    <>
      <div className={css.ways}>
        <div>
          <QrCode content={made.link} label={text('delta.invite.qr')} />
        </div>
        <div>
          <p>{text('delta.pair.scan')}</p>
          <p className={css.soft}>{text('delta.pair.may')}</p>
        </div>
      </div>
      <p className={css.soft}>{text('delta.trades')}</p>
    </>
  )
}

function Approval({ phone: { id }, approving }: { phone: Phone; approving?: (id: string) => void }) {
  const text = useText()
  return (
    <>
      <ActionButton
        kind="danger"
        label={text('devices.confirm.refuse')}
        action={(call) => call(deltaChat['delta-chat.revoke-phone'], { id })}
      />
      <ActionButton
        kind={approving ? 'primary' : 'plain'}
        label={text('devices.confirm.agree')}
        action={(call) => {
          approving?.(id)
          return call(deltaChat['delta-chat.set-phone'], { id, approved: true })
        }}
      />
    </>
  )
}

function Notices({ phone: { id, notices } }: { phone: Phone }) {
  const text = useText()
  const { run, pending, error } = useWrite(deltaChat['delta-chat.set-phone'])
  return (
    <>
      <Select
        label={text('delta.notices')}
        value={pending?.notices ?? notices}
        onChange={({ target }) => run({ id, notices: phoneNotices.parse(target.value) })}
        options={phoneNotices.options.map((one) => [one, text(`push.${one}`)])}
      />
      <ErrorNotice error={error} />
    </>
  )
}

/** Entries for the list of devices. */
export function DeltaChatPhones({ may }: { may: boolean }) {
  const text = useText()
  const intl = useIntl()
  return useDeltaChat()?.phones.map((phone) => {
    const { id, name, approved, created, code, needsInvite } = phone
    const revoke = (
      <ActionButton
        kind="danger"
        label={text('devices.revoke')}
        warning={text('delta.revoke', { name })}
        action={(call) => call(deltaChat['delta-chat.revoke-phone'], { id })}
      />
    )
    return (
      <Entry key={id} name={name} actions={may && (approved || needsInvite ? revoke : <Approval phone={phone} />)}>
        <EntryFact>Delta Chat · {text('devices.since', { day: intl.formatDate(created, { dateStyle: 'medium' }) })}</EntryFact>
        {needsInvite ? (
          <EntryFact>{text('delta.pair.again')}</EntryFact>
        ) : approved ? (
          may && <Notices phone={phone} />
        ) : (
          <EntryFact>
            {text('delta.pair.compare')} <bdi dir="ltr">{code}</bdi>
          </EntryFact>
        )}
      </Entry>
    )
  })
}
