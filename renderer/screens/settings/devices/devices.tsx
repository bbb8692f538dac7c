import { useState } from 'react'
import { useIntl } from 'react-intl'
import { devices } from '../../../../node-core/contract/api/devices.ts'
import type { HomeServer } from '../../../../node-core/contract/api/servers.ts'
import { delivery } from '../../../../node-core/contract/api/social/delivery.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { ServerFolder } from '../../../../node-core/contract/home-server.ts'
import { hasFinishedPairing } from '../../../../node-core/contract/pairing.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { usePreference } from '../../../app/preferences-context.tsx'
import { useCapability, useSession } from '../../../app/session/session-context.tsx'
import { withKnown } from '../../../app/shell/known-devices.ts'
import { Button } from '../../../components/button.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Field } from '../../../components/forms/fields.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, EntryFact, Page, PageSection } from '../../../components/parts.tsx'
import { useRead } from '../../../queries/api.ts'
import { useWatchComputers } from '../../../queries/computers.ts'
import { type Device, useDevices, useHomeServers, useJoiningServers, usePairings } from '../../../queries/devices.ts'
import { useIsHostedUser } from '../../../queries/hosting.ts'
import { useWrite } from '../../../queries/write.ts'
import { ConnectionSettings } from '../../pair/connection-settings.tsx'
import { OfflineSection } from '../data/offline.tsx'
import { ComputerSection } from '../desktop/computer.tsx'
import { AskServerAddress } from './add-server.tsx'
import { CannotPair } from './cannot-pair.tsx'
import { CopyState } from './copy-state.tsx'
import { DeltaChatPhones, PairDeltaChat } from './delta-chat-phones.tsx'
import { ReviewChanges, WaitingChanges } from './device-changes.tsx'
import { LanAccess } from './lan-access.tsx'
import { NeedsPhrase } from './needs-phrase.tsx'
import { OtherNodesPart } from './other-nodes.tsx'
import { PairDevice, type PairingPlan } from './pair-device.tsx'
import { RevokeDevice } from './revoke-device.tsx'
import { ServerState } from './server-state.tsx'
import { SessionsSection } from './sessions.tsx'

/** Asks for a home server's address and folder. `server` is the lost one, if the account lists it. */
interface ServerQuestion {
  restore?: true
  server?: HomeServer
}

/** Pairing, renaming and revoking devices. */
export function DevicesSection() {
  const text = useText()
  const session = useSession()
  const { data, error, refetch } = useDevices(true)
  // Keeps the times in the servers' entries current.
  useHomeServers(true)
  useWatchComputers()
  const may = useCapability('admin')
  const [asked, ask] = useState<ServerQuestion>()
  const cannotPair = data?.some(({ current, capabilities }) => current && !capabilities.includes('grant'))
  return (
    <Page title={text('settings.devices')}>
      {may && <WaitingChanges />}
      {may && (cannotPair ? <CannotPair /> : <AddDevice asked={asked} ask={ask} />)}
      <PageSection title={text('devices.list')}>
        {data ? (
          <Entries>
            {data.map((device) => (
              <DeviceEntry
                key={device.did}
                device={device}
                own={session?.device ? device.did === session.device : device.current}
                may={may}
                restore={cannotPair ? undefined : (server) => ask({ restore: true, server })}
              />
            ))}
            <DeltaChatPhones may={may} />
          </Entries>
        ) : error ? (
          <ErrorNotice error={error} again={() => void refetch()} />
        ) : (
          <Loading />
        )}
        {!may && (
          <Notice>
            <p>{text('devices.forbidden')}</p>
          </Notice>
        )}
      </PageSection>
      <ConnectionSettings />
      {may && <LanAccess />}
      <OtherNodesPart may={may} />
      <ComputerSection />
      <OfflineSection />
      <SessionsSection />
    </Page>
  )
}

