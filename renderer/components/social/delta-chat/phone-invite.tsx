import type { PhoneLink } from '../../../../node-core/contract/api/social/delta-chat.ts'
import { useText } from '../../../app/language/language.tsx'
import own from '../../../screens/network/send-invite.module.css'
import { QrCode } from '../../../screens/settings/devices/qr-code.tsx'
import { CopyButton } from '../../copy-button.tsx'
import { ShareSheetButton } from '../../share-sheet.tsx'
import css from '../social.module.css'

/** An invite's link for Delta Chat, or why it has none. */
export function PhoneInvite({ phoneLink: link, phoneUnavailable }: PhoneLink) {
  const text = useText()
  if (!link) return phoneUnavailable ? <p className={css.soft}>{text(`delta.unavailable.${phoneUnavailable}`)}</p> : null
  return (
    <section className={css.card}>
      <h2>{text('delta.invite')}</h2>
      <div className={own.invite}>
        <QrCode content={link} label={text('delta.invite.qr')} />
        <div className={css.stack}>
          <p>{text('delta.invite.about')}</p>
          <div className={css.row}>
            <CopyButton content={text('delta.invite.message', { link })} what={text('delta.invite.copy')} wide />
            <ShareSheetButton text={text('delta.invite.message', { link })} />
          </div>
          <p className={css.soft}>{text('delta.trades')}</p>
        </div>
      </div>
    </section>
  )
}
