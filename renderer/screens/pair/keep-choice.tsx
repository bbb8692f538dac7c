import { useText } from '../../app/language/language.tsx'
import type { Preferences } from '../../app/preferences.ts'
import { Choice } from '../../components/forms/choice.tsx'

type Keeping = Pick<Preferences, 'holds' | 'keepsAll'>

/** How much of the library this device keeps. `mustKeep`: the cache holds unsent changes. */
export function KeepChoice({ value, change, mustKeep }: { value: Keeping; change(value: Keeping): void; mustKeep?: boolean }) {
  const text = useText()
  return (
    <Choice
      label={text('settings.offline.choice')}
      value={value.holds ? (value.keepsAll ? 'all' : 'on') : 'off'}
      change={(chosen) => (chosen === 'off' && mustKeep) || change({ holds: chosen !== 'off', keepsAll: chosen === 'all' })}
      options={[
        { value: 'all', label: text('settings.offline.choice.all'), more: text('settings.offline.choice.all.more') },
        { value: 'on', label: text('settings.offline.choice.on') },
        {
          value: 'off',
          label: text('settings.offline.choice.off'),
          more: text(mustKeep ? 'settings.offline.choice.wait' : 'settings.offline.choice.off.more'),
        },
      ]}
    />
  )
}