/** Starts a pairing, or resumes one that a device has claimed. */
function AddDevice({ asked, ask }: { asked: ServerQuestion | undefined; ask: (question: ServerQuestion | undefined) => void }) {
  const text = useText()
  const { data } = usePairings()
  const { data: listed } = useDevices()
  const [{ devicesKnown }, change] = usePreference()
  const [shown, setShown] = useState<PairingPlan>()
  const servers = useHomeServers()
  const isHosted = useIsHostedUser()
  const home = useRead(delivery['delivery.status'], {}, { enabled: servers.length > 0 }).data?.home
  const [usesDeltaChat, setUsesDeltaChat] = useState(false)
  const waiting = data?.items.filter(({ device }) => device !== null) ?? []
  // Reuse an open pairing, since its code may be displayed elsewhere.
  const open = data?.items.find(({ link, homeServer }) => link !== null && !homeServer)
  const openForServer = data?.items.find(({ link, homeServer }) => link !== null && homeServer)
  function begin(forComputer: boolean): void {
    // Only the home node can make a link for a computer.
    const via = servers.find(({ id, here }) => !here && (!forComputer || id === home?.device))
    setShown({ forComputer, via, pending: via ? undefined : open })
  }
  function addServer(homeServer: string, folder: ServerFolder | undefined): void {
    const restore = asked?.restore
    const isSame = openForServer?.homeServer === homeServer && openForServer.restore === restore
    ask(undefined)
    setShown({ homeServer, folder, restore, pending: isSame ? openForServer : undefined })
  }
  return (
    <>
      {shown === undefined &&
        waiting.map((pairing) => (
          <Notice key={pairing.pairing} kind="warning">
            <p>{text('devices.waiting', { name: pairing.device?.name ?? '' })}</p>
            <Button
              kind="quiet"
              onClick={() => setShown({ pending: pairing, homeServer: pairing.homeServer, restore: pairing.restore })}
            >
              {text('devices.waiting.look')}
            </Button>
          </Notice>
        ))}
      <Actions>
        <Button kind="primary" onClick={() => begin(false)}>
          {text('devices.add')}
        </Button>
        <Button onClick={() => begin(true)}>{text('nodes.computer.add')}</Button>
        {servers.length === 0 && !isHosted && <Button onClick={() => ask({})}>{text('server.add')}</Button>}
      </Actions>
      {asked && (
        <AskServerAddress
          known={asked.server?.address ?? openForServer?.homeServer ?? ''}
          knownFolder={asked.server?.folder}
          restores={asked.restore === true}
          toRestore={() => ask({ restore: true })}
          next={addServer}
          close={() => ask(undefined)}
        />
      )}
      {shown !== undefined && (
        <PairDevice
          key={shown.via?.id}
          plan={shown}
          change={setShown}
          toComputer={() => begin(true)}
          paired={(device) => change({ devicesKnown: withKnown(devicesKnown, [device.did], [...(listed ?? []), device]) })}
          toDeltaChat={() => setUsesDeltaChat(true)}
          close={() => setShown(undefined)}
        />
      )}
      {usesDeltaChat && <PairDeltaChat close={() => setUsesDeltaChat(false)} />}
    </>
  )
}

