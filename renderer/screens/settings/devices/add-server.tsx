import { useState } from 'react'
import { useIntl } from 'react-intl'
import { servers } from '../../../../node-core/contract/api/servers.ts'
import {
  composeFile,
  isFolderOwner,
  isServerFolder,
  parseServerAddress,
  type ServerFolder,
  serverCommand,
} from '../../../../node-core/contract/home-server.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import { Checkbox, Field } from '../../../components/forms/fields.tsx'
import { PlainForm } from '../../../components/forms/form.tsx'
import { Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { Pending } from '../../../components/social/controls.tsx'
import { NeedsProfile } from '../../../components/social/people/needs-profile.tsx'
import { useAccount } from '../../../queries/account.ts'
import { useRead } from '../../../queries/api.ts'
import type { Pairing } from '../../../queries/devices.ts'
import { PhraseSteps } from '../keys/phrase-steps.tsx'
import { ConnectFirst } from './computer-link.tsx'
import css from './pair-device.module.css'

const BUILD_IMAGE = `npm run dist:npm
docker build --file resources/deploy/Containerfile --tag vivim dist
docker save --output vivim.tar vivim`

const exact = { dir: 'ltr', autoCapitalize: 'off', spellCheck: false } as const

/** Asks for the server's address and data folder, which a container cannot discover. */
export function AskServerAddress(props: {
  known: string
  knownFolder?: ServerFolder | null | undefined
  restores: boolean
  /** Switches to restoring a server that the account does not list. */
  toRestore: () => void
  next: (address: string, folder: ServerFolder | undefined) => void
  close: () => void
}) {
  const { known, knownFolder, restores, toRestore, next, close } = props
  const text = useText()
  const [typed, setTyped] = useState(known)
  const [path, setPath] = useState(knownFolder?.path ?? '')
  const [owner, setOwner] = useState(knownFolder?.owner ?? '')
  const [usesDocker, setUsesDocker] = useState(true)
  const [isChecked, setChecked] = useState(false)
  const address = parseServerAddress(typed)
  const folder = usesDocker ? { path: path.trim(), owner: owner.trim() } : undefined
  const wrong = !address
    ? 'address'
    : folder && !isServerFolder(folder.path)
      ? 'folder'
      : folder && !isFolderOwner(folder.owner)
        ? 'owner'
        : undefined
  const shownWrong = isChecked ? wrong : undefined
  return (
    <Modal title={text(restores ? 'server.restore' : 'server.add')} close={close}>
      <PlainForm onSubmit={() => (address && !wrong ? next(address, folder) : setChecked(true))}>
        <p>{text(restores ? 'server.restore.why' : 'server.add.why')}</p>
        <Field
          label={text('server.address')}
          more={text('server.address.help')}
          {...exact}
          inputMode="url"
          aria-invalid={shownWrong === 'address'}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        {usesDocker && (
          <Field
            label={text('server.folder')}
            more={!restores && text('server.folder.help')}
            {...exact}
            placeholder="/volume1/docker/vivim"
            aria-invalid={shownWrong === 'folder'}
            value={path}
            onChange={({ target }) => setPath(target.value)}
          />
        )}
        <Disclosure title={text('server.more')}>
          {usesDocker && (
            <Field
              label={text('server.owner')}
              {...exact}
              placeholder="99:100"
              aria-invalid={shownWrong === 'owner'}
              value={owner}
              onChange={({ target }) => setOwner(target.value)}
            />
          )}
          <Checkbox
            label={text('server.plain')}
            checked={!usesDocker}
            onChange={({ target }) => setUsesDocker(!target.checked)}
          />
        </Disclosure>
        {shownWrong && (
          <Notice kind="danger">
            <p>{text(`server.${shownWrong}.wrong`)}</p>
          </Notice>
        )}
        <div className={dialog.actions}>
          {!restores && (
            <Button kind="quiet" onClick={toRestore}>
              {text('server.restore')}
            </Button>
          )}
          <Button onClick={close}>{text('app.cancel')}</Button>
          <Button type="submit" kind="primary">
            {text('server.address.next')}
          </Button>
        </div>
      </PlainForm>
    </Modal>
  )
}

export const ServerPage = ({ address }: { address: string }) => (
  <a href={`http://${address}`} target="_blank" rel="noreferrer" dir="ltr">
    {`http://${address}`}
  </a>
)

export function ServerSetup(props: { pairing: Pairing; address: string; folder: ServerFolder | undefined }) {
  const { pairing, address, folder } = props
  const { computerLink: link, expiresAt } = pairing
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
      {folder && data.image === null && (
        <Disclosure title={text('server.build')}>
          <p>{text('server.build.how')}</p>
          <Copyable name={text('server.build.commands')} content={BUILD_IMAGE} rows={3} />
        </Disclosure>
      )}
      <p>{text(folder ? (pairing.restore ? 'server.restore.paste' : 'server.paste') : 'server.plain.how')}</p>
      {folder ? (
        <Copyable name={text('server.compose')} content={composeFile(address, link, data.image, folder)} rows={6} />
      ) : (
        <Copyable name={text('server.command')} content={serverCommand(address, link)} rows={2} />
      )}
      <p>
        {text('server.open')} <ServerPage address={address} />
      </p>
      <p className={css.soft}>
        {text('server.until', { time })} {folder && text('server.key')}
      </p>
    </>
  )
}

/** Only the recovery phrase opens the server's backups. */
export function SavePhrase() {
  const text = useText()
  const account = useAccount().data
  if (!account) return null
  return (
    <>
      <p>{text(account.phraseConfirmed ? 'server.phrase.saved' : 'server.phrase')}</p>
      {!account.phraseConfirmed && <PhraseSteps kind="primary" />}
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
