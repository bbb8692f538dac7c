import { network } from '../../../node-core/contract/api/network.ts'
import { useText } from '../../app/language/language.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { useAction, useRead } from '../../queries/social.ts'
import { Choice } from '../settings/choice.tsx'

/** Chooses whether, and how far, this node connects to others. */
export function NetworkMode() {
  const text = useText()
  const { data } = useRead(network['network.status'], {})
  const { mutate, error } = useAction()
  if (useIsHostedUser()) return null
  return (
    <>
      <Choice
        name={text('social.mode')}
        value={data?.mode ?? 'manual'}
        change={(mode) => mode !== 'manual' && mutate((call) => call(network['network.configure'], { mode }))}
        options={(['off', 'lan', 'internet'] as const).map((value) => ({
          value,
          label: text(`social.mode.${value}`),
          more: text(`social.mode.${value}.more`),
        }))}
      />
      {error && <ErrorNotice error={error} />}
    </>
  )
}