export function DeviceEntry(props: {
  device: Device
  own: boolean
  may: boolean
  restore?: ((server: HomeServer) => void) | undefined
}) {
  const { device, own, may, restore } = props
  const text = usePlaceText()
  const intl = useIntl()
  const [asking, setAsking] = useState<'rename' | 'revoke' | 'changes'>()
  const [failure, setFailure] = useState<unknown>()
  const authorize = useWrite(devices['devices.authorize'])
  const { did, name, kind, state, lastSeen, granted, fingerprint, current, capabilities } = device
  const servers = useHomeServers()
  const server = servers.find(({ id }) => id === did)
  const joining = useJoiningServers()
  const isJoining = !server && state !== 'revoked' && joining.some(({ id }) => id === did)
  const isReplaced = server !== undefined && joining.some(({ replaces }) => replaces.includes(did))
  const hasState = state !== 'active' && !(state === 'invited' && hasFinishedPairing(device))
  // Every node without the desktop app has the kind `server`, also on a laptop.
  const shownKind = server || isJoining ? 'server' : kind === 'server' ? 'desktop' : kind
  const close = () => setAsking(undefined)
  return (
    <Entry
      name={name}
      own={own && text(current ? 'devices.node' : 'devices.own')}
      state={
        isJoining ? text('server.joining') : isReplaced ? text('server.replaced') : hasState && text(`devices.state.${state}`)
      }
      actions={
        may &&
        (state !== 'revoked' || device.needsAuthorization) && (
          <>
            {device.needsAuthorization && (
              <Button
                aria-busy={authorize.isPending}
                onClick={() => authorize.run({ device: did })}
                aria-label={text('devices.authorize.name', { name })}
              >
                {text('devices.authorize')}
              </Button>
            )}
            {state === 'unconfirmed' && (
              <ActionButton
                label={text('devices.restored.confirm')}
                aria-label={text('devices.restored.confirm.name', { name })}
                action={(call) => call(devices['devices.confirm'], { device: did })}
              />
            )}
            {state !== 'forked' && state !== 'revoked' && (
              <Button onClick={() => setAsking('rename')} aria-label={text('devices.rename.name', { name })}>
                {text('devices.rename')}
              </Button>
            )}
            {!current && state !== 'revoked' && (
              <Button kind="danger" onClick={() => setAsking('revoke')} aria-label={text('devices.revoke.name', { name })}>
                {text('devices.revoke')}
              </Button>
            )}
          </>
        )
      }
    >
      {!isReplaced && <CopyState device={device} server={server} />}
      <EntryFact>
        {text(`devices.kind.${shownKind}`)}
        {capabilities.includes('grant') && ` · ${text('devices.full')}`}
        {' · '}
        {text('devices.since', { day: intl.formatDate(granted, { dateStyle: 'medium' }) })}
        {lastSeen !== null && (
          <>
            {' · '}
            {text('devices.seen')} <TimeAgo time={lastSeen} />
          </>
        )}
      </EntryFact>
      {device.needsUpdate && <EntryFact>{text('nodes.trouble.update-there')}</EntryFact>}
      <EntryFact>
        {text('devices.number')} <bdi dir="ltr">{fingerprint}</bdi>
      </EntryFact>
      {server && <ServerState server={server} may={may} restore={restore && (() => restore(server))} />}
      {state === 'unconfirmed' && <EntryFact>{text('devices.restored.text')}</EntryFact>}
      {state === 'forked' && <EntryFact>{text('devices.forked.text')}</EntryFact>}
      {device.needsAuthorization && !server && <EntryFact>{text('devices.added.text')}</EntryFact>}
      {isVivimError(authorize.error, 'keys-missing') ? (
        <NeedsPhrase
          error={authorize.error}
          title={text('devices.authorize.name', { name })}
          action={text('devices.authorize')}
          command={`vivim device authorize ${did}`}
          retry={() => authorize.run({ device: did })}
          close={authorize.reset}
        />
      ) : (
        <ErrorNotice error={authorize.error ?? failure} />
      )}
      {asking === 'rename' && <Rename device={device} close={close} />}
      {asking === 'revoke' && (
        <RevokeDevice
          device={device}
          close={close}
          done={({ asks, error }) => {
            setFailure(error)
            setAsking(asks ? 'changes' : undefined)
          }}
        />
      )}
      {asking === 'changes' && <ReviewChanges device={did} name={name} close={close} />}
    </Entry>
  )
}

function Rename({ device, close }: { device: Device; close: () => void }) {
  const text = useText()
  const rename = devices['devices.rename']
  return (
    <FormDialog
      title={text('devices.rename.title')}
      submit={text('devices.rename')}
      method={rename}
      action={(call, field) => call(rename, { device: device.did, name: field('name') })}
      close={close}
    >
      <Field label={text('devices.rename.field')} name="name" required defaultValue={device.name} />
    </FormDialog>
  )
}
