import type { LockSettings } from '../../../../node-core/contract/desktop/shell-keys.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Select } from '../../../components/forms/fields.tsx'
import { Switch } from '../../../components/forms/switch.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, HelpText, PageSection } from '../../../components/parts.tsx'
import { useHostRead } from '../../../queries/host.ts'
import { useWrite } from '../../../queries/write.ts'

/** Minutes; 0: never. */
const waits = [0, 1, 5, 15, 30, 60]

/** Desktop lock actions and auto-lock settings. */
export function Locks() {
  const text = useText()
  const host = useHost()
  const { data, error, refetch } = useHostRead('locks.settings')
  const change = useWrite((_, next: LockSettings) => host.call('locks.change', next).finally(refetch))
  const settings = change.pending ?? data
  return (
    <PageSection title={text('settings.locks')}>
      <ErrorNotice error={change.error ?? error} />
      {settings && (
        <>
          <Switch
            label={text('settings.locks.system')}
            checked={settings.withSystem}
            change={(withSystem) => change.run({ ...settings, withSystem })}
          />
          <Select
            label={text('settings.locks.idle')}
            value={settings.idleMinutes}
            onChange={({ target }) => change.run({ ...settings, idleMinutes: Number(target.value) })}
            options={[...new Set([...waits, settings.idleMinutes])].map((minutes) => [
              String(minutes),
              text('settings.locks.minutes', { minutes }),
            ])}
          />
        </>
      )}
      <Actions>
        {(['windows', 'everything'] as const).map((what) => (
          <ActionButton
            key={what}
            label={text(`settings.locks.${what}`)}
            action={() => host.call(`locks.${what}`, undefined)}
            reload={false}
          />
        ))}
      </Actions>
      <HelpText>{text('settings.locks.everything.text')}</HelpText>
    </PageSection>
  )
}
