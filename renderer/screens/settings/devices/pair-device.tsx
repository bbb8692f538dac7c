import { useEffect, useState } from 'react'
import type { z } from 'zod'
import { pairings } from '../../../../node-core/contract/api/pairings.ts'
import type { HomeServer } from '../../../../node-core/contract/api/servers.ts'
import { ignoreErrors } from '../../../../node-core/contract/errors.ts'
import type { ServerFolder } from '../../../../node-core/contract/home-server.ts'
import { canHaveFullAccess, hasFinishedPairing } from '../../../../node-core/contract/pairing.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { Loading } from '../../../components/loading.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { type Device, type Pairing, useDevices, usePairings } from '../../../queries/devices.ts'
import { useSetLanAccess } from '../../../queries/network.ts'
import { useWrite } from '../../../queries/write.ts'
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
  const [id, setId] = useState(pending?.pairing)
  const { data, error } = usePairings(id !== undefined, via)
  const create = useWrite(pairings['pairings.create'], { answered: ({ pairing }) => setId(pairing) })
  const confirm = useWrite(
    async (call, input: z.input<(typeof pairings)['pairings.confirm']['input']>) =>
      (await call(pairings['pairings.confirm'], input)).device,
    { answered: props.paired },
  )
  const cancel = useWrite(
    (call, pairing: string) => call(pairings['pairings.cancel'], { pairing, via }).catch(ignoreErrors('not-found')),
    {
      done: props.close,
    },
  )
  const { run: start } = create
  useEffect(() => {
    if (id === undefined) void start({ via, homeServer, restore })
  }, [id, start, via, homeServer, restore])

  function startAgain(): void {
    setSeen(false)
    setId(undefined)
  }
  // A restart discards the pairing.
  const network = useWrite(useSetLanAccess(), { done: (restarted) => restarted && startAgain() })
  const isDesktop = useHost().offers('network.set')

  const pairing = data?.items.find(({ pairing }) => pairing === id)
  // The list may predate the pairing. It has ended only if it appeared and then vanished.
  const [seen, setSeen] = useState(pending !== undefined)
  if (pairing && !seen) setSeen(true)
  const over =
    seen && data !== undefined && !pairing && !confirm.isDone && ![confirm, cancel, network].some((one) => one.isPending)
  const close = () => {
    // Devices lists a device that waits here, so closing need not reject it. A new server may take hours to start.
    if (pairing && (via || !pairing.device) && !homeServer && !confirm.isDone) void cancel.run(pairing.pairing)
    props.close()
  }
  const refuse = () => {
    if (pairing) void cancel.run(pairing.pairing)
  }
  const [full, setFull] = useState<Full>(homeServer ? 'yes' : 'no')
  const [asksSheet, setAsksSheet] = useState(false)
  const approve = (backupKey?: string) => {
    if (pairing?.device)
      void confirm.run({
        pairing: pairing.pairing,
        fingerprint: pairing.device.fingerprint,
        full: full === 'yes',
        backupKey,
        via,
      })
  }
  const agree = () => (restore ? setAsksSheet(true) : approve())
  const fault = create.error ?? confirm.error ?? cancel.error ?? network.error ?? error
  // Approval is only this side's half. The device may still fail.
  const hasConnected = useDevices(confirm.isDone).data?.some(
    (device) => device.did === confirm.answer?.did && hasFinishedPairing(device),
  )
  const outcome = hasConnected ? 'paired' : 'approved'
  const title = restore ? 'server.restore' : homeServer ? 'server.add' : forComputer ? 'nodes.computer.add' : 'devices.add.title'
  const isComputer = confirm.answer !== undefined && canHaveFullAccess(confirm.answer.kind)
  const waits = pairing?.device && !confirm.isDone
  if (asksSheet && waits)
    return (
      <Modal title={text('server.restore')} close={close}>
        <AskSheet error={confirm.error} isBusy={confirm.isPending} send={approve} close={close} />
      </Modal>
    )
  return (
    <Modal
      title={text(waits ? 'devices.confirm.title' : confirm.isDone && !restore ? `devices.${outcome}.title` : title)}
      close={close}
    >
      {server && !waits && !confirm.isDone && (
        <p>
          {text('server.via', { name: server.name })}{' '}
          <Button kind="quiet" onClick={() => props.change({ forComputer })}>
            {text('server.via.not')}
          </Button>
        </p>
      )}
      {confirm.answer && restore && homeServer ? (
        <p role="status">
          {text(hasConnected ? 'server.restore.done' : 'server.restore.running')} <ServerPage address={homeServer} />
        </p>
      ) : confirm.answer ? (
        <>
          <p role="status">
            {text(isComputer ? `nodes.computer.${outcome}` : `devices.${outcome}.text`, { name: confirm.answer.name })}
          </p>
          {confirm.answer.kind === 'phone' && !via && <StayAvailable />}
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
          openNetwork={() => network.run(true)}
          toDeltaChat={() => {
            close()
            props.toDeltaChat()
          }}
          isRemote={via !== undefined}
          opening={network.isPending}
          opened={network.isDone && (network.answer || !isDesktop)}
        />
      ) : over ? (
        <p>{text('devices.add.over')}</p>
      ) : create.error ? null : (
        <Loading />
      )}
      <ServerError error={fault} />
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
          <Button onClick={close}>{text(confirm.isDone ? 'app.done' : over || homeServer ? 'app.close' : 'app.cancel')}</Button>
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
          label={text('devices.confirm.full')}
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
