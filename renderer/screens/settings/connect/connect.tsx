import { useState } from 'react'
import type { ConnectorAddress, ConnectorStatus } from '../../../../node-core/contract/api/connectors.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Confirm } from '../../../components/overlays/confirm.tsx'
import { Actions, Entries, HelpText, Page, PageSection } from '../../../components/parts.tsx'
import { useChangeConnectors, useConnectorAddress, useConnectors } from '../../../queries/connectors.ts'
import { useTokens } from '../../../queries/tokens.ts'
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
  const open = useChangeConnectors('connectors.open')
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
        <Button
          kind="primary"
          disabled={open.isPending}
          onClick={() => open.mutate({}, { onSuccess: () => setEarlier(undefined) })}
        >
          {text(status.connections.length > 0 ? 'connect.another' : 'connect.start')}
        </Button>
      </Actions>
      {open.error && <ErrorNotice error={open.error} />}
      <HelpText>{text('connect.untested')}</HelpText>
    </>
  )
}

function Connections({ status: { connections } }: { status: ConnectorStatus }) {
  const text = useText()
  const turnOff = useChangeConnectors('connectors.turn-off')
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
        <Confirm
          title={text('connect.title')}
          action={text('connect.off')}
          danger
          busy={turnOff.isPending}
          confirm={() => turnOff.mutate({})}
          close={() => setAsking(false)}
        >
          <p>{text('connect.off.text')}</p>
          {turnOff.error && <ErrorNotice error={turnOff.error} />}
        </Confirm>
      )}
    </PageSection>
  )
}
