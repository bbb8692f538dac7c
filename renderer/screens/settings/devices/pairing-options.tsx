import { useState } from 'react'
import { useIntl } from 'react-intl'
import { isLoopbackUrl } from '../../../../node-core/contract/loopback-url.ts'
import { showCode } from '../../../../node-core/contract/pairing.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { useSession } from '../../../app/session/session-context.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import { Switch } from '../../../components/forms/switch.tsx'
import { Notice } from '../../../components/notice.tsx'
import { isPublic } from '../../../connection/public-address.ts'
import { useConnection } from '../../../queries/connection.ts'
import type { Pairing } from '../../../queries/devices.ts'
import { useIsHostedUser } from '../../../queries/hosting.ts'
import { useWebAddressDialog } from '../../network/web-address/use-dialog.tsx'
import css from './pair-device.module.css'
import { QrCode } from './qr-code.tsx'
import { TrustPictures } from './trust-pictures.tsx'

/** After this long without a request for access, the dialog says what may keep the phone out. */
const HINT_AFTER_MS = 40_000

/** The link as a QR code, and the code for those without a camera. */
export function PairingOptions(props: {
  pairing: Pairing
  link: string
  addresses: readonly string[]
  adapters: readonly { address: string; adapter: string }[]
  /** Download page and fingerprint of the node's root certificate. */
  certificate: { page: string; fingerprint: string } | null
  openNetwork: () => void
  toDeltaChat: () => void
  opening: boolean
  /** Whether LAN access has just been turned on. */
  opened: boolean
  /** The addresses are a home server's, so this node's own do not help. */
  isRemote: boolean
}) {
  const { pairing, link, addresses, certificate, openNetwork, opening, opened } = props
  const web = useWebAddressDialog('phone')
  const trouble = useConnection()?.trouble
  const text = usePlaceText()
  const isHosted = useIsHostedUser()
  const setsAddress = !props.isRemote && !isHosted
  const intl = useIntl()
  const inBrowser = useSession() !== undefined && !props.isRemote
  const offered = [...new Set([...(inBrowser && !isLoopbackUrl(location.origin) ? [location.origin] : []), ...addresses])]
  const [chosen, setChosen] = useState<string>()
  const address = chosen ?? offered[0] ?? location.origin
  const closed = isLoopbackUrl(address)
  // A phone cannot reach a loopback address.
  const scans = !closed
  const needed = scans && !isPublic(address) ? certificate : null
  const [isTrusted, setTrusted] = useState(false)
  // The same port serves the certificate's page over plain HTTP. That page goes on to HTTPS once the phone trusts it.
  const start = needed && !isTrusted ? address.replace(/^https:/, 'http:') : address
  const now = useNow(1000)
  const [shownAt] = useState(now)
  const left = Math.max(0, Math.ceil((pairing.expiresAt - now) / 1000))
  const time = `${intl.formatNumber(Math.floor(left / 60))}:${intl.formatNumber(left % 60, { minimumIntegerDigits: 2 })}`
  return (
    <>
      {closed && (
        <fieldset className={css.where}>
          <legend>{text('devices.add.where')}</legend>
          {!isHosted && (
            <>
              <Button disabled={opening} onClick={openNetwork}>
                {text('devices.add.home')}
              </Button>
              <p className={css.soft}>{text(opened ? 'devices.add.no-network' : 'devices.add.home.more')}</p>
              {web.button(text('devices.add.anywhere'))}
              <p className={css.soft}>{text('devices.add.anywhere.more')}</p>
            </>
          )}
          <Button onClick={props.toDeltaChat}>{text('delta.pair')}</Button>
          <p className={css.soft}>{text('delta.pair.more')}</p>
        </fieldset>
      )}
      {isPublic(address) && setsAddress && trouble === 'address-down' && (
        <Notice kind="warning">
          <p>{text('address.down')}</p>
          {web.button(text('address.check'))}
        </Notice>
      )}
      <div className={css.ways}>
        {scans && (
          <div>
            <QrCode content={start + link} label={text('devices.add.qr')} />
            <span className={css.soft}>{text('devices.add.scan')}</span>
          </div>
        )}
        <div>
          <span>{text(scans ? 'devices.add.type' : 'devices.add.browser')}</span>
          <bdi className={css.address} dir="ltr">
            {start}
          </bdi>
          {pairing.code ? (
            <>
              <span>{text('devices.add.code')}</span>
              <output className={css.code} dir="ltr">
                {showCode(pairing.code)}
              </output>
            </>
          ) : (
            <p className={css.soft}>{text('devices.add.code.closed')}</p>
          )}
          {scans && <CopyButton content={start + link} what={text('devices.add.copy')} wide />}
        </div>
      </div>
      {scans && !isPublic(address) && now - shownAt > HINT_AFTER_MS && (
        <Notice>
          <p>{text('devices.add.not-loading', { port: new URL(address).port || '443' })}</p>
        </Notice>
      )}
      {needed && (
        <>
          {!isTrusted && <Certificate fingerprint={needed.fingerprint} />}
          <Switch
            label={text('devices.add.trusted')}
            more={text('devices.add.trusted.more')}
            checked={isTrusted}
            change={setTrusted}
          />
        </>
      )}
      {offered.length > 1 && (
        <Choice
          label={text('devices.add.address')}
          value={address}
          change={setChosen}
          options={offered.map((one) => ({
            value: one,
            label: one,
            more: props.adapters.find((named) => named.address === one)?.adapter ?? '',
          }))}
        />
      )}
      <p className={css.soft}>{text('devices.add.left', { time })}</p>
      {scans && setsAddress && !offered.some(isPublic) && <div>{web.button(text('address.get'), 'quiet')}</div>}
      {scans && (
        <div>
          <Button kind="quiet" onClick={props.toDeltaChat}>
            {text('delta.pair')}
          </Button>
        </div>
      )}
      {web.dialog}
    </>
  )
}

export function Certificate({ fingerprint }: { fingerprint: string }) {
  const text = useText()
  return (
    <>
      <p>
        {text('devices.add.certificate.text')} {text('devices.add.certificate.compare')}
      </p>
      <bdi className={css.address} dir="ltr">
        {fingerprint}
      </bdi>
      <Disclosure title={text('devices.add.certificate')}>
        <TrustPictures />
      </Disclosure>
    </>
  )
}
