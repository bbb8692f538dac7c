import { network } from '../../../node-core/contract/api/network.ts'
import { useText } from '../../app/language/language.tsx'
import { Choice } from '../../components/forms/choice.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { useRead } from '../../queries/social.ts'

/** Chooses whether, and how far, this node connects to others. */
export function NetworkMode() {
  const text = useText()
  const { data } = useRead(network['network.status'], {})
  if (useIsHostedUser() || !data) return null
  return (
    <Choice
      label={text('social.mode')}
      value={data.mode}
      save={async (call, mode) => mode !== 'manual' && (await call(network['network.configure'], { mode }))}
      options={(['off', 'lan', 'internet'] as const).map((value) => ({
        value,
        label: text(`social.mode.${value}`),
        more: text(`social.mode.${value}.more`),
      }))}
    />
  )
}
