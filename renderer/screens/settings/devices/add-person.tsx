/** Gives another person an account on the home server, with one QR code. */
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { type HomeServer, servers } from '../../../../node-core/contract/api/servers.ts'
import { circles } from '../../../../node-core/contract/api/social/circles.ts'
import { MAX_MAIL_ACCOUNTS } from '../../../../node-core/contract/home-server.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Select } from '../../../components/forms/fields.tsx'
import { Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useItems } from '../../../queries/api.ts'
import { useWrite } from '../../../queries/write.ts'
import css from './pair-device.module.css'
import { Certificate } from './pairing-options.tsx'
import { QrCode } from './qr-code.tsx'
import { ServerError } from './server-error.tsx'

export function AddPerson({ server, close }: { server: HomeServer; close: () => void }) {
  const text = useText()
  const intl = useIntl()
  const own = useItems(circles['circles.list']).data?.filter(({ role }) => role === 'owner')
  // Nobody gets a circle's earlier posts unless the owner has chosen that circle.
  const [circle, setCircle] = useState('')
  const create = useWrite(servers['servers.add-person'])
  const [before] = useState(server.people)
  const code = create.answer
  const joined = code && server.people.find(({ id }) => !before.some((one) => one.id === id))
  return (
    <Modal title={text('household.add')} close={close}>
      {joined ? (
        <p role="status">{text('household.joined', { name: joined.name ?? text('household.unnamed') })}</p>
      ) : code ? (
        <>
          <div className={css.ways}>
            <QrCode content={code.link} label={text('household.qr')} />
            <div>
              <span>{text('household.scan')}</span>
              <span className={css.soft}>
                {text('household.until', {
                  time: intl.formatDate(code.expires, { weekday: 'long', hour: 'numeric', minute: 'numeric' }),
                })}
              </span>
              <CopyButton content={code.link} what={text('devices.add.copy')} wide />
            </div>
          </div>
          {code.fingerprint && <Certificate fingerprint={code.fingerprint} />}
        </>
      ) : (
        <>
          <p>{text('household.add.lead')}</p>
          {own && own.length > 0 && (
            <Select
              label={text('household.circle')}
              value={circle}
              onChange={({ target }) => setCircle(target.value)}
              options={[['', text('household.circle.none')], ...own.map(({ id, name }): [string, string] => [id, name])]}
            />
          )}
          {circle && <p className={css.soft}>{text('household.circle.earlier')}</p>}
          {server.people.length + 1 >= MAX_MAIL_ACCOUNTS && (
            <Notice kind="warning">
              <p>{text('household.no-mail', { count: MAX_MAIL_ACCOUNTS })}</p>
            </Notice>
          )}
        </>
      )}
      <ServerError error={create.error} />
      <div className={dialog.actions}>
        <Button kind={joined ? 'primary' : 'plain'} onClick={close}>
          {text(joined ? 'app.done' : code ? 'app.close' : 'app.cancel')}
        </Button>
        {!code && (
          <Button
            kind="primary"
            aria-busy={create.isPending}
            onClick={() => create.run({ device: server.id, circle: circle || undefined })}
          >
            {text('household.show')}
          </Button>
        )}
      </div>
    </Modal>
  )
}
