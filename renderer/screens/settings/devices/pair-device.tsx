import { useEffect, useState } from 'react'
import type { HomeServer } from '../../../../node-core/contract/api/servers.ts'
import type { ServerFolder } from '../../../../node-core/contract/home-server.ts'
import { canHaveFullAccess, hasFinishedPairing } from '../../../../node-core/contract/pairing.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Loading } from '../../../components/loading.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { type Device, type Pairing, useChangePairing, useDevices, usePairings } from '../../../queries/devices.ts'
import { useChangeNetwork } from '../../../queries/network.ts'
import { Choice } from '../choice.tsx'
import { SavePhrase, ServerPage, ServerSetup } from './add-server.tsx'
import { ComputerLink } from './computer-link.tsx'
import css from './pair-device.module.css'
import { PairingOptions } from './pairing-options.tsx'
import { AskSheet } from './restore-server.tsx'
import { ServerError } from './server-error.tsx'
import { StayAvailable } from './stay-available.tsx'

export interface PairingPlan {
  /** An open pairing to resume. */
  pending?: Pairing | undefined
  forComputer?: boolean | undefined
  /** The address of the home server to add. */
  homeServer?: string | undefined
  /** Where that server keeps its data. Without it, the dialog offers only the command for a server without Docker. */
  folder?: ServerFolder | undefined
  /** That server restores itself from its backups. */
  restore?: true | undefined
  /** The home server that pairs instead of this node. */
  via?: HomeServer | undefined
}

