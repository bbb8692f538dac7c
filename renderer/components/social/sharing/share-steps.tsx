/** How much of an agent's work a share includes. The choice is remembered for the next session. */
import type { ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import type { Preferences } from '../../../app/preferences.ts'
import { usePreference } from '../../../app/preferences-context.tsx'
import { Choice } from '../../forms/choice.tsx'

type Level = Preferences['sharedSteps']

/** The fields of a share's source for `level`. Its other choices stay. */
export function withSteps({ include = [] }: ShareSource, level: Level): ShareSource {
  const others = include.filter((kind) => kind !== 'tools')
  return { include: level === 'none' ? others : [...others, 'tools'], toolOutput: level !== 'calls' }
}

export function ShareSteps({
  count,
  source,
  change,
}: {
  count: number
  source: ShareSource
  change(changes: ShareSource): void
}) {
  const text = useText()
  const [, remember] = usePreference()
  return (
    <Choice<Level>
      label={text('social.steps')}
      value={!source.include?.includes('tools') ? 'none' : source.toolOutput === false ? 'calls' : 'output'}
      change={(level) => {
        remember({ sharedSteps: level })
        change(withSteps(source, level))
      }}
      options={[
        { value: 'none', label: text('social.steps.none'), more: text('social.steps.none.more', { count }) },
        { value: 'calls', label: text('social.steps.calls') },
        { value: 'output', label: text('social.steps.output'), more: text('social.steps.output.more') },
      ]}
    />
  )
}
