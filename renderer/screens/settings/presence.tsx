import { Link } from 'wouter'
import { calls } from '../../../node-core/contract/api/social/calls.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { chosenStatus, presence } from '../../../node-core/contract/api/social/presence.ts'
import { useText } from '../../app/language/language.tsx'
import { Choice } from '../../components/forms/choice.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { HelpText, PageSection } from '../../components/parts.tsx'
import css from '../../components/realtime/realtime.module.css'
import { Pending } from '../../components/social/controls.tsx'
import { useContactsApply } from '../../queries/applies.ts'
import { useRead } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { Part } from './part.tsx'

export function PresenceSection() {
  const text = useText()
  return (
    <Part id="presence" title={text('realtime.settings')} applies={useContactsApply()}>
      <PresenceSettings />
      <PageSection title={text('realtime.calls')}>
        <CallSetting name="enabled" />
      </PageSection>
    </Part>
  )
}

export function CallPrivacySection() {
  const text = useText()
  return (
    <Part id="calls" title={text('realtime.calls')} applies={useContactsApply()}>
      <CallSetting name="relayOnly" />
    </Part>
  )
}

function PresenceSettings() {
  const text = useText()
  const saved = useRead(presence['presence.settings'], {})
  const listed = useRead(circles['circles.list'], { limit: 200 })
  const set = useWrite(presence['presence.set'])
  if (!saved.data || !listed.data) return <Pending error={saved.error ?? listed.error} />
  const joined = listed.data.items.filter(({ state }) => state === 'active')
  const chosen = set.pending?.circles ?? saved.data.circles
  return (
    <>
      <PageSection title={text('realtime.status')}>
        <Choice
          quiet
          label={text('realtime.status')}
          value={saved.data.status}
          save={(call, status) => call(presence['presence.set'], { status })}
          options={chosenStatus.options.map((status) => ({
            value: status,
            label: text(`realtime.status.${status}`),
            ...((status === 'busy' || status === 'invisible') && { more: text(`realtime.status.${status}.help`) }),
          }))}
        />
      </PageSection>
      <PageSection title={text('realtime.audience')}>
        <HelpText>{text('realtime.audience.help')}</HelpText>
        {joined.length === 0 ? (
          <Link href="/circles">{text('realtime.audience.none')}</Link>
        ) : (
          <fieldset className={css.group} aria-label={text('realtime.audience')}>
            {joined.map(({ id, name }) => (
              <Switch
                key={id}
                label={name}
                checked={chosen.includes(id)}
                change={(on) => set.run({ circles: on ? [...chosen, id] : chosen.filter((other) => other !== id) })}
              />
            ))}
          </fieldset>
        )}
        <ErrorNotice error={set.error} />
      </PageSection>
    </>
  )
}

/** Whether calls are received belongs to notifications, and whether they are relayed to privacy. */
function CallSetting({ name }: { name: 'enabled' | 'relayOnly' }) {
  const text = useText()
  const { data } = useRead(calls['calls.settings'], {})
  if (data?.available === false) return <Notice>{text('realtime.calls.unavailable')}</Notice>
  return (
    <Switch
      label={text(`realtime.calls.${name}`)}
      more={text(`realtime.calls.${name}.help`)}
      checked={data?.[name]}
      save={(call, on) => call(calls['calls.configure'], { [name]: on })}
    />
  )
}