/** The pairing dialog: shows the link and code, then asks to confirm the device. `paired` receives the new device. */
export function PairDevice(props: {
  plan: PairingPlan
  change: (plan: PairingPlan) => void
  toComputer: () => void
  paired: (device: Device) => void
  toDeltaChat: () => void
  close: () => void
}) {
  const text = useText()
  const { pending, forComputer, homeServer, folder, restore, via: server } = props.plan
  const via = server?.id
  const { create, confirm, cancel } = useChangePairing(via)
  const [id, setId] = useState(pending?.pairing)
  const { data, error } = usePairings(id !== undefined, via)
  const [first] = useState(() => create.mutate)
  useEffect(() => {
    if (id === undefined) first({ via, homeServer, restore }, { onSuccess: ({ pairing }) => setId(pairing) })
  }, [id, first, via, homeServer, restore])

  function startAgain(): void {
    setSeen(false)
    setId(undefined)
  }
  const network = useChangeNetwork()
  const isDesktop = useHost().offers('network.set')
  const openNetwork = () =>
    network.mutate(true, {
      // The restart discarded the pairing, so create another.
      onSuccess(restarted) {
        if (restarted) startAgain()
      },
    })

  const pairing = data?.items.find(({ pairing }) => pairing === id)
  // The list may predate the pairing. It has ended only if it appeared and then vanished.
  const [seen, setSeen] = useState(pending !== undefined)
  if (pairing && !seen) setSeen(true)
  const over = seen && data !== undefined && !pairing && !confirm.isSuccess && !confirm.isPending && !network.isPending
  const close = () => {
    // Devices lists a device that waits here, so closing need not reject it. A new server may take hours to start.
    if (pairing && (via || !pairing.device) && !homeServer && !confirm.isSuccess) cancel.mutate(pairing.pairing)
    props.close()
  }
  const refuse = () => {
    if (pairing) cancel.mutate(pairing.pairing, { onSuccess: props.close })
  }
  const [full, setFull] = useState<Full>(homeServer ? 'yes' : 'no')
  const [asksSheet, setAsksSheet] = useState(false)
  const approve = (backupKey?: string) => {
    if (pairing) confirm.mutate({ pairing, full: full === 'yes', backupKey }, { onSuccess: props.paired })
  }
  const agree = () => (restore ? setAsksSheet(true) : approve())
  const fault = create.error ?? confirm.error ?? cancel.error ?? network.error ?? error
  // Approval is only this side's half. The device may still fail.
  const hasConnected = useDevices(confirm.isSuccess).data?.some(
    (device) => device.did === confirm.data?.did && hasFinishedPairing(device),
  )
  const outcome = hasConnected ? 'paired' : 'approved'
  const title = restore ? 'server.restore' : homeServer ? 'server.add' : forComputer ? 'nodes.computer.add' : 'devices.add.title'
  const isComputer = confirm.data !== undefined && canHaveFullAccess(confirm.data.kind)
  const waits = pairing?.device && !confirm.isSuccess
  if (asksSheet && waits)
    return (
      <Modal title={text('server.restore')} close={close}>
        <AskSheet error={confirm.error} isBusy={confirm.isPending} send={approve} close={close} />
      </Modal>
    )
  return (
    <Modal
      title={text(waits ? 'devices.confirm.title' : confirm.isSuccess && !restore ? `devices.${outcome}.title` : title)}
      close={close}
    >
      {server && !waits && !confirm.isSuccess && (
        <p>
          {text('server.via', { name: server.name })}{' '}
          <Button kind="quiet" onClick={() => props.change({ forComputer })}>
            {text('server.via.not')}
          </Button>
        </p>
      )}
      {confirm.data && restore && homeServer ? (
        <p role="status">
          {text(hasConnected ? 'server.restore.done' : 'server.restore.running')} <ServerPage address={homeServer} />
        </p>
      ) : confirm.data ? (
        <>
          <p role="status">
            {text(isComputer ? `nodes.computer.${outcome}` : `devices.${outcome}.text`, { name: confirm.data.name })}
          </p>
          {confirm.data.kind === 'phone' && !via && <StayAvailable />}
          {homeServer && hasConnected && <p>{text('server.paired')}</p>}
          {homeServer && <SavePhrase />}
        </>
      ) : pairing?.device ? (
        <Claim device={pairing.device} full={full} setFull={setFull} homeServer={homeServer} />
      ) : pairing && homeServer ? (
        <ServerSetup pairing={pairing} address={homeServer} folder={folder} />
      ) : pairing?.link && forComputer ? (
        <ComputerLink pairing={pairing} addresses={data?.addresses ?? []} />
      ) : pairing?.link ? (
        <PairingOptions
          pairing={pairing}
          link={pairing.link}
          addresses={data?.addresses ?? []}
          adapters={data?.adapters ?? []}
          certificate={data?.certificate ?? null}
          openNetwork={openNetwork}
          toDeltaChat={() => {
            close()
            props.toDeltaChat()
          }}
          isRemote={via !== undefined}
          opening={network.isPending}
          opened={network.isSuccess && (network.data || !isDesktop)}
        />
      ) : over ? (
        <p>{text('devices.add.over')}</p>
      ) : create.error ? null : (
        <Loading />
      )}
      {fault && <ServerError error={fault} />}
      <div className={dialog.actions}>
        {pairing?.computerLink && homeServer && (
          <Button kind="quiet" onClick={refuse}>
            {text('server.cancel')}
          </Button>
        )}
        {pairing?.link && !forComputer && !homeServer && (
          <Button kind="quiet" onClick={props.toComputer}>
            {text('nodes.computer.instead')}
          </Button>
        )}
        {over && (
          <Button kind="primary" onClick={startAgain}>
            {text('app.again')}
          </Button>
        )}
        {waits ? (
          <>
            <Button kind="danger" disabled={cancel.isPending || confirm.isPending} onClick={refuse}>
              {text('devices.confirm.refuse')}
            </Button>
            <Button kind="primary" disabled={cancel.isPending || confirm.isPending} onClick={agree}>
              {text('devices.confirm.agree')}
            </Button>
          </>
        ) : (
          <Button onClick={close}>
            {text(confirm.isSuccess ? 'app.done' : over || homeServer ? 'app.close' : 'app.cancel')}
          </Button>
        )}
      </div>
    </Modal>
  )
}

/** Whether the new node may authorize other devices. */
type Full = 'no' | 'yes'

/** The claiming device's self-reported name and its fingerprint. */
function Claim(props: {
  device: NonNullable<Pairing['device']>
  full: Full
  setFull: (full: Full) => void
  homeServer: string | undefined
}) {
  const { device, full, setFull, homeServer } = props
  const text = useText()
  return (
    <div className={css.claim}>
      <p>
        {text('devices.confirm.who')} <bdi>{device.name}</bdi>
      </p>
      <p>{text('devices.confirm.compare')}</p>
      {homeServer && (
        <p>
          {text('server.page')} <ServerPage address={homeServer} />
        </p>
      )}
      <output className={css.number} dir="ltr">
        {device.fingerprint}
      </output>
      {canHaveFullAccess(device.kind) && <p>{text('server.whole-library')}</p>}
      {homeServer ? (
        <p className={css.soft}>{text('server.may')}</p>
      ) : canHaveFullAccess(device.kind) ? (
        <Choice
          name={text('devices.confirm.full')}
          value={full}
          change={setFull}
          options={(['no', 'yes'] as const).map((value) => ({
            value,
            label: text(`devices.confirm.full.${value}`),
            more: text(`devices.confirm.full.${value}.more`),
          }))}
        />
      ) : (
        <p className={css.soft}>{text('devices.confirm.may')}</p>
      )}
    </div>
  )
}
