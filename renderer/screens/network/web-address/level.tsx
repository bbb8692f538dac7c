/** What a web address is used for. */
import { useState } from 'react'
import { tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import { type AddressLevel, addressLevels, type TunnelChoice } from '../../../../node-core/contract/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { Form } from '../../../components/forms/form.tsx'

/** `apps` are the providers' apps, which need a lasting address on the public web. */
export type Purpose = 'phone' | 'apps' | 'links' | 'profile'

export const neededLevel: Record<Purpose, AddressLevel> = {
  phone: 'devices',
  apps: 'devices',
  links: 'links',
  profile: 'profile',
}

/** The least public form of `choice` that serves a purpose. */
export const choiceFor = (purpose: Purpose, choice: TunnelChoice): TunnelChoice => ({
  ...choice,
  federate: undefined,
  level: neededLevel[purpose],
  tailnet: (purpose === 'phone' && choice.provider === 'tailscale') || undefined,
})

export function LevelForm({ choice, current }: { choice: TunnelChoice; current: AddressLevel }) {
  const text = useText()
  const [level, setLevel] = useState(current)
  const tailnet = level === 'devices' ? choice.tailnet : undefined
  return (
    <Form
      keep
      submit={text('social.save')}
      action={(call) => call(tunnel['tunnel.up'], { ...choice, federate: undefined, level, tailnet })}
    >
      <LevelChoice value={level} change={setLevel} />
    </Form>
  )
}

export function LevelChoice(props: { value: AddressLevel; change: (level: AddressLevel) => void }) {
  const text = useText()
  return (
    <Choice
      label={text('address.level')}
      {...props}
      options={addressLevels.map((value) => ({
        value,
        label: text(`address.level.${value}`),
        more: text(`address.level.${value}.more`),
      }))}
    />
  )
}
