import { useState } from 'react'
import type { ConnectorAddress, ConnectorStatus } from '../../../../node-core/contract/api/connectors.ts'
import { connectors } from '../../../../node-core/contract/api/connectors.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Actions, Entries, HelpText, Page, PageSection } from '../../../components/parts.tsx'
import { useConnectorAddress, useConnectors } from '../../../queries/connectors.ts'
import { useTokens } from '../../../queries/tokens.ts'
import { useWrite } from '../../../queries/write.ts'
import { useWebAddressDialog } from '../../network/web-address/use-dialog.tsx'
import { TokenEntry } from '../devices/tokens.tsx'
import css from './connect.module.css'
import { Steps, takeLostFocus } from './steps.tsx'

/** Lets the providers' own apps sign in to MCP. */
export default function ConnectSection() {
  const text = useText()
  const { data: status, error } = useConnectors()
  const { data: address, error: addressError } = useConnectorAddress()
  const { button, dialog } = useWebAddressDialog('apps')
  const fault = error ?? addressError
  return (
    <Page title={text('connect.title')} lead={text('connect.lead')}>
      {status && address ? (
        <>
          {address.problem && (
            <Notice kind={address.url ? 'warning' : 'note'}>
              <p>{text(`connect.problem.${address.problem}`)}</p>
              {address.url && <Actions>{button(text('address.check'))}</Actions>}
            </Notice>
          )}
          {address.url ? (
            <Start key={String(status.on)} status={status} url={address.url} readers={address.readers} />
          ) : (
            <Actions>{button(text('address.get'), 'primary')}</Actions>
          )}
          {status.on && <Connections status={status} />}
        </>
      ) : isVivimError(fault, 'forbidden') ? (
        <p>{text('connect.forbidden')}</p>
      ) : fault ? (
        <ErrorNotice error={fault} />
      ) : (
        <Loading />
      )}
      {dialog}
    </Page>
  )
}

function Start({ status, url, readers }: { status: ConnectorStatus; url: string } & Pick<ConnectorAddress, 'readers'>) {
  const text = useText()
  const open = useWrite(connectors['connectors.open'], { answered: () => setEarlier(undefined) })
  const [hasWaited, setWaited] = useState(false)
  if (status.openUntil !== null && !hasWaited) setWaited(true)
  /** The connections from before the approval. A new one proves that the app has finished. */
  const [earlier, setEarlier] = useState<readonly string[]>()
  if (status.openUntil !== null)
    return <Steps url={url} until={status.openUntil} approved={() => setEarlier(status.connections.map(({ id }) => id))} />
  const added = earlier && status.connections.find(({ id }) => !earlier.includes(id))
  return (
    <>
      <div role="status" className={css.outcome} tabIndex={-1} ref={hasWaited ? takeLostFocus : undefined}>
        {hasWaited && (
          <Notice>
            <p>{added ? text('connect.done', { name: added.name }) : text(earlier ? 'connect.approved' : 'connect.over')}</p>
          </Notice>
        )}
      </div>
      <ul className={css.list}>
        <li>{text('connect.provider')}</li>
        {readers && <li>{text(`connect.readers.${readers}`)}</li>}
        <li>{text('connect.awake')}</li>
      </ul>
      <Actions>
        <Button kind="primary" aria-busy={open.isPending} onClick={() => open.run({})}>
          {text(status.connections.length > 0 ? 'connect.another' : 'connect.start')}
        </Button>
      </Actions>
      <ErrorNotice error={open.error} />
      <HelpText>{text('connect.untested')}</HelpText>
    </>
  )
}

function Connections({ status: { connections } }: { status: ConnectorStatus }) {
  const text = useText()
  const [asking, setAsking] = useState(false)
  // A paired phone may not manage tokens. It can still turn everything off.
  const canRevoke = useTokens(false).isSuccess
  return (
    <PageSection title={text('connect.list')}>
      {connections.length > 0 ? (
        <Entries>
          {connections.map((token) => (
            <TokenEntry key={token.id} token={token} canRevoke={canRevoke} />
          ))}
        </Entries>
      ) : (
        <HelpText>{text('connect.list.empty')}</HelpText>
      )}
      <Actions>
        <Button onClick={() => setAsking(true)}>{text('connect.off')}</Button>
      </Actions>
      {asking && (
        <FormDialog
          role="alertdialog"
          kind="danger"
          title={text('connect.title')}
          submit={text('connect.off')}
          action={(call) => call(connectors['connectors.turn-off'], {})}
          close={() => setAsking(false)}
        >
          <p>{text('connect.off.text')}</p>
        </FormDialog>
      )}
    </PageSection>
  )
}
