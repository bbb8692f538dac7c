import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Switch } from '../../../components/forms/switch.tsx'
import { useHostRead } from '../../../queries/host.ts'
import css from './pair-device.module.css'

const bothSettings = ['startAtLogin', 'stayAwake'] as const

/** Offers the desktop app's settings that keep it within reach of a phone or an assistant. Renders nothing in a browser. */
export function StayAvailable({
  title,
  names = bothSettings,
}: {
  title?: string
  names?: readonly (typeof bothSettings)[number][]
}) {
  const text = useText()
  const host = useHost()
  const { data, refetch } = useHostRead('computer.get', host.offers('computer.get'))
  if (!data) return null
  return (
    <fieldset className={css.where}>
      <legend>{title ?? text('phone.available')}</legend>
      {names.map((name) => (
        <Switch
          key={name}
          label={text(`phone.available.${name}`)}
          more={text(`phone.available.${name}.more`)}
          checked={data.choices[name]}
          save={(_, on) => host.call('computer.set', { [name]: on }).finally(refetch)}
        />
      ))}
    </fieldset>
  )
}
