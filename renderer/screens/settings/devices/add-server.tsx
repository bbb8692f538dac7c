import { useState } from 'react'
import { useIntl } from 'react-intl'
import { servers } from '../../../../node-core/contract/api/servers.ts'
import { composeFile, parseServerAddress, serverCommand } from '../../../../node-core/contract/home-server.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { handleSubmit } from '../../../components/forms/handle-submit.ts'
import { Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { Field, Fold, Pending } from '../../../components/social/controls.tsx'
import { NeedsProfile } from '../../../components/social/profile-form.tsx'
import { useRead } from '../../../queries/api.ts'
import type { Pairing } from '../../../queries/devices.ts'
import { ConnectFirst } from './computer-link.tsx'
import css from './pair-device.module.css'

const BUILD_IMAGE = `npm run dist:npm
docker build --file resources/deploy/Containerfile --tag vivim dist
docker save --output vivim.tar vivim`

/** A container does not know the address at which others reach it. */
export function AskServerAddress({ known, next, close }: { known: string; next: (address: string) => void; close: () => void }) {
  const text = useText()
  const [typed, setTyped] = useState(known)
  const [isWrong, setWrong] = useState(false)
  const address = parseServerAddress(typed)
  return (
    <Modal title={text('server.add')} close={close}>
      <form className={fields.form} onSubmit={handleSubmit(() => (address ? next(address) : setWrong(true)))}>
        <p>{text('server.add.why')}</p>
        <Field
          label={text('server.address')}
          dir="ltr"
          inputMode="url"
          autoCapitalize="off"
          spellCheck={false}
          aria-invalid={isWrong && !address}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        <p className={css.soft}>{text('server.address.help')}</p>
        {isWrong && !address && (
          <Notice kind="danger">
            <p>{text('server.address.wrong')}</p>
          </Notice>
        )}
        <div className={dialog.actions}>
          <Button onClick={close}>{text('app.cancel')}</Button>
          <Button type="submit" kind="primary">
            {text('server.address.next')}
          </Button>
        </div>
      </form>
    </Modal>
  )
}

export const ServerPage = ({ address }: { address: string }) => (
  <a href={`http://${address}`} target="_blank" rel="noreferrer" dir="ltr">
    {`http://${address}`}
  </a>
)

export function ServerSetup({ pairing: { computerLink: link, expiresAt }, address }: { pairing: Pairing; address: string }) {
  const text = useText()
  const time = useIntl().formatDate(expiresAt, { weekday: 'long', hour: 'numeric', minute: 'numeric' })
  const { data, error } = useRead(servers['servers.list'], {})
  if (!link)
    return (
      <NeedsProfile>
        <ConnectFirst />
      </NeedsProfile>
    )
  if (!data) return <Pending error={error} />
  return (
    <>
      {data.image === null && (
        <Fold title={text('server.build')}>
          <p>{text('server.build.how')}</p>
          <Copyable name={text('server.build.commands')} content={BUILD_IMAGE} rows={3} />
        </Fold>
      )}
      <p>{text('server.paste')}</p>
      <Copyable name={text('server.compose')} content={composeFile(address, link, data.image)} rows={6} />
      <p>
        {text('server.open')} <ServerPage address={address} />
      </p>
      <p className={css.soft}>
        {text('server.until', { time })} {text('server.key')} {text('server.links')}
      </p>
      <Fold title={text('server.plain')}>
        <p>{text('server.plain.how')}</p>
        <Copyable name={text('server.command')} content={serverCommand(address, link)} rows={2} />
      </Fold>
    </>
  )
}

function Copyable({ name, content, rows }: { name: string; content: string; rows: number }) {
  return (
    <div className={css.claim}>
      <textarea className={css.file} aria-label={name} dir="ltr" wrap="off" readOnly rows={rows} value={content} />
      <CopyButton content={content} what={useText()('server.copy', { name })} wide />
    </div>
  )
}
