import { useEffect, useState } from 'react'
import { canHaveFullAccess, hasFinishedPairing } from '../../../../node-core/contract/pairing.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { type Device, type Pairing, useChangePairing, useDevices, usePairings } from '../../../queries/devices.ts'
import { useChangeNetwork } from '../../../queries/network.ts'
import { Choice } from '../choice.tsx'
import { ComputerLink } from './computer-link.tsx'
import css from './pair-device.module.css'
import { PairingOptions } from './pairing-options.tsx'
import { StayAvailable } from './stay-available.tsx'

/**
 * The pairing dialog: shows the link and code, then asks to confirm the device. `pending` resumes an open pairing. `paired`
 * receives the new device.
 */
export function PairDevice(props: {
  pending: Pairing | undefined
  forComputer: boolean
  paired: (device: Device) => void
  toDeltaChat: () => void
  close: () => void
}) {
  const text = useText()
  const { create, confirm, cancel } = useChangePairing()
  const [forComputer, setForComputer] = useState(props.forComputer)
  const [id, setId] = useState(props.pending?.pairing)
  const { data, error } = usePairings(id !== undefined)
  const [first] = useState(() => create.mutate)
  useEffect(() => {
    if (id === undefined) first({}, { onSuccess: ({ pairing }) => setId(pairing) })
  }, [id, first])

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
  const [seen, setSeen] = useState(props.pending !== undefined)
  if (pairing && !seen) setSeen(true)
  const over = seen && data !== undefined && !pairing && !confirm.isSuccess && !confirm.isPending && !network.isPending
  const close = () => {
    // Cancel only unclaimed pairings, so closing never rejects a waiting device.
    if (pairing && !pairing.device && !confirm.isSuccess) cancel.mutate(pairing.pairing)
    props.close()
  }
  const refuse = () => {
    if (pairing) cancel.mutate(pairing.pairing, { onSuccess: props.close })
  }
  const [full, setFull] = useState<Full>('no')
  const agree = () => {
    if (pairing) confirm.mutate({ pairing, full: full === 'yes' }, { onSuccess: props.paired })
  }
  const fault = create.error ?? confirm.error ?? cancel.error ?? network.error ?? error
  // Approval is only this side's half. The device may still fail.
  const hasConnected = useDevices(confirm.isSuccess).data?.some(
    (device) => device.did === confirm.data?.did && hasFinishedPairing(device),
  )
  const outcome = hasConnected ? 'paired' : 'approved'
  const title = forComputer ? 'nodes.computer.add' : 'devices.add.title'
  const isComputer = confirm.data !== undefined && canHaveFullAccess(confirm.data.kind)
  const waits = pairing?.device && !confirm.isSuccess
  return (
    <Modal title={text(waits ? 'devices.confirm.title' : confirm.isSuccess ? `devices.${outcome}.title` : title)} close={close}>
      {confirm.data ? (
        <>
          <p role="status">
            {text(isComputer ? `nodes.computer.${outcome}` : `devices.${outcome}.text`, { name: confirm.data.name })}
          </p>
          {confirm.data.kind === 'phone' && <StayAvailable />}
        </>
      ) : pairing?.device ? (
        <Claim device={pairing.device} full={full} setFull={setFull} />
      ) : pairing?.link && forComputer ? (
        <ComputerLink pairing={pairing} addresses={data?.addresses ?? []} />
      ) : pairing?.link ? (
        <PairingOptions
          pairing={pairing}
          link={pairing.link}
          addresses={data?.addresses ?? []}
          certificate={data?.certificate ?? null}
          openNetwork={openNetwork}
          toDeltaChat={() => {
            close()
            props.toDeltaChat()
          }}
          opening={network.isPending}
          opened={network.isSuccess && (network.data || !isDesktop)}
        />
      ) : over ? (
        <p>{text('devices.add.over')}</p>
      ) : create.error ? null : (
        <Loading />
      )}
      {fault && <ErrorNotice error={fault} />}
      <div className={dialog.actions}>
        {pairing?.link && !forComputer && (
          <Button kind="quiet" onClick={() => setForComputer(true)}>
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
          <Button onClick={close}>{text(confirm.isSuccess ? 'app.done' : over ? 'app.close' : 'app.cancel')}</Button>
        )}
      </div>
    </Modal>
  )
}

/** Whether the new node may authorize other devices. */
type Full = 'no' | 'yes'

/** The claiming device's self-reported name and its fingerprint. */
function Claim(props: { device: NonNullable<Pairing['device']>; full: Full; setFull: (full: Full) => void }) {
  const { device, full, setFull } = props
  const text = useText()
  return (
    <div className={css.claim}>
      <p>
        {text('devices.confirm.who')} <bdi>{device.name}</bdi>
      </p>
      <p>{text('devices.confirm.compare')}</p>
      <output className={css.number} dir="ltr">
        {device.fingerprint}
      </output>
      {canHaveFullAccess(device.kind) ? (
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
