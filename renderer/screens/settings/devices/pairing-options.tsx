import { useState } from 'react'
import { useIntl } from 'react-intl'
import { showCode } from '../../../../node-core/contract/pairing.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useSession } from '../../../app/session/session-context.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { type Pairing, useDevices } from '../../../queries/devices.ts'
import { Choice } from '../choice.tsx'
import { isLoopback } from './is-loopback.ts'
import { Unreachable } from './lan-access.tsx'
import css from './pair-device.module.css'
import { QrCode } from './qr-code.tsx'

/** The link as a QR code, and the code for those without a camera. */
export function PairingOptions(props: {
  pairing: Pairing
  link: string
  addresses: readonly string[]
  /** Download page and fingerprint of the node's root certificate. */
  certificate: { page: string; fingerprint: string } | null
  openNetwork: () => void
  opening: boolean
}) {
  const { pairing, link, addresses, certificate, openNetwork, opening } = props
  const text = useText()
  const intl = useIntl()
  const inBrowser = useSession() !== undefined
  const offered = [...new Set([...(inBrowser && !isLoopback(location.origin) ? [location.origin] : []), ...addresses])]
  const [chosen, setChosen] = useState<string>()
  const address = chosen ?? offered[0] ?? location.origin
  const closed = isLoopback(address)
  // A phone cannot reach a loopback address.
  const scans = !closed
  const left = Math.max(0, Math.ceil((pairing.expiresAt - useNow(1000)) / 1000))
  const time = `${intl.formatNumber(Math.floor(left / 60))}:${intl.formatNumber(left % 60, { minimumIntegerDigits: 2 })}`
  return (
    <>
      {closed && <Unreachable open={openNetwork} pending={opening} />}
      {certificate && !isPublic(address) && <Certificate {...certificate} />}
      <div className={css.ways}>
        {scans && (
          <div>
            <QrCode content={address + link} label={text('devices.add.qr')} />
            <span className={css.soft}>{text('devices.add.scan')}</span>
          </div>
        )}
        <div>
          <span>{text(scans ? 'devices.add.type' : 'devices.add.browser')}</span>
          <bdi className={css.address} dir="ltr">
            {address}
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
          <CopyButton content={address + link} what={text('devices.add.copy')} wide />
        </div>
      </div>
      {offered.length > 1 && (
        <Choice
          name={text('devices.add.address')}
          value={address}
          change={setChosen}
          options={offered.map((one) => ({ value: one, label: one }))}
        />
      )}
      <p className={css.soft}>{text('devices.add.left', { time })}</p>
    </>
  )
}

/** A name outside `.local`, such as a tunnel's, is not covered by the node's own certificate. */
const isPublic = (address: string): boolean => /\.(?!local$)[a-z][a-z\d-]*$/.test(new URL(address).hostname)

/** Instructions for trusting the node's certificate. Expanded for the first pairing. */
function Certificate({ page, fingerprint }: { page: string; fingerprint: string }) {
  const text = useText()
  const { data: devices } = useDevices()
  return (
    <details className={css.certificate} open={devices?.every(({ current }) => current)}>
      <summary>{text('devices.add.certificate')}</summary>
      <div className={css.root}>
        <QrCode content={page} label={text('devices.add.certificate.qr')} />
        <div>
          <p>{text('devices.add.certificate.text')}</p>
          <bdi className={css.address} dir="ltr">
            {page}
          </bdi>
          <p>{text('devices.add.certificate.compare')}</p>
          <bdi className={css.address} dir="ltr">
            {fingerprint}
          </bdi>
        </div>
      </div>
    </details>
  )
}
