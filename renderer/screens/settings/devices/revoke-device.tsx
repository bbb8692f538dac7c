import { useState } from 'react'
import { devices } from '../../../../node-core/contract/api/devices.ts'
import { deltaChat } from '../../../../node-core/contract/api/social/delta-chat.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { Did } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Confirm } from '../../../components/overlays/confirm.tsx'
import { WasItLost } from '../../../components/social/delta-chat/notices.tsx'
import { type Device, useDevices, useHomeServers } from '../../../queries/devices.ts'
import { useWrite } from '../../../queries/write.ts'
import { NeedsPhrase } from './needs-phrase.tsx'
import { usePeopleOn } from './server-state.tsx'

const fates = ['authorize', 'revoke'] as const
type Fates = Readonly<Record<Did, (typeof fates)[number]>>

interface RevokeDeviceProps {
  device: Device
  /** `asks`: the device is revoked, and its later changes need a decision. */
  done(outcome: { asks: boolean; error: unknown }): void
  close(): void
}

/** Confirms a revocation, and asks about the devices that this one added. */
export function RevokeDevice({ device: { did, name, kind }, done, close }: RevokeDeviceProps) {
  const text = useText()
  const [isLost, setIsLost] = useState(true)
  const [chosen, setChosen] = useState<Fates>({})
  const server = useHomeServers().find(({ id }) => id === did)
  const names = usePeopleOn(server)
  const added = (useDevices().data ?? []).filter(
    ({ granter, state, current }) => granter === did && state !== 'revoked' && !current,
  )
  const isComputer = kind === 'desktop' || kind === 'server'
  const revoke = useWrite(
    async (call) => {
      await call(isLost ? devices['devices.revoke'] : deltaChat['delta-chat.revoke-device'], { device: did })
      const errors: unknown[] = []
      for (const { did: device } of added)
        if (chosen[device])
          await call(devices[`devices.${chosen[device]}`], { device }).catch((error: unknown) => errors.push(error))
      return errors[0]
    },
    { done: (error) => done({ asks: isLost && isComputer, error }) },
  )
  if (isVivimError(revoke.error, 'keys-missing'))
    return (
      <NeedsPhrase
        error={revoke.error}
        title={text('devices.revoke.name', { name })}
        action={text('devices.revoke')}
        command={`vivim device revoke ${did}${isLost ? '' : ' --not-lost'}`}
        retry={() => revoke.run()}
        close={close}
      />
    )
  return (
    <Confirm
      title={text('devices.revoke.title', { name })}
      action={text('devices.revoke')}
      danger
      busy={revoke.isPending}
      confirm={() => revoke.run()}
      close={close}
    >
      <p>{text('devices.revoke.text')}</p>
      {server && <p>{text('server.revoke')}</p>}
      {names && <p>{text('server.revoke.people', { names })}</p>}
      <WasItLost isLost={isLost} change={setIsLost} always={isComputer} />
      {isComputer && <p>{text(isLost ? 'devices.revoke.asks' : 'devices.revoke.keeps')}</p>}
      {added.map((one) => (
        <Choice
          key={one.did}
          label={text('devices.added.question', { name: one.name })}
          value={chosen[one.did]}
          change={(fate) => setChosen({ ...chosen, [one.did]: fate })}
          options={fates.map((value) => ({ value, label: text(`devices.added.${value}`) }))}
        />
      ))}
      <ErrorNotice error={revoke.error} />
    </Confirm>
  )
}
